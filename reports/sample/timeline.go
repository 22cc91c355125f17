package sample

import (
	"time"

	"github.com/clusterspec/clusterspec/reports/result"
)

// The parts of the sample beyond verdicts: timelines, declared deviations, rungs of the ladder, baseline and defects.

var sampleLadder = []result.Rung{
	{Number: 36, Name: "key slots"}, {Number: 37, Name: "nodes, ids and flags"}, {Number: 38, Name: "CLUSTER commands"},
	{Number: 39, Name: "redirection"}, {Number: 40, Name: "slot migration"},
	{Number: 41, Name: "nodes.conf and epochs"}, {Number: 43, Name: "failover"}, {Number: 45, Name: "pub/sub"},
}

var samplePhases = map[string]int{"slots": 36, "join": 37, "topology": 38, "redirect": 39, "replicas": 39,
	"migration": 40, "persistence": 41, "failure": 43, "failover": 43, "pub/sub": 45}

// sampleTimeline is the timeline of a fully described case when it passes.
func sampleTimeline(id string) result.Timeline {
	switch id {
	case "redirect/moved/3":
		return result.Timeline{Exchanges: []result.Exchange{
			{AtMillis: 2911, Node: "C", Request: "CLUSTER SETSLOT 866 IMPORTING " + sampleIDs[1], Reply: `simple "OK"`},
			{AtMillis: 2913, Node: "B", Request: "CLUSTER SETSLOT 866 MIGRATING " + sampleIDs[2], Reply: `simple "OK"`},
			{AtMillis: 2920, Node: "B", Request: "MIGRATE 127.0.0.1 31003 \"\" 0 5000 KEYS {user1000}.name {user1000}.mail",
				Reply: `simple "OK"`},
			{AtMillis: 2934, Node: "C", Request: "CLUSTER SETSLOT 866 NODE " + sampleIDs[2], Reply: `simple "OK"`},
			{AtMillis: 4180, Node: "A", Request: "GET {user1000}.name", Reply: `error "MOVED 866 127.0.0.1:31003"`},
		}, Frames: []result.Frame{
			{AtMillis: 2936, From: "C", To: "A", Type: "pong", Text: "epoch 7, config epoch 7, slots 866 10923-16383"},
			{AtMillis: 2936, From: "C", To: "B", Type: "pong", Text: "epoch 7, config epoch 7, slots 866 10923-16383"},
		}}
	case "failover/automatic/1":
		line := result.Timeline{
			Faults: []result.Fault{{AtMillis: 1200, Kind: "kill", Nodes: []string{"A"}, Text: "node A is killed"}},
			Frames: []result.Frame{
				{AtMillis: 3204, From: "B", To: "C", Type: "ping", Text: "A may be failing"},
				{AtMillis: 3260, From: "C", To: "B", Type: "pong", Text: "A may be failing"},
				{AtMillis: 3261, From: "B", To: "C", Type: "fail", Text: "A has failed"},
				{AtMillis: 3261, From: "B", To: "D", Type: "fail", Text: "A has failed"},
				{AtMillis: 3261, From: "B", To: "E", Type: "fail", Text: "A has failed"},
			},
		}
		for i, to := range []string{"B", "C", "E", "F"} {
			line.Frames = append(line.Frames,
				result.Frame{AtMillis: 3822 + int64(i), From: "D", To: to, Type: "auth-req",
					Text: "asks for a vote in epoch 7", Lost: to == "F"})
		}
		line.Frames = append(line.Frames, result.Frame{AtMillis: 3829, From: "B", To: "D", Type: "auth-ack",
			Text: "votes in epoch 7"},
			result.Frame{AtMillis: 3831, From: "C", To: "D", Type: "auth-ack", Text: "votes in epoch 7"})
		return line
	}
	return result.Timeline{Exchanges: []result.Exchange{{AtMillis: 60, Node: "A", Request: "CLUSTER MYID", Reply: `bulk "` + sampleIDs[0] + `"`},
		{AtMillis: 72, Node: "A", Request: "GET {user1000}.name", Reply: `null bulk`}}}
}

// sampleCourse adds the timeline to a result. It ends differently where the sample's own server fails.
func sampleCourse(x *result.Result) {
	if !x.Verdict.Reached() {
		return
	}
	x.Timeline = sampleTimeline(x.Case)
	if f := x.Failure; f != nil && f.Exchanges != nil {
		x.Timeline.Exchanges = f.Exchanges
	}
	if x.Case == "failover/automatic/1" && x.Verdict == result.Fail {
		x.Timeline.Frames = x.Timeline.Frames[:len(x.Timeline.Frames)-1] // one vote is missing
	}
	if x.Verdict == result.Deviation {
		x.Declared = &result.Declared{Reason: "failed nodes are left out of CLUSTER SHARDS",
			Link: "https://acme.example/kv/issues/212", Expires: "2026-12-31"}
	}
}

// Baseline is a run from a week before.
func Baseline() *result.Report {
	base := Report()
	base.Suite, base.Started = "0.3.9", base.Started.Add(-7*24*time.Hour)
	DropCase(base, "pubsub/shard/2")
	Change(base, "redirect/moved/4", func(x *result.Result) { x.Verdict, x.Failure = result.Pass, nil })
	Change(base, "slots/own/4", func(x *result.Result) { FailAt(x, 3, result.Fail, "the range was added in part") })
	Change(base, "failover/automatic/2", func(x *result.Result) { x.DurationMillis = 900 })
	return base
}

// Beside adds the baseline and a declaration to a report.
func Beside(r *result.Report) *result.Report {
	shown := *r
	shown.Baseline = &result.Baseline{File: "last/report.json", Report: Baseline()}
	shown.Declaration = &result.Declaration{File: "declaration.yaml",
		Stale: []result.StaleEntry{{Entry: "redirect/moved/9", Line: 12, Why: "no scenario has this id"}}}
	return &shown
}

// Defects is a defect table.
func Defects() *result.DefectTable {
	return &result.DefectTable{
		Schema: result.DefectsSchema, Suite: "0.4.0", Target: "reference", Oracle: sampleRedis, All: true,
		Defects: []result.DefectRow{
			{Name: "ask-for-moved", Area: "redirect", Does: "Answers ASK where MOVED is due.",
				CaughtBy: []string{"redirect/moved/1", "redirect/moved/2", "redirect/moved/3"},
				Symptom:  `got error "ASK 866 127.0.0.1:21002"`},
			{Name: "vote-twice-in-epoch", Area: "failover", Does: "Grants more than one vote in an epoch.",
				CaughtBy: []string{"failover/vote/1", "gone/with/it"}, Symptom: "votes for Y: 1"},
			{Name: "fail-never-cleared", Area: "failure", Does: "Keeps FAIL on a node that is back."},
		},
		Silent: []string{"slots/key/1", "slots/key/2"},
	}
}

// Claims is a run of two scenarios for one requirement: one target passes, one fails, one cannot run them.
func Claims() *result.Report {
	r := &result.Report{Targets: []result.Target{{Name: "good", Joined: true}, {Name: "bad", Joined: true},
		{Name: "young", Joined: true}}}
	for i, id := range []string{"bus/claims/5", "bus/claims/6"} {
		r.Cases = append(r.Cases, result.Case{ID: id, Title: "claims", Feature: "features/bus/claims.feature"})
		r.Results = append(r.Results,
			result.Result{Case: id, Target: "good", Verdict: []result.Verdict{result.Pass, result.Unsupported}[i],
				Checks: 1},
			result.Result{Case: id, Target: "bad", Verdict: []result.Verdict{result.Pass, result.Fail}[i], Checks: 1,
				Reason: "the slot is free"},
			result.Result{Case: id, Target: "young", Verdict: result.Unsupported})
	}
	return r
}
