package result

import (
	"maps"
	"slices"
)

// Client is the client library that a column judges.
type Client struct {
	// Spec is the text form of --client, with the settings that the user has changed. Label is the name given there.
	Spec  string `json:"spec"`
	Label string `json:"label,omitempty"`
	// Library and Version are what its driver reports.
	Library string `json:"library,omitempty"`
	Version string `json:"version,omitempty"`
	// Options names the library's options that change an outcome, by subject: "retries", "recovery", "addresses".
	Options map[string]string `json:"options,omitempty"`
}

// Text is the client as an argument of --client.
func (c *Client) Text() string { return Target{Spec: c.Spec, Label: c.Label}.Text() }

// Policy is something that a client library is free to decide, as it was measured.
type Policy struct {
	What    string `json:"what"`    // "recovery when a primary is killed"
	Outcome string `json:"outcome"` // "0.3 s"
}

// PolicyTable has the policies of all libraries side by side.
type PolicyTable struct {
	Columns []Target
	Rows    []PolicyRow
}

// PolicyRow has an outcome for each column. Case is empty in the last rows, which name options.
type PolicyRow struct {
	Case, What string
	Outcomes   []string
}

// Policies returns the table of policies, which has no rows unless libraries were tested.
func (r *Report) Policies() (table PolicyTable) {
	subjects := map[string]string{}
	for _, t := range r.Targets {
		if t.Joined && t.Client != nil {
			table.Columns = append(table.Columns, t)
			maps.Copy(subjects, t.Client.Options)
		}
	}
	if len(table.Columns) == 0 {
		return table
	}
	grid := r.Grid()
	for _, c := range r.Cases {
		table.Rows = append(table.Rows, policiesOf(c.ID, table.Columns, grid)...)
	}
	if len(table.Rows) == 0 {
		return table
	}
	for _, subject := range slices.Sorted(maps.Keys(subjects)) {
		row := PolicyRow{What: "option for " + subject}
		for _, t := range table.Columns {
			row.Outcomes = append(row.Outcomes, t.Client.Options[subject])
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}

// policiesOf returns the rows of a case. A library that has not come as far as a measurement has its verdict there.
func policiesOf(id string, columns []Target, grid Grid) (rows []PolicyRow) {
	var verdicts []string
	for _, t := range columns {
		x, _ := grid.Of(id, t.Name)
		verdicts = append(verdicts, "("+x.Verdict.Word()+")")
	}
	for column, t := range columns {
		x, _ := grid.Of(id, t.Name)
		for i, p := range x.Policies {
			if i == len(rows) {
				rows = append(rows, PolicyRow{Case: id, What: p.What, Outcomes: slices.Clone(verdicts)})
			}
			rows[i].Outcomes[column] = p.Outcome
		}
	}
	return rows
}

// library returns the name of the library that a column judges, or "".
func (t Target) library() string {
	if t.Client == nil {
		return ""
	}
	return t.Client.Library
}
