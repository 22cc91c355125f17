// Package storm runs whole nodes through random histories in virtual time: commands, replication, migration and files,
// with a disk in memory. It is `clusterspec storm --simulate`. The same seed gives the same run, to the byte.
//
//	history.go   draws, plays and shrinks a history
//	events.go    the kinds of events; joining.go forms a cluster amid faults, trap.go kills at an observed moment
//	audit.go     what must hold after each event
//	client.go    the load; request.go sends commands and reads replies
//	world.go     the machines on the network of package virtual; machine.go runs the node of one
//	views.go     what the nodes say about their cluster
//	stage.go     machines and network without a history, for the tests of the controller
//
// It shares no code with the storm of the harness, which must not know the reference.
package storm
