package enginetest

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// SameAsRedis runs the scripts in testdata/diff against a live redis-server and an Engine, in both versions of
// the protocol, and compares the replies byte by byte.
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
func SameAsRedis(t *testing.T) {
	server := redistest.Start(t)
	SameAs(t, server, "testdata/diff", func(t *testing.T) *Node {
		return Like(t, server, "enable-debug-command", "yes", "cluster-enabled", "yes")
	})
}

// SameAs is SameAsRedis for another server, folder and kind of node.
func SameAs(t *testing.T, server *oracle.Server, folder string, newNode func(*testing.T) *Node) {
	for _, file := range filesOf(t, folder+"/*.txt") {
		name := filepath.Base(file)
		for _, proto := range []int{2, 3} {
			t.Run(strings.TrimSuffix(name, ".txt")+"/resp"+strconv.Itoa(proto), func(t *testing.T) {
				d := &diffTest{t: t, oracle: server, node: newNode(t), proto: proto, name: name,
					clients: map[string]*diffClient{}}
				d.run(read(t, file))
			})
		}
	}
}

func filesOf(t *testing.T, pattern string) []string {
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	return files
}

func read(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// diffTest runs one script on both servers.
type diffTest struct {
	t       *testing.T
	oracle  *oracle.Server
	node    *Node
	proto   int
	name    string
	clients map[string]*diffClient
}

// diffClient is a client with a connection to both servers.
type diffClient struct {
	session *engine.Session
	conn    *redistest.Conn
}

func (d *diffTest) run(text string) {
	d.client("cleaner").conn.Do("FLUSHALL")
	server := redistest.Release(d.oracle)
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
		if got := c.conn.Do("PING", "end of script"); !bytes.Contains(got, []byte("end of script")) {
			d.t.Errorf("%s: client %s has unread replies of redis-server: %q", d.name, name, got)
		}
	}
}

var lineCondition = regexp.MustCompile(`^\[(before|since) (\d+)\.(\d+)\] `)

// lineFor returns a line without its condition, or "" if it is for other releases.
func lineFor(server release.Server, line string) string {
	m := lineCondition.FindStringSubmatch(line)
	if m == nil {
		return line
	}
	major, _ := strconv.Atoi(m[2])
	minor, _ := strconv.Atoi(m[3])
	if (m[1] == "since") == (server.Number >= 100*major+minor) {
		return line[len(m[0]):]
	}
	return ""
}

// client returns a client by name, and connects it if necessary.
func (d *diffTest) client(name string) *diffClient {
	c := d.clients[name]
	if c == nil {
		c = &diffClient{d.node.Client(), redistest.Connect(d.t, d.oracle)}
		d.clients[name] = c
		version := strconv.Itoa(d.proto)
		c.conn.Do("HELLO", version)
		d.node.Do(c.session, "HELLO", version)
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
		d.node.Tick(wallClock()) // a timeout may have passed
		d.compare(n, line, "", takeValue(c.session), c.conn.Receive())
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
			texts[i] = string(bytes.TrimSpace(other.conn.Do("CLIENT", "ID")[1:]))
		}
	}
	d.node.Now = wallClock()
	status := d.node.Execute(c.session, args)
	c.conn.Send(texts...)
	if mode != "none" {
		d.compare(n, line, mode, takeValue(c.session), c.conn.Receive())
	} else if status == engine.Blocked {
		d.untilBlocked()
	}
}

// untilBlocked waits until redis-server has as many clients that are blocked without a timeout as the Engine.
func (d *diffTest) untilBlocked() {
	waiting := func(info string) int {
		count := func(field string) (n int) {
			_, rest, _ := strings.Cut(info, "\n"+field+":")
			_, _ = fmt.Sscanf(rest, "%d", &n)
			return n
		}
		return count("blocked_clients") - count("clients_in_timeout_table")
	}
	c := d.client("cleaner")
	want := waiting(d.node.Do(c.session, "INFO", "clients"))
	c.session.Reply.Buf = nil
	for waiting(string(c.conn.Do("INFO", "clients"))) != want {
		time.Sleep(time.Millisecond)
	}
}

// compare compares our reply with that of Redis.
func (d *diffTest) compare(n int, line, mode string, ours, theirs []byte) {
	d.t.Helper()
	if !sameReply(mode, string(ours), string(theirs)) {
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

// sameReply compares two replies as the line specifies.
func sameReply(mode, got, want string) bool {
	switch mode {
	case "shape":
		return got != "" && want != "" && got[0] == want[0]
	case "sorted":
		return slices.Equal(redistest.SortedLines([]byte(got)), redistest.SortedLines([]byte(want)))
	case "about":
		return slices.EqualFunc(strings.Fields(got), strings.Fields(want), aboutEqual)
	}
	return got == want
}
