package server

import (
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/node"
)

// logger writes lines in the format of redis-server:
//
//	1234:M 22 Nov 2026 10:00:00.123 * Ready to accept connections tcp
//
// M is the role: M for a primary, S for a replica.
type logger struct {
	mu      sync.Mutex
	out     io.Writer
	system  *systemLog // nil: disabled
	config  *config.Config
	replica atomic.Bool
}

// marks are the characters for the levels (serverLogRaw).
var marks = [...]byte{node.Debug: '.', node.Verbose: '-', node.Notice: '*', node.Warning: '#'}

// levels are the values of loglevel.
var levels = map[string]node.Level{"debug": node.Debug, "verbose": node.Verbose, "notice": node.Notice,
	"warning": node.Warning, "nothing": node.Warning + 1}

func newLogger(out io.Writer, c *config.Config) *logger {
	return &logger{out: out, system: openSystemLog(c), config: c}
}

// print writes a line if its level is enabled. Write errors are ignored.
func (l *logger) print(level node.Level, text string) {
	role := 'M'
	if l.replica.Load() {
		role = 'S'
	}
	l.printAs(role, level, text)
}

// printAs writes a line with another role: C is a process without a node yet.
func (l *logger) printAs(role rune, level node.Level, text string) {
	if level >= levels[l.config.String("loglevel")] {
		l.write(role, level, text)
	}
}

// write writes a line of any level.
func (l *logger) write(role rune, level node.Level, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if l.out != nil {
		fmt.Fprintf(l.out, "%d:%c %s %c %s\n", os.Getpid(), role, now.Format("02 Jan 2006 15:04:05.000"), marks[level],
			text)
	}
	if l.system != nil {
		l.system.print(level, now, text)
	}
}
