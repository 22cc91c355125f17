// Package storm searches for faults that no scenario describes. It draws histories from a seed, has each run as an
// ordinary scenario, and shrinks those that fail. docs/storm.md is its manual.
//
//	abilities.go   what the target can do
//	history.go     a history, and how one is drawn
//	events.go      the kinds of events; events_*.go have more kinds, and the steps
//	script.go      turns a history into a scenario
//	outcome.go     what a run of that scenario means, and the cause of a failure
//	search.go      runs histories, and confirms failures; shrink.go makes them small
//	summary.go     the result and its exit code; text.go, page.go and timeline.go show it
package storm
