package engine

import (
	"bufio"
	"bytes"
	"embed"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

//go:embed testdata/diff
var scripts embed.FS

// TestSameRepliesAsRedis runs the scripts in testdata/diff against a live redis-server and an Engine, in both versions
// of the protocol, and compares the replies byte by byte.
//
// A line is a request, quoted as in redis-cli. It may start with the name of a client ("b> ") and the kind of
// comparison:
//
//	shape:   the reply differs for a reason the script gives: only its type must be the same
//	sorted:  the elements of the array have no order
//	about:   integers are times, which may differ by what passes between two requests
//	none:    there is no reply
//
// <b> in a request is replaced by the id of client b. "b<" reads a message for client b, "sleep 20" waits for 20
// milliseconds, and "#" starts a comment.
//
// The engine emulates the release of the server. A line that begins with "[before 8.0]" or "[since 7.2]" is only for
// those releases, and a comment gives the reason.
func TestSameRepliesAsRedis(t *testing.T) {
	o := startOracle(t)
	files, err := scripts.ReadDir("testdata/diff")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	for _, file := range files {
		text, err := scripts.ReadFile(path.Join("testdata/diff", file.Name()))
		if err != nil {
			t.Fatal(err)
		}
		for _, proto := range []int{2, 3} {
			t.Run(strings.TrimSuffix(file.Name(), ".txt")+"/resp"+strconv.Itoa(proto), func(t *testing.T) {
				options := map[string]string{"enable-debug-command": "yes", "cluster-enabled": "yes"}
				d := &diffTest{t: t, oracle: o, proto: proto, name: file.Name(), clients: map[string]*diffClient{},
					bench: newBench(t, testSetup{options: options, like: o})}
				d.run(string(text))
			})
		}
	}
}

// diffTest runs one script on both servers.
type diffTest struct {
	t       *testing.T
	oracle  *oracle.Server
	bench   *bench
	proto   int
	name    string
	clients map[string]*diffClient
}

// diffClient is a client with a connection to both servers.
type diffClient struct {
	session *Session
	conn    *rawConn
}

func (d *diffTest) run(text string) {
	d.client("cleaner").conn.do("FLUSHALL")
	server := releaseOfServer(d.oracle)
	scanner := bufio.NewScanner(strings.NewReader(text))
	for n := 1; scanner.Scan(); n++ {
		line := lineFor(server, strings.TrimSpace(scanner.Text()))
		if line != "" && !strings.HasPrefix(line, "#") {
			d.step(n, line)
		}
	}
	for name, c := range d.clients {
		if len(c.session.Reply.Buf) > 0 {
			d.t.Errorf("%s: client %s has unread replies: %q", d.name, name, c.session.Reply.Buf)
		}
		if got := c.conn.do("PING", "end of script"); !bytes.Contains(got, []byte("end of script")) {
			d.t.Errorf("%s: client %s has unread replies of redis-server: %q", d.name, name, got)
		}
	}
}

var lineCondition = regexp.MustCompile(`^\[(before|since) (\d+\.\d+)\] `)

// lineFor returns a line without its condition, or "" if it is for other releases.
func lineFor(server release.Server, line string) string {
	m := lineCondition.FindStringSubmatch(line)
	switch {
	case m == nil:
		return line
	case (m[1] == "since") == (server.Number >= releaseOf(m[2])):
		return line[len(m[0]):]
	}
	return ""
}

func TestLinesForSomeReleases(t *testing.T) {
	for line, want := range map[string]string{
		"PING": "PING", "[since 7.4] PING": "PING", "[since 8.0] PING": "", "[before 7.4] PING": "",
		"[before 8.0] b> PING": "b> PING",
	} {
		if got := lineFor(release.Server{Number: 704}, line); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}

// client returns a client by name, and connects it if necessary.
func (d *diffTest) client(name string) *diffClient {
	c := d.clients[name]
	if c == nil {
		c = &diffClient{d.bench.client(), connect(d.t, d.oracle)}
		d.clients[name] = c
		version := strconv.Itoa(d.proto)
		c.conn.do("HELLO", version)
		d.bench.do(c.session, "HELLO", version)
		c.session.Reply.Buf = nil
	}
	return c
}

// step runs a line of the script.
func (d *diffTest) step(n int, line string) {
	if millis, ok := strings.CutPrefix(line, "sleep "); ok {
		ms, _ := strconv.Atoi(millis)
		time.Sleep(time.Duration(ms) * time.Millisecond)
		return
	}
	name := "a"
	if before, after, ok := strings.Cut(line, "> "); ok && len(before) == 1 {
		name, line = before, after
	}
	if len(line) == 2 && line[1] == '<' {
		c := d.client(line[:1])
		d.bench.Tick(wallClock()) // a timeout may have passed
		d.compare(n, line, "", takeValue(c.session), c.conn.read())
		return
	}
	mode, request, ok := strings.Cut(line, ": ")
	if !ok || !slices.Contains([]string{"shape", "sorted", "about", "none"}, mode) {
		mode, request = "", line
	}
	args, ok := resp.SplitArgs([]byte(request))
	if !ok {
		d.t.Fatalf("%s:%d: unbalanced quotes", d.name, n)
	}
	c := d.client(name)
	texts := make([]string, len(args))
	for i, arg := range args {
		texts[i] = string(arg)
		if len(arg) == 3 && arg[0] == '<' && arg[2] == '>' {
			other := d.client(texts[i][1:2])
			args[i] = strconv.AppendUint(nil, other.session.ID, 10)
			texts[i] = string(bytes.TrimSpace(other.conn.do("CLIENT", "ID")[1:]))
		}
	}
	d.bench.Now = wallClock()
	d.bench.Execute(c.session, args)
	c.conn.send(texts...)
	if mode != "none" {
		d.compare(n, line, mode, takeValue(c.session), c.conn.read())
	} else if c.session.wait.deadline == Never {
		d.untilBlocked()
	}
}

// untilBlocked waits until redis-server has as many blocked clients as the Engine.
func (d *diffTest) untilBlocked() {
	want := fmt.Appendf(nil, "blocked_clients:%d\r\n", len(d.bench.blocked))
	for !bytes.Contains(d.client("cleaner").conn.do("INFO", "clients"), want) {
		time.Sleep(time.Millisecond)
	}
}

// compare compares our reply with that of Redis.
func (d *diffTest) compare(n int, line, mode string, ours, theirs []byte) {
	d.t.Helper()
	same := bytes.Equal(ours, theirs)
	switch mode {
	case "shape":
		same = len(ours) > 0 && ours[0] == theirs[0]
	case "sorted":
		same = slices.Equal(sortedLines(ours), sortedLines(theirs))
	case "about":
		same = slices.EqualFunc(strings.Fields(string(ours)), strings.Fields(string(theirs)), aboutEqual)
	}
	if !same {
		d.t.Errorf("%s:%d: %s\n here  %q\n redis %q", d.name, n, line, ours, theirs)
	}
}

// aboutEqual reports whether replies are equal, with integers that may differ by up to 250.
func aboutEqual(a, b string) bool {
	if a == b || a[0] != ':' || b[0] != ':' {
		return a == b
	}
	m, _ := strconv.Atoi(a[1:])
	n, _ := strconv.Atoi(b[1:])
	return max(m, n)-min(m, n) <= 250
}

// sortedLines sorts the elements of a reply.
func sortedLines(reply []byte) []string {
	lines := strings.Split(string(reply), "\r\n")
	slices.Sort(lines)
	return lines
}
