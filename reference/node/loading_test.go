package node

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
)

// TestSlowStart: with key-load-delay, a node loads its snapshot no faster than Redis, until the option is changed.
func TestSlowStart(t *testing.T) {
	const dump = "REDIS0009\x00\x01a\x01v\x00\x01b\x01v\xff\x00\x00\x00\x00\x00\x00\x00\x00"
	for _, ended := range []bool{false, true} {
		options := config.New()
		if err := options.SetAtStart("key-load-delay", "1000000"); err != nil {
			t.Fatal(err)
		}
		l := &testNode{t: t, now: clock.Instant{Mono: 1, Wall: wallStart}}
		var err error
		if l.node, err = New(Config{Options: options, Dump: []byte(dump), Port: 7000, Now: l.now}); err != nil {
			t.Fatal(err)
		}
		c := l.accept()
		l.turn()
		l.pass(1900)
		l.send(c, "GET a\r\n")
		if !strings.HasPrefix(l.take(c), "-LOADING") {
			t.Error("two keys were loaded in less than two seconds")
		}
		if ended {
			if err := options.Set([][2]string{{"key-load-delay", "0"}}, false); err != nil {
				t.Fatal(err)
			}
			l.pass(slowLoadStep)
		} else {
			l.pass(100)
		}
		l.send(c, "GET a\r\n")
		if got := l.take(c); got != "$1\r\nv\r\n" {
			t.Errorf("afterwards: %q", got)
		}
	}
}
