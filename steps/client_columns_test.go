package steps

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/driver/minimal"
)

func runClients(t *testing.T, o Options) *reports.Report {
	t.Helper()
	reference, err := catalog.Parse("reference", target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	o.Targets, o.Features = []target.Target{reference}, features.Libraries
	report, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestMinimalClientPassesAll(t *testing.T) {
	needs.Time(t)
	report := runClients(t, Options{Clients: []string{"minimal"}, Parallel: 8})
	for _, x := range report.Results {
		if x.Verdict != reports.Pass && (x.Lacking == nil || x.Lacking.Of != reports.LackMachine) {
			t.Errorf("%s: %s: %s", x.Case, x.Verdict, x.Reason)
		}
	}
	if rows := report.Policies().Rows; len(report.Results) < 50 || len(rows) < 20 {
		t.Errorf("%d results, %d policies", len(report.Results), len(rows))
	}
}

func TestEveryErrorOfTheMinimalClientIsCaught(t *testing.T) {
	needs.Time(t)
	results := map[string]chan reports.Result{}
	places := make(chan struct{}, 8) // they mostly wait
	for defect, id := range minimal.Defects {
		result := make(chan reports.Result, 1)
		results[string(defect)] = result
		go func() {
			defer close(result)
			places <- struct{}{}
			defer func() { <-places }()
			result <- runClients(t, Options{Clients: []string{"minimal:defect=" + string(defect)}, IDs: []string{id},
				Patience: 3 * time.Second}).Results[0]
		}()
	}
	for defect, result := range results {
		x := <-result
		if x.Lacking != nil && x.Lacking.Of == reports.LackMachine {
			continue
		}
		if x.Verdict != reports.Fail || strings.Contains(x.Reason, "the only option") {
			t.Errorf("%s: %s: %s %s", defect, x.Case, x.Verdict, x.Reason)
		}
	}
}

// TestShippedDrivers has a scenario for each thing that a driver does, which all versions of its library pass.
func TestShippedDrivers(t *testing.T) {
	ids := []string{"routing/3", "routing/5", "routing/6", "routing/8", "failover/3/2", "transaction/1", "replica/1",
		"subscription/3", "uncertain/3/1", "closing/1", "threads/2"}
	for i := range ids {
		ids[i] = "library/" + ids[i]
	}
	libraries := slices.DeleteFunc(ClientNames(), func(name string) bool { return name == "minimal" })
	report := runClients(t, Options{Clients: libraries, IDs: ids})
	for _, column := range report.Targets {
		if column.Broken || column.Joined && column.Client.Version == "" {
			t.Errorf("%s: %+v", column.Name, column)
		}
	}
	for _, x := range report.Results {
		if x.Verdict != reports.Pass && !strings.HasPrefix(x.Reason, "the driver does not name") {
			t.Errorf("%s, %s: %s: %s", x.Target, x.Case, x.Verdict, x.Reason)
		}
	}
	table := report.Policies()
	at := slices.IndexFunc(report.Results, func(x reports.Result) bool { return x.Case == "library/uncertain/3/1" })
	if got := report.Results[at].Policies[0].Outcome; got != "ok, executed twice" || len(table.Columns) == 0 {
		t.Errorf("go-redis after a lost reply: %s", got)
	}
}

func TestOptionsReachADriverOrAreRefused(t *testing.T) {
	const script = `echo '{"library": "mine", "accepts": ["socket"]}'; read -r open; echo "$open" >&2; exit 1`
	file := filepath.Join(t.TempDir(), "driver")
	if err := os.WriteFile(file, []byte(script), 0o644); err != nil {
		t.Fatal(err)
	}
	o := Options{Clients: []string{"exec[socket.timeout=5,socket.name=a]:sh '" + file + "'"}, Once: true,
		IDs: []string{"library/address/1"}}
	got := runClients(t, o).Results[0].Reason
	if !strings.Contains(got, `"options":{"socket":{"name":"a","timeout":5}}`) {
		t.Error(got)
	}
	o.Targets, o.Features = []target.Target{embedded.New()}, features.Libraries
	for text, want := range map[string]string{
		"exec[sockt=1]:sh '" + file + "'":               "Did you mean: socket",
		`exec[a=1]:echo '{"library": "mine"}'`:          "takes no options",
		"go-redis:maxredirects=1,ClusterStateReload=1s": `no option "ClusterStateReload"`,
	} {
		o.Clients = []string{text}
		if _, err := Run(t.Context(), o); !errors.As(err, new(*UsageError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestGoRedisFromACheckout(t *testing.T) {
	needs.Time(t)
	folder, err := exec.Command("go", "list", "-f", "{{.Dir}}", "github.com/redis/go-redis/v9").Output()
	if err != nil {
		t.Fatal(err)
	}
	checkout := t.TempDir()
	marked := "package redis\n\nfunc Version() string { return \"mine\" }\n"
	if err := errors.Join(os.CopyFS(checkout, os.DirFS(strings.TrimSpace(string(folder)))),
		os.WriteFile(filepath.Join(checkout, "version.go"), []byte(marked), 0o644)); err != nil {
		t.Fatal(err)
	}
	report := runClients(t, Options{Clients: []string{"go-redis 'GO_REDIS=" + checkout + "'"},
		IDs: []string{"library/address/1"}})
	if column := report.Targets[0]; column.Name != "go-redis mine" || report.Exit() != reports.ExitExpected {
		t.Errorf("%+v", column)
	}
}

func TestDriversThatMisbehave(t *testing.T) {
	const greet = `echo '{"library": "mine"}'; `
	const open = greet + `read -r _; echo '{"id": 1}'; read -r _; `
	for name, c := range map[string]struct{ script, verdict, reason string }{
		"no greeting":     {"echo oh no >&2; exit 7", "broken", "exit status 7\noh no"},
		"another program": {"echo usage; sleep 600", "broken", `printed "usage" instead of a greeting`},
		"unknown ability": {`echo '{"library": "mine", "can": ["fly"]}'`, "broken", `the ability "fly"`},
		"prints":          {open + "echo debug; sleep 600", "harness-error", `printed "debug" instead of an answer`},
		"floods":          {open + "yes | tr -d '\\n'", "harness-error", "a line of more than"},
		"wrong id":        {open + `echo '{"id": 9}'; sleep 600`, "harness-error", "the id 9"},
		"no values":       {open + `echo '{"id": 2}'; sleep 600`, "harness-error", `neither "error" nor`},
		"misspelt":        {open + `echo '{"id": 2, "value": "x"}'; sleep 600`, "harness-error", `unknown field "value"`},
		"lies":            {open + `echo '{"id": 2, "values": [null]}'; sleep 600`, "fail", "a false answer"},
		"crashes":         {open + "sleep 600 & kill -SEGV $$", "fail", "a crash: signal: segmentation fault"},
		"hangs":           {open + "sleep 600", "fail", "no answer in"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "driver")
			if err := os.WriteFile(file, []byte(c.script), 0o644); err != nil {
				t.Fatal(err)
			}
			report := runClients(t, Options{Clients: []string{"exec:sh '" + file + "'"}, Once: true,
				IDs: []string{"library/address/1"}})
			verdict, reason := "broken", report.Targets[0].Reason
			if !report.Targets[0].Broken {
				verdict, reason = string(report.Results[0].Verdict), report.Results[0].Reason
			}
			if verdict != c.verdict || !strings.Contains(reason, c.reason) || report.Exit() == reports.ExitExpected {
				t.Errorf("%s: %s", verdict, reason)
			}
		})
	}
}

func TestBadClients(t *testing.T) {
	for text, want := range map[string]string{
		"redis-pi": "Did you mean: redis-py", "exec:": "names no driver", "exec:'a": "not closed",
		"redis-py:retry": "no OPTION=VALUE", "redis-py 8.0": "no VARIABLE=VALUE",
	} {
		_, err := List(Options{Features: features.Libraries, Clients: []string{text}})
		if !errors.As(err, new(*UsageError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
