package engine

import (
	"strings"
	"testing"
)

// TestHotkeysEndByThemselves: after DURATION, requests no longer count, and the node can be asked for the result.
func TestHotkeysEndByThemselves(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	isActive := func(want string) {
		t.Helper()
		if got := b.do(s, "HOTKEYS", "GET"); !strings.Contains(got, "tracking-active\r\n:"+want) {
			t.Errorf("%q, want tracking-active %s", got, want)
		}
	}
	b.want(s, "+OK\r\n", "HOTKEYS", "START", "METRICS", "1", "NET", "DURATION", "2")
	b.want(s, "+OK\r\n", "SET", "counted", "v")
	b.later(1999)
	isActive("1")
	b.want(s, "-ERR hotkey tracking session in progress, stop tracking first\r\n", "HOTKEYS", "RESET")
	b.later(1)
	isActive("0")
	b.want(s, "+OK\r\n", "SET", "late", "v")
	if got := b.do(s, "HOTKEYS", "GET"); !strings.Contains(got, "counted") || strings.Contains(got, "late") {
		t.Errorf("%q", got)
	}
	b.want(s, "$-1\r\n", "HOTKEYS", "STOP")
	b.want(s, "+OK\r\n", "HOTKEYS", "RESET")
	b.want(s, "$-1\r\n", "HOTKEYS", "GET")
}
