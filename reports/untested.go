package reports

import (
	"fmt"
	"io"

	"github.com/clusterspec/clusterspec/reports/text"
)

// WriteUnjudged writes why named targets could not be tested, and returns whether there were any. It says so if no
// target was tested at all.
func WriteUnjudged(w io.Writer, r *Report) (wrote bool) {
	for _, t := range r.Unjudged() {
		wrote = true
		fmt.Fprintf(w, "%s was not tested: %s\n", text.OneLine(t.Name, 0), text.OneLine(r.WhyUnjudged(t), 0))
	}
	if !wrote && r.Exit() == ExitNothing {
		wrote = true
		fmt.Fprintf(w, "nothing was tested: %s\n", r.Headline())
	}
	return wrote
}
