package steps

import (
	"regexp"
	"strings"
	"sync"

	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// declaredNeeds caches needsOf, which is asked several times about each step.
var declaredNeeds sync.Map // the text of a step to step.Needs

// needsOf returns what the definition of a step declares. The text begins with the keyword, and has the rows of a table
// on further lines. A step without a definition needs nothing.
func needsOf(text string) step.Needs {
	if needs, known := declaredNeeds.Load(text); known {
		return needs.(step.Needs)
	}
	line, table, _ := strings.Cut(text, "\n")
	_, sentence, _ := strings.Cut(line, " ")
	needs := findNeeds(sentence, rowsOf(table))
	declaredNeeds.Store(text, needs)
	return needs
}

// waitingForm matches the beginning of the "within" and "for" forms of statements.
var waitingForm = regexp.MustCompile(`^(within|for) \d+ node timeouts? `)

func findNeeds(sentence string, table [][]string) step.Needs {
	waiting := waitingForm.FindString(sentence)
	for _, definitions := range [][]step.Sentence{allSteps().Actions, allSteps().Statements} {
		for _, s := range definitions {
			if captures := pattern(s.Expr).FindStringSubmatch(sentence[len(waiting):]); captures != nil {
				needs := s.Needs(step.Use{Captures: captures, Table: table})
				// nothing keeps holding on a cluster that others change
				needs.AnyShape = needs.AnyShape && !strings.HasPrefix(waiting, "for")
				return needs
			}
		}
	}
	return step.Needs{}
}

// rowsOf returns the cells below the header of a table as catalogue.StepText writes it.
func rowsOf(table string) (rows [][]string) {
	for _, row := range strings.Split(strings.TrimSuffix(table, " |"), " |\n| ")[1:] { // a cell may have several lines
		cells := strings.Split(row, " | ")
		for i, cell := range cells {
			cells[i] = strings.ReplaceAll(cell, `\|`, "|")
		}
		rows = append(rows, cells)
	}
	return rows
}
