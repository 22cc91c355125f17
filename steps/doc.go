// Package steps runs the features against targets and decides the verdict of each scenario.
//
// Run examines each target, and then runs godog on the scenarios that the target supports. Each scenario gets a World
// and a cluster from the pool. Its steps send requests and check the replies, the invariants are checked after the
// last step, and the ledger decides the verdict.
//
// To add a step, start at the step_ file of its topic; docs/scenarios.md explains how.
//
// # Running
//
//	run.go                  Run and List; run_options.go has their Options, run_ladder.go has Climb
//	run_repeat.go           repetitions and retries; run_stalls.go repeats what failed while the machine stalled
//	run_errors.go           the errors that end a scenario, and the verdict for each
//	run_host.go             this machine's kernel and processor, for the report
//	run_suite.go            runs godog on one target; run_formatter.go passes its results to the ledger
//	run_ledger.go           decides the verdicts; run_progress.go reports them
//	run_queue.go            which scenario starts next; run_pace.go decides how many run at once
//	aliases.go              former names
//
// # Targets
//
//	target_examine.go       finds out which server a target is; target_name.go names it
//	target_abilities.go     checks the abilities of @needs: tags
//	target_commands_*       the commands that a scenario needs, and which of them the server lacks
//	target_support.go       decides whether a scenario can run on a target
//
// # Clusters
//
//	cluster.go              a cluster with the scenario's names; cluster_member.go is one of its nodes
//	cluster_create.go       starts nodes; cluster_form.go forms the cluster, cluster_health.go checks it
//	cluster_pool.go         forms clusters in advance, and reuses them; cluster_restore.go empties them
//	cluster_view.go         one node's CLUSTER NODES; cluster_slotmap.go maps slots to names
//	cluster_single_node.go, cluster_static.go, cluster_existing.go, cluster_secured.go
//	                        special cases: one node, a fixed topology, a running cluster, TLS and passwords
//	shared_*                running clusters that others use too: permissions, allowed commands, key translation
//
// # Scenarios
//
//	world.go                the state of one scenario, and its checks
//	world_steps.go          lists all tables of steps, and registers them with godog
//	world_wait.go           polling: "within" and "for" a number of node timeouts
//	world_nodes.go          resolves node names; world_placeholders.go resolves <A.addr> and the like
//	world_expectation.go    parses and compares expected replies; world_text.go has helpers for text
//	client*                 the scenario's clients: plain, cluster-aware, blocked, replicating, in the background
//	controller*             starts and stops controllers
//	data_*                  test data: keys, values of every type, the state of keys, and lists of requests (*.txt)
//	model*                  models that compute the replies to random requests and bus frames
//	invariants*             what must hold after every scenario
//	record*                 requests, frames, faults and logs, for reports and `clusterspec repro`
//
// # Steps
//
// The tables of actions and statements are at the top of these files. docs/steps.md is generated from them.
//
//	step_setup*             the first Given; MEET, ADDSLOTS, FORGET and DELSLOTS
//	step_config*            CONFIG SET, redis.conf, users.acl and nodes.conf
//	step_topology*          CLUSTER NODES, SLOTS, SHARDS and LINKS: states, roles, ids and epochs
//	step_info*              INFO and CLUSTER INFO
//	step_client*            requests and replies: raw bytes, blocked, named and background clients, libraries
//	step_pubsub.go          subscribers and client tracking
//	step_keys*              writing, counting, scanning and comparing keys
//	step_commands_*         properties that all read, write or blocking commands must have
//	step_model.go           comparisons with the models
//	step_migration*         slot migration, with MIGRATE and atomic
//	step_fault_*            faults of nodes, disks and the network
//	step_bus.go             frames from unknown nodes
//	step_puppet*            simulated nodes on the cluster bus
//	step_replication*       replication, with real replicas, a puppet as the primary, or a client as the replica
//	step_aof.go             the append-only file
//	step_acl*, step_tls.go  users and certificates
//	step_tool_*             redis-cli and the Prometheus exporter
//	step_controller.go      the HTTP API of controllers
//	step_deprecated.go      former wordings that still work
//
// # Packages below this one
//
//	catalogue               reads the scenarios, their tags, the ladder and the profiles
//	cli                     the commands: run, list, ladder, check and others
//	check                   the rules of `clusterspec check`
//	clients                 runs client libraries
//	bundle                  writes the folder of `clusterspec repro`
//	defects, mutants        test the scenarios with deliberate and generated errors
package steps
