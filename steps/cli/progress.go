package cli

import (
	"io"
	"os"

	"golang.org/x/term"

	"github.com/clusterspec/clusterspec/reports"
)

// fewCases is the size of a run whose log has a line for each result.
const fewCases = 100

// progressOn returns how to show progress on an output.
func progressOn(out io.Writer, few bool) reports.ProgressStyle {
	if file, is := out.(*os.File); is && term.IsTerminal(int(file.Fd())) && os.Getenv("TERM") != "dumb" {
		return reports.ProgressInPlace
	} else if few {
		return reports.ProgressEachResult
	}
	return reports.ProgressLogged
}
