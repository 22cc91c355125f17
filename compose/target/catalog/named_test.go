package catalog

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
)

func TestParseNamed(t *testing.T) {
	for text, want := range map[string][2]string{
		"valkey=exec:/long/path/valkey-server":     {"valkey", "exec:/long/path/valkey-server"},
		"new build=exec:FOO=1 ./server --a=b":      {"new build", "exec:FOO=1 ./server --a=b"},
		"redis:7.4=docker:redis:7.4":               {"redis:7.4", "docker:redis:7.4"},
		" ours = reference":                        {"", " ours = reference"}, // the spec begins after the =
		"ours =reference":                          {"ours", "reference"},
		"faulty=reference:defect=ask-for-moved":    {"faulty", "reference:defect=ask-for-moved"},
		"reference=redis-server":                   {"reference", "redis-server"},
		"reference":                                {"", "reference"},
		"reference:defect=ask-for-moved":           {"", "reference:defect=ask-for-moved"},
		"exec:FOO=1 ./server":                      {"", "exec:FOO=1 ./server"},
		"exec:./server --target=reference":         {"", "exec:./server --target=reference"},
		"mix:reference:defect=x+exec:./a --b=c":    {"", "mix:reference:defect=x+exec:./a --b=c"},
		"addr:127.0.0.1:7000":                      {"", "addr:127.0.0.1:7000"},
		"./server --target=reference":              {"", "./server --target=reference"},
		"staging=addr:10.0.0.5:6379,10.0.0.6:6379": {"staging", "addr:10.0.0.5:6379,10.0.0.6:6379"},
	} {
		name, spec, err := SplitName(text)
		if err != nil || name != want[0] || spec != want[1] {
			t.Errorf("%q: %q and %q, %v; want %q", text, name, spec, err, want)
		}
	}
	name, got, err := ParseNamed("mine=reference", target.Env{})
	if err != nil || name != "mine" || got.Spec() != "reference" {
		t.Errorf("%q, %v, %v", name, got, err)
	}
}

func TestParseNamedRefuses(t *testing.T) {
	for text, want := range map[string]string{
		"=reference":       "the name before = is missing",
		" =reference":      "the name before = is missing",
		"a\nb=reference":   "a single line",
		"mine=exec:":       "program name is missing",
		"mine=./my-server": "did you mean mine=exec:./my-server?",
		"mine=nonsense":    "unknown form (known:",
	} {
		if _, got, err := ParseNamed(text, target.Env{}); got != nil || err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %q", text, got, err, want)
		}
	}
}

// Mistakes of first-time users.
func TestMeant(t *testing.T) {
	for spec, want := range map[string]string{
		"127.0.0.1:7000":                 "addr:127.0.0.1:7000",
		"localhost:7000,localhost:7001":  "addr:localhost:7000,localhost:7001",
		"[::1]:7000":                     "addr:[::1]:7000",
		"redis-node:6379":                "addr:redis-node:6379",
		"./my-server":                    "exec:./my-server",
		"../bin/srv":                     "exec:../bin/srv",
		"/opt/valkey/bin/valkey-server":  "exec:/opt/valkey/bin/valkey-server",
		"./my-server --port {port}":      "'exec:./my-server --port {port}'",
		"my-server --port {port}":        "'exec:my-server --port {port}'",
		"redis:7.4":                      "docker:redis:7.4",
		"redis:7":                        "docker:redis:7",
		"valkey/valkey:8":                "docker:valkey/valkey:8",
		"ghcr.io/me/server:latest":       "docker:ghcr.io/me/server:latest",
		"redis":                          "redis-server",
		"valkey":                         "valkey-server",
		"refrence":                       "reference",
		"redis-sever":                    "redis-server",
		"dokcer:redis:7.4":               "docker:redis:7.4",
		"exce:./my-server --port {port}": "'exec:./my-server --port {port}'",
		"exec ./my-server":               "exec:./my-server",
		"refernce:defect=ask-for-moved":  "reference:defect=ask-for-moved",
		"Reference":                      "reference",
		"sh -c true":                     "'exec:sh -c true'",
		"sh":                             "exec:sh",
		"mine=127.0.0.1:7000":            "mine=addr:127.0.0.1:7000",
		"something else":                 "",
		"":                               "",
	} {
		_, err := Parse(spec, target.Env{})
		if err == nil {
			t.Errorf("%q was taken", spec)
			continue
		}
		_, told, found := strings.Cut(err.Error(), "did you mean ")
		if told = strings.TrimSuffix(told, "?"); told != want || found != (want != "") {
			t.Errorf("%q: %v; want %q", spec, err, want)
		}
	}
}
