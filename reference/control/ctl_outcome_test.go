package control_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// scripted is a controller with fixed answers by "METHOD PATH?QUERY". It returns the flag with its address.
func scripted(t *testing.T, answers map[string]string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, known := answers[r.Method+" "+r.URL.String()]
		if !known {
			answer = `{"status": 404, "detail": "there is no ` + r.URL.String() + `"}`
		}
		var problem struct{ Status int }
		if json.Unmarshal([]byte(answer), &problem) == nil && problem.Status != 0 {
			w.WriteHeader(problem.Status)
		}
		fmt.Fprint(w, answer)
	}))
	t.Cleanup(server.Close)
	return " --address " + server.URL
}

// ctlJSON runs clusterspec ctl --json, and expects one document with a value in a field.
func ctlJSON(t *testing.T, line string, succeeds bool, field, want string) {
	t.Helper()
	out, err := ctlCommand(line + " --json").Output()
	var document map[string]any
	if invalid := json.Unmarshal(out, &document); invalid != nil || err == nil != succeeds ||
		!strings.Contains(fmt.Sprint(document[field]), want) {
		t.Errorf("ctl %s --json: %v, %v; want %q in %s:\n%s", line, err, invalid, want, field, out)
	}
}

func TestCtlSaysWhatHappened(t *testing.T) {
	t.Parallel()
	const ended = `, "ended": "2026-01-01T00:00:00Z"`
	long := strings.Repeat("key ", 50)
	outcomes := map[string]bool{"completed": true, "failed": false, "cancelled": false, "paused": false}
	for state, succeeds := range outcomes {
		op := `{"id": "op-1", "warnings": ["` + long + `last"], "state": `
		last := op + `"` + state + `"` + map[bool]string{true: ended}[state != "paused"] + "}"
		at := scripted(t, map[string]string{
			"POST /cluster/plans":              `{"id": "plan-1", "slots": 1}`,
			"POST /cluster/plans/plan-1/apply": op + `"running"}`,
			"GET /operations/op-1":             last,
			"POST /operations/op-1/cancel":     last,
		})
		ctl(t, "drain a"+at, succeeds, "last\nop-1", "... (see above)\n")
		ctlJSON(t, "drain a"+at, succeeds, "state", state)
		if state == "cancelled" {
			ctlJSON(t, "rebalance --dry-run"+at, true, "id", "plan-1")
			ctlJSON(t, "rebalance --watch=false"+at, true, "state", "running")
			ctlJSON(t, "operations op-1 --watch"+at, false, "state", state)
			ctlJSON(t, "cancel op-1"+at, true, "state", state)
			ctlJSON(t, "restart"+at, false, "status", "404")
		}
	}
}

func TestCtlNamesWhatAccepts(t *testing.T) {
	t.Parallel()
	const lastCopy = `{"state": "planned", "kind": "remove-node", "node": "b", "risks": [{"kind": "last-copy",
		"drop_keys_of": "b", "detail": "fail over to b:1 with the mode force"}]}`
	at := scripted(t, map[string]string{
		"GET /openapi.json":                                       `{"dry_run": 1}`,
		"GET /cluster/nodes/b:1":                                  `{"id": "b"}`,
		"DELETE /cluster/nodes/b?dry_run=true&force=true":         lastCopy,
		"DELETE /cluster/nodes/b?dry_run=true&drop_keys_of=b%3A1": lastCopy,
		"DELETE /cluster/nodes/b": `{"status": 409, "detail": "\u001b fail over to b with the mode force, ` +
			`or give these keys up with ?drop_keys_of=b"}`,
		"POST /cluster/nodes/b/failover?dry_run=true":     `{"state": "planned", "risks": [{"firm": true}]}`,
		"POST /operations/op-1/resume?drop_keys_of=a%2Cb": `{"id": "op-1", "state": "running"}`,
		"GET /cluster/info":                               `{"nodes": 1, "strangers": ["a stranger answers at b:1"]}`,
		"GET /cluster/nodes":                              `[{"id": "b"}]`,
	})
	ctl(t, "remove b"+at, false, "? run clusterspec ctl failover b --mode force", "with --drop-keys-of b")
	ctl(t, "remove b --dry-run --force"+at, true, "ctl failover b:1 --mode force", "without --drop-keys-of b\n")
	ctl(t, "failover b --dry-run"+at, true, "whatever the flags")
	ctl(t, "resume op-1 --drop-keys-of a --drop-keys-of b"+at, true, "running")
	ctl(t, "info"+at, true, "a stranger")
	ctl(t, "nodes"+at, true, "a stranger")
	out, err := ctlCommand("remove b --dry-run --drop-keys-of b:1" + at).Output()
	if err != nil || strings.Contains(string(out), "refuses") {
		t.Errorf("a dry run with an accepted risk: %v\n%s", err, out)
	}
}
