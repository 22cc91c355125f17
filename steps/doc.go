// Package steps runs the features against targets and decides the verdict of each scenario.
//
// Run examines each target, and then runs godog on the scenarios that the target supports. Each scenario gets a world
// and a cluster from the pool. Its steps send requests and check the replies, the invariants are checked after the
// last step, and the ledger decides the verdict.
//
// The steps themselves are in internal/topic; docs/scenarios.md explains how to add one.
//
// # Running
//
//	run.go                  Run and List; options.go has their Options, ladder.go has Climb
//	player.go               runs scenarios one by one as they are written, for a storm
//	repeat.go               repetitions and retries; stalls.go repeats what failed while the machine stalled
//	suite.go                runs godog on one target; formatter.go passes its results to the ledger
//	suite_end.go            what is checked when a scenario has ended
//	topics.go               lists the topics, and registers their steps with godog
//	topics_needs.go         reads what the steps of a scenario declare
//	ledger.go               asks internal/judge for the verdicts; ledger_entry.go describes the failures
//	progress.go             reports the verdicts
//	queue.go                which scenario starts next; pace.go and lateness.go decide how many run at once
//	client_columns.go       judges client libraries instead of the targets
//	host.go                 this machine's kernel and processor, for the report
//	aliases.go              names that are defined in other packages
//
// # Targets
//
//	target_examine.go       finds out which server a target is; target_name.go names it
//	target_crashes.go       reports and restarts a server that crashes while it is examined
//	target_abilities.go     checks the abilities of @needs: tags
//	target_commands_*       the commands that a scenario needs, and which of them the server lacks
//	target_permission.go    what a scenario would do to a cluster that the harness did not start
//	target_support.go       decides whether a scenario can run on a target
//
// # Internal packages
//
// Each imports only those below it.
//
//	storm                   draws random histories as scenarios, and shrinks those that fail
//	topic/*                 the steps: one package for each topic, with the state that only it needs
//	step                    how a step is defined, and the patterns that topics share
//	invariant               what must hold after every scenario
//	world                   what the steps of one scenario share: cluster, clients, data, checks, waiting
//	workload                a client that follows redirections; clients in the background, and their history
//	cluster                 forms, reuses and shares clusters; their nodes, and each node's view
//	driver                  the programs through which client libraries are judged
//	model                   pure models of data types, of redirection and of the cluster bus
//	sample                  test data
//	expect, parse           read expected replies, and the other texts of steps
//	verdict                 the errors that end a scenario, and the verdict for each
//	record, show            keep and shorten requests, replies and frames for reports
//
// # Other packages below this one
//
//	catalogue               reads the scenarios, their tags, the ladder and the profiles
//	cli                     the commands: run, list, ladder, check and others
//	check                   the rules of `clusterspec check`
//	clients                 runs client libraries, to judge a server
//	bundle                  writes the folder of `clusterspec repro`
//	defects, mutants        test the scenarios with deliberate and generated errors
package steps
