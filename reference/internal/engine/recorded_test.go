package engine

import (
	"bytes"
	"embed"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/resp"
)

//go:embed testdata/recorded
var recordings embed.FS

// recordVariable names a folder in which the test records the replies of the redis-server on PATH.
const recordVariable = "CLUSTERSPEC_RECORD"

// TestSameRepliesAsRecorded compares commands that the oracle lacks with recorded replies of newer servers. The folders
// of testdata/recorded are named after the server. In a file, each request, as in testdata/diff, is followed by a line
// with two blanks and the reply, quoted as in Go. The files emulated.txt are for nodes with the option compatibility.
// To record replies again, or those of new requests:
//
//	PATH=/folder/of/that/redis-server:$PATH CLUSTERSPEC_RECORD=redis-8.8 go test -run Recorded ./reference/internal/engine
func TestSameRepliesAsRecorded(t *testing.T) {
	files, err := fs.Glob(recordings, "testdata/recorded/*/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	server := os.Getenv(recordVariable)
	for _, file := range files {
		t.Run(strings.TrimPrefix(file, "testdata/recorded/"), func(t *testing.T) {
			text, err := recordings.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if server != "" && strings.Contains(file, "/"+server+"/") {
				text = record(t, string(text))
				if err := os.WriteFile(file, text, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			options := map[string]string{"enable-debug-command": "yes"}
			if path.Base(file) == "emulated.txt" {
				options["cluster-enabled"], options["compatibility"] = "yes", path.Base(path.Dir(file))
			}
			replayRecording(t, string(text), options)
		})
	}
}

// record returns a file with the replies of a server.
func record(t *testing.T, text string) []byte {
	conn := connect(t, startOracle(t))
	var out bytes.Buffer
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "  ") {
			continue
		}
		out.WriteString(line)
		_, request := recordedRequest(line)
		if len(request) == 0 {
			continue
		}
		if request[0] == "sleep" {
			time.Sleep(sleepOf(request))
			continue
		}
		quoted := strconv.Quote(string(conn.do(request...)))
		out.WriteString("  " + strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`) + "\n")
	}
	return out.Bytes()
}

// recordedRequest parses a line to the kind of comparison and the arguments, of which a comment has none.
func recordedRequest(line string) (mode string, words []string) {
	line = strings.TrimSpace(line)
	if line == "" || line[0] == '#' {
		return "", nil
	}
	mode, request, ok := strings.Cut(line, ": ")
	if !ok || !slices.Contains([]string{"shape", "sorted", "about"}, mode) {
		mode, request = "", line
	}
	args, _ := resp.SplitArgs([]byte(request))
	for _, arg := range args {
		words = append(words, string(arg))
	}
	return mode, words
}

func sleepOf(request []string) time.Duration {
	ms, _ := strconv.Atoi(request[1])
	return time.Duration(ms) * time.Millisecond
}

// replayRecording compares the replies of an Engine with a file.
func replayRecording(t *testing.T, text string, options map[string]string) {
	b := newBench(t, testSetup{options: options})
	s := b.client()
	lines := strings.Split(text, "\n")
	for n, line := range lines {
		mode, request := recordedRequest(line)
		if strings.HasPrefix(line, "  ") || len(request) == 0 {
			continue
		}
		if request[0] == "sleep" {
			b.pass(clock.Millis(sleepOf(request) / time.Millisecond))
			continue
		}
		want, err := strconv.Unquote(`"` + strings.ReplaceAll(strings.TrimPrefix(lines[n+1], "  "), `"`, `\"`) + `"`)
		if err != nil {
			t.Fatalf("line %d: the reply is not quoted: %v", n+2, err)
		}
		if got := b.do(s, request...); !sameReply(mode, got, want) {
			t.Errorf("line %d: %s\n here     %q\n recorded %q", n+1, line, got, want)
		}
	}
}

// sameReply compares two replies as the line specifies.
func sameReply(mode, got, want string) bool {
	switch mode {
	case "shape":
		return got != "" && want != "" && got[0] == want[0]
	case "sorted":
		return slices.Equal(sortedLines([]byte(got)), sortedLines([]byte(want)))
	case "about":
		return slices.EqualFunc(strings.Fields(got), strings.Fields(want), aboutEqual)
	}
	return got == want
}

// isNewer reports whether a command is newer than Redis 7.2.
func isNewer(name string) bool {
	cmd := table.byName[name]
	return cmd != nil && (strings.HasPrefix(cmd.Since, "7.4") || cmd.Since >= "8")
}
