package cluster

import (
	"reflect"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
)

const failedAssertion = `ready

=== VALKEY BUG REPORT START ===
1:M 01 Jan 2026 00:00:00.000 # === ASSERTION FAILED ===
1:M 01 Jan 2026 00:00:00.000 # ==> a.c:1 'x > 0' is not true

------ STACK TRACE ------

2 worker
server(wait+0x1)

1 server *
server(check+0x2)
server(main+0x3)

3 worker
`

func TestCrashesAreFoundInLogs(t *testing.T) {
	for log, want := range map[string]*Crash{
		"ready\nno panic: all is well\n":      nil,
		"panic: first\n\ngoroutine 1\nmain.f": {"panic: first", []string{"goroutine 1", "main.f"}},
		"ready\nfatal error: last":            {Cause: "fatal error: last"},
		failedAssertion: {"a.c:1 'x > 0' is not true",
			[]string{"server(check+0x2)", "server(main+0x3)"}},
		"REDIS BUG REPORT\n1:M # Redis 7 crashed by signal: 11\nEIP:\nf\n\nBacktrace:\ng\n": {"crashed by signal: 11",
			[]string{"g"}},
		"1:S # crashed by signal: 11\n- STACK TRACE -\nf\n2:C # WARNING: x\n2:C * Redis is starting\n": {
			"crashed by signal: 11", []string{"f"}},
	} {
		if got := CrashIn(log); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %q, want %q", log, got, want)
		}
	}
}

type loggingNode struct {
	target.Node
	log string
}

func (n loggingNode) Log() (string, error) { return n.log, nil }

func TestEvidenceHasBothEndsOfALongCrashReport(t *testing.T) {
	filler := strings.Repeat("memory test\n", 1000)
	m := &Member{Node: loggingNode{log: filler + failedAssertion + filler + "the end\n"}}
	tail := m.logTail()
	if !strings.Contains(tail, failedAssertion) || !strings.HasSuffix(tail, "the end") || len(tail) > len(filler)/4 {
		t.Errorf("the evidence is\n%s", tail)
	}
}

func TestReportsOfCheckers(t *testing.T) {
	for line, isReport := range map[string]bool{
		"==7==ERROR: LeakSanitizer: detected memory leaks":                       true,
		"==7==WARNING: MemorySanitizer: use-of-uninitialized-value":              true,
		"WARNING: ThreadSanitizer: data race (pid=7)":                            true,
		"==7== Invalid write of size 8":                                          true,
		"==00:00:00:01.250 7== Conditional jump or move depends on":              true,
		"==7== 64 bytes in 1 blocks are definitely lost in loss record 1 of 2":   true,
		"==7==    definitely lost: 64 bytes in 1 blocks":                         true,
		"thread 'worker' panicked at src/bus.rs:10:5:":                           true,
		"thread 'main' (4711) panicked at src/main.rs:2:5:":                      true,
		"==7==    definitely lost: 0 bytes in 0 blocks":                          false,
		"==7== 64 bytes in 1 blocks are possibly lost in loss record 1 of 2":     false,
		"==7== Memcheck, a memory error detector":                                false,
		"==7== Process terminating with default action of signal 15 (SIGTERM)":   false,
		"7:M 29 Dec 2026 12:00:00.000 # Invalid read of a frame from thread 'a'": false,
	} {
		if got := CrashIn("ready\n"+line+"\n") != nil; got != isReport {
			t.Errorf("%q: a report is %t", line, got)
		}
	}
}
