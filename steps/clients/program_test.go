package clients

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/driver"
)

// scripted returns a library whose driver greets and opens, and then runs a script with the next request in $line.
func scripted(t *testing.T, p program, script string) Library {
	t.Helper()
	file := filepath.Join(t.TempDir(), "driver")
	script = `echo '{"library": "sh"}'
answer() { echo "$line" | sed "s/,.*/,$1}/"; }
read -r line; answer '"values":[]'; read -r line
` + script + "\nread -r line"
	if err := os.WriteFile(file, []byte(script), 0o644); err != nil {
		t.Fatal(err)
	}
	l, err := driver.Parse("exec:sh " + file)
	if err != nil {
		t.Fatal(err)
	}
	return Library{Open: func(ctx context.Context, host, port string, reads Reads) (Client, error) {
		return p.start(ctx, l, host, port, reads)
	}}
}

func open(t *testing.T, l Library) Client {
	t.Helper()
	c, err := l.Open(t.Context(), "127.0.0.1", "1", FromPrimaries)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// TestProgramsThatDoNotAnswer expects an error with the reason if a program hangs or ends.
func TestProgramsThatDoNotAnswer(t *testing.T) {
	for script, want := range map[string]string{
		`cat >/dev/null`:                       "no answer from the library",
		`echo oh no >&2; exit`:                 "oh no",
		`echo Traceback`:                       `printed "Traceback"`,
		`answer '"error":"alas"'`:              "alas",
		`answer '"values":[{"error":"alas"}]'`: "alas",
		`answer '"values":[]'`:                 "0 values for 1 commands",
	} {
		c, limit := open(t, scripted(t, program{}, script)), time.Minute
		if strings.Contains(script, "cat") {
			limit = 50 * time.Millisecond
		}
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		if got, err := c.Do(ctx, "get", "k"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %q, %v", script, got, err)
		}
		cancel()
	}
}

func TestFind(t *testing.T) {
	for _, name := range Names() {
		if l, err := Find(name); err != nil || l.Name != name {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := Find("jedis"); err == nil || !strings.Contains(err.Error(), "go-redis") {
		t.Errorf("jedis: %v", err)
	}
}

// TestNewPrograms expects a new client after an error, but a new program after a crash only from a supervisor.
func TestNewPrograms(t *testing.T) {
	l := scripted(t, program{isReplaced: true}, `case $line in
*crash*) kill -SEGV $$;;
*error*) answer '"error":"alas"'; exit;;
*) answer '"values":["well"]';;
esac`)
	for _, c := range []struct {
		library    Library
		key, cause string
		goesOn     bool
	}{
		{l, "error", "alas", true},
		{l, "crash", "segmentation fault", false},
		{l.Supervised(), "crash", "segmentation fault", true},
	} {
		client := open(t, c.library)
		if _, err := client.Do(t.Context(), "get", c.key); err == nil || !strings.Contains(err.Error(), c.cause) {
			t.Errorf("%s: %v", c.key, err)
		}
		if got, err := client.Do(t.Context(), "get", "k"); (err == nil && got[0] == "well") != c.goesOn {
			t.Errorf("after %s: %q, %v", c.key, got, err)
		}
	}
}
