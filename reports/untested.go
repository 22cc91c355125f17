package reports

import (
	"fmt"
	"io"

	"github.com/clusterspec/clusterspec/reports/text"
)

// WriteUnjudged writes why named targets could not be judged, and returns whether there were any. It says so if no
// target was judged at all.
func WriteUnjudged(w io.Writer, r *Report) (told bool) {
	for _, t := range r.Unjudged() {
		told = true
		fmt.Fprintf(w, "%s was not judged: %s\n", text.OneLine(t.Name, 0), text.OneLine(r.WhyUnjudged(t), 0))
	}
	if !told && r.Exit() == ExitNothing {
		told = true
		fmt.Fprintf(w, "nothing was judged: %s\n", r.Headline())
	}
	return told
}
