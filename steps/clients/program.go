package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
)

// program is the driver of a library, with what an application does to get along with that library.
type program struct {
	name string
	// spec is the driver with its options, as for --client.
	spec          string
	timeoutMillis int
	// isReplaced gives the application a new client after an error, since the old one may not recover.
	isReplaced bool
	// worksAfter is an error of opening after which the client works nevertheless.
	worksAfter string
}

// probeLimit is enough to load a library on a busy machine.
const probeLimit = 30 * time.Second

func (p program) library() Library {
	find := sync.OnceValues(p.find)
	return Library{
		Name: p.name,
		Missing: func() string {
			if _, err := find(); err != nil {
				return err.Error()
			}
			return ""
		},
		Open: func(ctx context.Context, host, port string, reads Reads) (Client, error) {
			l, err := find()
			if err != nil {
				return nil, &target.Unavailable{Reason: err.Error()}
			}
			c, err := p.open(ctx, l, host, port, reads)
			if err != nil {
				return nil, &target.Unavailable{Reason: fmt.Sprintf("%s cannot start: %v", p.name, err)}
			}
			return c, nil
		},
	}
}

// find returns the driver, if the library works on this machine.
func (p program) find() (*driver.Library, error) {
	ctx, cancel := context.WithTimeout(context.Background(), probeLimit)
	defer cancel()
	l, err := driver.Parse(p.spec)
	if err == nil {
		err = l.Find(ctx)
	}
	if err == nil {
		err = p.try(ctx, l, FromPrimaries)
	}
	if err != nil {
		return nil, fmt.Errorf("the client library %s: %s", p.name, withoutBacktrace(err.Error()))
	}
	return l, nil
}

// open starts the driver for a node. None of its errors is the node's: what the node does shows in the first request.
func (p program) open(ctx context.Context, l *driver.Library, host, port string, reads Reads) (*driven, error) {
	if way := access.Of(ctx); reads != FromPrimaries || way.TLS != nil || way.Password != "" {
		if err := p.try(ctx, l, reads); err != nil { // find has tried it without these settings
			return nil, err
		}
	}
	return p.start(ctx, l, host, port, reads)
}

func (p program) start(ctx context.Context, l *driver.Library, host, port string, reads Reads) (*driven, error) {
	c := &driven{program: p, can: l.Greeting.Can, opening: opening(ctx, host, port, reads)}
	c.opening.Options, c.opening.TimeoutMillis = l.Options, p.timeoutMillis
	if c.opening.Secured != nil && c.opening.CA == "" {
		return nil, errors.New("for TLS, it needs --cacert")
	}
	c.restart = func(ctx context.Context) (running, error) {
		started, err := l.Start(ctx)
		if err != nil {
			return nil, err
		}
		return process{started}, nil
	}
	var err error
	c.running, err = c.restart(ctx)
	return c, err
}

// try checks that the library gets as far as sending something to a node. The node is a port that never answers, so no
// server can be the cause of an error. The type of an exception would not tell: a bad reply may raise any.
func (p program) try(ctx context.Context, l *driver.Library, reads Reads) error {
	node, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer node.Close()
	host, port, _ := net.SplitHostPort(node.Addr().String())
	c, err := p.start(ctx, l, host, port, reads)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	heard := make(chan bool, 1)
	go func() {
		spoke := hears(node)
		if spoke {
			cancel()
		}
		heard <- spoke
	}()
	_, err = c.Do(ctx, "get", "key")
	c.Close() // closes its connections
	// Ends the wait if the program has not connected. Closing the listener could drop a connection that it has made.
	if last, err := net.Dial("tcp", node.Addr().String()); err == nil {
		last.Close()
	} else {
		node.Close()
	}
	if <-heard {
		return nil
	}
	return cmp.Or(err, errors.New("it has answered a request without asking the node"))
}

// hears reports whether the first client of a listener sends anything.
func hears(node net.Listener) bool {
	conn, err := node.Accept()
	if err != nil {
		return false
	}
	defer conn.Close()
	n, _ := conn.Read(make([]byte, 1))
	return n > 0
}

// backtrace matches the lines around the message of an exception, in Python, Ruby, PHP and Node.js.
var backtrace = regexp.MustCompile(`^(\s|#\d+ |Traceback |During handling |The above exception |Stack trace:|` +
	`PHP Stack trace:|Node\.js v|Require stack:|}?$)`)

// withoutBacktrace returns the messages in the output of an interpreter as one line. They may be before, after or
// within a backtrace. Of a long text, both ends are kept.
func withoutBacktrace(output string) string {
	lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(output), "\n"), backtrace.MatchString)
	text := strings.Join(lines, " ")
	const endBytes = 300
	if len(text) > 2*endBytes {
		text = text[:endBytes] + " … " + text[len(text)-endBytes:]
	}
	return strings.ToValidUTF8(text, "")
}
