package enginetest

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// recordVariable names a folder in which the test records the replies of the redis-server on PATH.
const recordVariable = "CLUSTERSPEC_RECORD"

// SameAsRecorded compares commands that the oracle lacks with recorded replies of newer servers. The folders
// of testdata/recorded are named after the server. In a file, each request, as in testdata/diff, is followed by a line
// with two blanks and the reply, quoted as in Go. The files emulated.txt are for nodes with the option compatibility.
// To record replies again, or those of new requests:
//
//	PATH=/folder/of/that/redis-server:$PATH CLUSTERSPEC_RECORD=redis-8.8 go test -run Recorded ./reference/internal/...
func SameAsRecorded(t *testing.T) {
	for _, file := range filesOf(t, "testdata/recorded/*/*.txt") {
		server, name := filepath.Base(filepath.Dir(file)), filepath.Base(file)
		t.Run(server+"/"+name, func(t *testing.T) {
			if server == os.Getenv(recordVariable) {
				if err := os.WriteFile(file, record(t, read(t, file)), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			options := []string{"enable-debug-command", "yes"}
			if name == "emulated.txt" {
				options = append(options, "cluster-enabled", "yes", "compatibility", server)
			}
			replayRecording(t, read(t, file), options)
		})
	}
}

// record returns a file with the replies of a server.
func record(t *testing.T, text string) []byte {
	conn := redistest.Connect(t, redistest.Start(t))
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
		quoted := strconv.Quote(string(conn.Do(request...)))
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
func replayRecording(t *testing.T, text string, options []string) {
	node := New(t, options...)
	s := node.Client()
	lines := strings.Split(text, "\n")
	for n, line := range lines {
		mode, request := recordedRequest(line)
		if strings.HasPrefix(line, "  ") || len(request) == 0 {
			continue
		}
		if request[0] == "sleep" {
			node.Pass(clock.Millis(sleepOf(request) / time.Millisecond))
			continue
		}
		want, err := strconv.Unquote(`"` + strings.ReplaceAll(strings.TrimPrefix(lines[n+1], "  "), `"`, `\"`) + `"`)
		if err != nil {
			t.Fatalf("line %d: the reply is not quoted: %v", n+2, err)
		}
		if got := node.Do(s, request...); !sameReply(mode, got, want) {
			t.Errorf("line %d: %s\n here     %q\n recorded %q", n+1, line, got, want)
		}
	}
}
