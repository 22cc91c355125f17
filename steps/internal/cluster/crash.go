package cluster

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Crash is what a server has logged when it crashed.
type Crash struct {
	Cause string   // the failed assertion, the signal, or the panic
	Stack []string // its innermost frames
}

// stackLines is how much of a stack a Crash keeps.
const stackLines = 12

// crashMarkers appear in the log of a server that has crashed.
var crashMarkers = []string{
	"REDIS BUG REPORT", "VALKEY BUG REPORT", "ASSERTION FAILED", "Guru Meditation", "crashed by signal",
	"runtime error: ", "AddressSanitizer", "WARNING: DATA RACE", "Traceback (most recent",
}

var (
	// redisCause matches the line with the cause in a bug report of Redis or Valkey.
	redisCause = regexp.MustCompile(`==> (.* is not true)|(Guru Meditation: .*)|(crashed by signal.*)`)
	// redisStack matches the lines after which they print a stack. Of several threads, a star marks the crashed one.
	redisStack = []*regexp.Regexp{regexp.MustCompile(`^\d+ .* \*$`), regexp.MustCompile(`^Backtrace:`),
		regexp.MustCompile(`- STACK TRACE -`)}
	// redisStart matches a line that they log while they start, before they have a role.
	redisStart = regexp.MustCompile(`^\d+:C .*(WARNING|is starting)`)
)

// checkerReport matches the first line of a finding of a sanitizer or of Valgrind, and a panic of a Rust thread. The
// server may go on after these. Valgrind's "possibly lost" is left out: every pointer into a block causes it.
var checkerReport = regexp.MustCompile(`(ERROR|WARNING|FATAL|SUMMARY): \w+Sanitizer|` +
	`^==[\d:. ]+== +(Invalid (read|write|free)|Mismatched free|Conditional jump|Use of uninitialised|Syscall param|` +
	`Source and destination overlap|Jump to the invalid|Argument .* fishy|Possible data race|` +
	`Conflicting (load|store)|.* are definitely lost|definitely lost: [1-9])|` +
	`\bthread '.*' (\(\d+\) )?(panicked at|has overflowed its stack)`)

// checkerMarkers are in every line that checkerReport matches, and are faster to find.
var checkerMarkers = []string{"Sanitizer", "== ", "thread '"}

func reportsCrash(line string) bool {
	has := func(words string) bool { return strings.Contains(line, words) }
	if slices.ContainsFunc(checkerMarkers, has) && checkerReport.MatchString(line) {
		return true
	}
	return strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") ||
		slices.ContainsFunc(crashMarkers, has)
}

// CrashIn returns the first crash in a log, or nil.
func CrashIn(log string) *Crash {
	lines := strings.Split(log, "\n")
	first := slices.IndexFunc(lines, reportsCrash)
	if first < 0 {
		return nil
	}
	lines = lines[first:]
	if i := slices.IndexFunc(lines, redisStart.MatchString); i > 0 { // a report may break off
		lines = lines[:i]
	}
	crash := &Crash{Cause: strings.TrimSpace(lines[0])}
	if i := slices.IndexFunc(lines, redisCause.MatchString); i >= 0 {
		crash.Cause = cmp.Or(redisCause.FindStringSubmatch(lines[i])[1:]...)
	}
	for _, heading := range redisStack {
		if i := slices.IndexFunc(lines, heading.MatchString); i >= 0 {
			lines = lines[i:]
			break
		}
	}
	for _, line := range lines[1:] {
		if line = strings.TrimSpace(line); len(crash.Stack) == stackLines || line == "" && len(crash.Stack) > 0 {
			break
		} else if line != "" {
			crash.Stack = append(crash.Stack, line)
		}
	}
	return crash
}
