package engine

import (
	"os"
	"path/filepath"
	runtimedebug "runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// extremes are arguments at the ends of the types that commands parse them into.
var extremes = []string{
	"", "-", "0", "-1", "65536", "2147483648", "-2147483649", "1700000000123", "4611686018427387904",
	"9223372036854775807", "-9223372036854775807", "-9223372036854775808", "18446744073709551615",
	"18446744073709551615-18446744073709551615", "nan", "inf", "-inf", "1e308", "1e-320", "(", "\x00",
}

// takesExtremes leaves out commands that change the connection or the server, and those whose numbers say how long to
// work, as in Redis.
func takesExtremes(cmd *Command) bool {
	runsScript := strings.HasPrefix(cmd.Name, "eval") || strings.HasPrefix(cmd.Name, "fcall")
	return !runsScript && !strings.HasSuffix(cmd.Name, "randmember") && cmd.Name != "hrandfield" &&
		(cmd.Keys.any() || !cmd.Flags.Has(NoScript))
}

// TestExtremeArguments replaces each argument of each request in testdata by each of the extremes. Nothing may panic,
// and all replies must be valid RESP.
func TestExtremeArguments(t *testing.T) {
	for file, text := range transcripts(t, "diff", "recorded/*") {
		t.Run(file, func(t *testing.T) { tryExtremes(t, text) })
	}
}

// transcripts returns the files with requests in these folders of testdata, here and in the data types.
func transcripts(t testing.TB, folders ...string) map[string]string {
	texts := map[string]string{}
	for _, folder := range folders {
		for _, in := range []string{".", "../datatype/*"} {
			files, _ := filepath.Glob(filepath.Join(in, "testdata", folder, "*.txt"))
			if len(files) == 0 {
				t.Fatalf("there are no requests in %s/testdata/%s", in, folder)
			}
			for _, file := range files {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				texts[file] = string(text)
			}
		}
	}
	return texts
}

// tryExtremes tries the requests of a file on the keys that those before have made.
func tryExtremes(t *testing.T, text string) {
	b := newBench(t, testSetup{options: map[string]string{"proto-max-bulk-len": "1mb"}})
	tried := map[string]int{}
	for line := range strings.Lines(text) {
		args, ok := resp.SplitArgs([]byte(strings.TrimSpace(line)))
		if !ok || len(args) == 0 {
			continue
		}
		cmd, _ := table.lookup(args)
		if cmd == nil || !takesExtremes(cmd) {
			continue
		}
		const timesMax = 3 // for requests of the same command and length
		form := cmd.Name + strings.Repeat(" ", len(args))
		if tried[form]++; tried[form] <= timesMax {
			for i := 1; i < min(len(args), 16); i++ {
				for _, extreme := range extremes {
					changed := slices.Clone(args)
					changed[i] = []byte(extreme)
					survive(t, b, changed)
				}
			}
		}
		survive(t, b, args)
	}
}

// survive runs requests of a new client, until it has to wait.
func survive(t *testing.T, b *bench, requests ...[][]byte) {
	defer func() {
		if problem := recover(); problem != nil {
			t.Fatalf("%.200q: %v\n%s", requests, problem, runtimedebug.Stack())
		}
	}()
	s := b.client()
	defer b.Close(s)
	for _, args := range requests {
		if b.Execute(s, args) != Done {
			break
		}
	}
	if err := wellFormed(s.Reply.Buf); err != nil && s.Replica == nil { // a snapshot is no reply
		t.Errorf("%.200q is answered with %.200q: %v", requests, s.Reply.Buf, err)
	}
}
