package reports

import (
	"fmt"
	"io"
	"time"
)

// ProgressStyle is how a Console shows how far a run is.
type ProgressStyle int

const (
	ProgressEachResult ProgressStyle = iota // a line for each result
	ProgressInPlace                         // one line that changes, for a terminal
	ProgressLogged                          // a line after the first result, and then every few seconds
)

const logProgressEvery = 5 * time.Second

// needsAttention reports whether a result gets a line while the run goes on.
func needsAttention(x *Result) bool {
	return x.IsUnexpected() && !x.LacksCommand() || x.IsBroken() || x.Verdict == Inconclusive
}

// progress is the line that says how far a run is.
type progress struct {
	style    ProgressStyle
	line     string
	logged   time.Time
	onScreen bool
}

func (p *progress) show(out io.Writer, e Event) {
	if e.Result != nil {
		p.line = fmt.Sprintf("%d/%d done", e.Done, e.Total)
		if e.Left > 0 && e.Done < e.Total {
			p.line += fmt.Sprintf(", about %v left", e.Left.Round(time.Second))
		}
	}
	switch {
	case p.style == ProgressInPlace && p.line != "":
		fmt.Fprint(out, p.line)
		p.onScreen = true
	case p.style == ProgressLogged && e.Result != nil && time.Since(p.logged) >= logProgressEvery:
		fmt.Fprintln(out, p.line)
		p.logged = time.Now()
	}
}

func (p *progress) erase(out io.Writer) {
	if p.onScreen {
		fmt.Fprint(out, "\r\x1b[K")
		p.onScreen = false
	}
}
