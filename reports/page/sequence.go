package page

import (
	"cmp"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// sequence is the sequence diagram of a scenario: a lane for the suite and one for each node, and a row for each event.
type sequence struct {
	// Lanes are the names of the lanes.
	Lanes []string
	Rows  []sequenceRow
	// Away are the periods in which a node was down; its lane is interrupted there.
	Away []laneSpan
	// LeftOut is the number of events without a row.
	LeftOut int
}

// sequenceRow is one event: a request with its reply, a bus frame, a fault or the failure. It may also stand for
// several events.
type sequenceRow struct {
	AtMillis int64
	// Kind is ask, frame, lost, fault, failed or more; Fault is the kind of a fault.
	Kind, Fault string
	// From and To are lanes. From is noLane in rows without a drawing; To is empty for a fault of a single node.
	From int
	To   []int
	// Who names the nodes: "A", "A → B, C". Code is a request or the type of a frame, Words describe the rest, and
	// Reply is the reply.
	Who, Code, Words, Reply string
	// Drawn is the row's SVG path, on lanes of laneWidth by rowHeight.
	Drawn string
}

// laneSpan is a part of a lane, from row First to row Last, counted from 0.
type laneSpan struct{ Lane, First, Last int }

// Rows is its grid-row in CSS, where the names of the lanes are the first row.
func (l laneSpan) Rows() template.CSS {
	return template.CSS(fmt.Sprintf("%d / %d", l.First+2, l.Last+2))
}

// Width is the width of a row's drawing.
func (s sequence) Width() int { return laneWidth * len(s.Lanes) }

// Maximal numbers of rows. Passed cases are collapsed, and there are many of them.
const (
	maxRowsPassed = 24
	maxRowsOpen   = 120
)

// newSequence makes the diagram of a timeline, including the failure if there is one.
func newSequence(t result.Timeline, failure *result.Failure, maxRows int) sequence {
	s := sequence{Lanes: laneNames(t), LeftOut: t.Dropped}
	if len(s.Lanes) == 0 {
		return s
	}
	rows := s.collect(t)
	if failure != nil {
		rows = append(rows,
			sequenceRow{AtMillis: failure.AtMillis, Kind: "failed", From: noLane, Words: singleLine(failure.Message)})
	}
	slices.SortStableFunc(rows, func(a, b sequenceRow) int { return cmp.Compare(a.AtMillis, b.AtMillis) })
	s.Rows = s.abridge(collapseRuns(rows), maxRows)
	for i := range s.Rows {
		s.Rows[i].Drawn = svgPath(&s.Rows[i])
	}
	s.Away = downPeriods(s.Rows, len(s.Lanes))
	return s
}

// The first lane belongs to the suite if it sent any requests. Some rows have no drawing.
const (
	laneOfSuite = "suite"
	noLane      = -1
)

// laneNames lists the participants: the suite, the nodes by name, unknown nodes last.
func laneNames(t result.Timeline) []string {
	var names []string
	add := func(list ...string) {
		for _, name := range list {
			if name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	for _, e := range t.Exchanges {
		add(e.Node)
	}
	for _, f := range t.Frames {
		add(f.From, f.To)
	}
	for _, f := range t.Faults {
		add(f.Nodes...)
	}
	if len(names) == 0 {
		return nil
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	if len(t.Exchanges) > 0 {
		names = append([]string{laneOfSuite}, names...)
	}
	return names
}

func (s *sequence) lane(name string) int { return slices.Index(s.Lanes, name) }

// collect makes a row for every event. Faults come before their effects in the same millisecond.
func (s *sequence) collect(t result.Timeline) []sequenceRow {
	var rows []sequenceRow
	for _, f := range t.Faults {
		rows = append(rows, s.fault(f))
	}
	for _, e := range t.Exchanges {
		row := sequenceRow{AtMillis: e.AtMillis, Kind: "ask", From: s.lane(laneOfSuite), Who: e.Node,
			Code: singleLine(unquote(e.Request)), Reply: singleLine(e.Reply)}
		if e.Node != "" {
			row.To = []int{s.lane(e.Node)}
		}
		rows = append(rows, row)
	}
	for _, f := range t.Frames {
		row := sequenceRow{AtMillis: f.AtMillis, Kind: "frame", From: s.lane(f.From), To: []int{s.lane(f.To)},
			Who: f.From + " → " + f.To, Code: f.Type, Words: singleLine(f.Text)}
		if f.Lost {
			row.Kind, row.Words = "lost", strings.TrimSuffix("lost: "+row.Words, ": ")
		}
		if last := len(rows) - 1; last >= 0 && row.equalExceptReceiver(&rows[last]) {
			rows[last].To = append(rows[last].To, row.To...)
			rows[last].Who += ", " + f.To
			continue
		}
		rows = append(rows, row)
	}
	return rows
}

// maxMergeMillis is the maximal distance in milliseconds between frames that are combined into one row.
const maxMergeMillis = 100

// equalExceptReceiver reports whether a frame differs from the previous one only in its receiver.
func (r *sequenceRow) equalExceptReceiver(before *sequenceRow) bool {
	return before.Kind == r.Kind && before.From == r.From && before.Code == r.Code && before.Words == r.Words &&
		r.AtMillis-before.AtMillis <= maxMergeMillis && !slices.Contains(before.To, r.To[0])
}

func (s *sequence) fault(f result.Fault) sequenceRow {
	row := sequenceRow{AtMillis: f.AtMillis, Kind: "fault", Fault: f.Kind, From: noLane,
		Words: singleLine(cmp.Or(f.Text, f.Kind)), Who: strings.Join(f.Nodes, ", ")}
	for i, name := range f.Nodes {
		if i == 0 {
			row.From = s.lane(name)
		} else if lane := s.lane(name); lane != row.From {
			row.To = append(row.To, lane)
		}
	}
	return row
}

// minRun is the number of similar requests from which on only the first and last are shown.
const minRun = 5

// collapseRuns shortens long runs of the same command.
func collapseRuns(rows []sequenceRow) []sequenceRow {
	var out []sequenceRow
	for i := 0; i < len(rows); {
		n := 1
		for i+n < len(rows) && rows[i].Kind == "ask" && rows[i+n].Kind == "ask" &&
			command(rows[i].Code) == command(rows[i+n].Code) {
			n++
		}
		if n < minRun {
			out = append(out, rows[i:i+n]...)
		} else {
			between := sequenceRow{AtMillis: rows[i+1].AtMillis, Kind: "more", From: noLane,
				Words: fmt.Sprintf("%d more %s", n-2, command(rows[i].Code))}
			out = append(out, rows[i], between, rows[i+n-1])
		}
		i += n
	}
	return out
}

// maxRowRunes limits the text of a row.
const maxRowRunes = 140

// unquote removes the quotes from a request where they are not needed.
func unquote(request string) string {
	if plain, err := strconv.Unquote(request); err == nil && text.OneLine(plain, 0) == plain {
		return plain
	}
	return request
}

// singleLine puts a text on one line, and shortens node ids.
func singleLine(words string) string {
	return text.OneLine(nodeID.ReplaceAllStringFunc(words, func(id string) string {
		return id[:result.ShortIDLen] +
			"…"
	}),
		maxRowRunes)
}

var nodeID = regexp.MustCompile(`\b[0-9a-f]{40}\b`)

// command is the command of a request without its arguments: "GET", "CLUSTER MEET".
func command(request string) string {
	words := strings.Fields(request)
	if len(words) > 1 && strings.EqualFold(words[0], "cluster") {
		return words[0] + " " + words[1]
	}
	if len(words) == 0 {
		return ""
	}
	return words[0]
}

// abridge drops rows until the diagram is short enough: those between the beginning and the end, which is usually the
// point of the scenario. It keeps faults and the failure.
func (s *sequence) abridge(rows []sequenceRow, most int) []sequenceRow {
	if len(rows) <= most {
		return rows
	}
	head := most / 4
	tail := len(rows) - (most - head)
	var out []sequenceRow
	skipped := 0
	for i, row := range rows {
		if i >= head && i < tail && row.Kind != "fault" && row.Kind != "failed" {
			skipped++
			continue
		}
		if skipped > 0 {
			out = append(out,
				sequenceRow{AtMillis: rows[i-1].AtMillis, Kind: "more", From: noLane,
					Words: fmt.Sprintf("%d more", skipped)})
			s.LeftOut, skipped = s.LeftOut+skipped, 0
		}
		out = append(out, row)
	}
	return out
}

// downPeriods finds the periods in which nodes were down.
func downPeriods(rows []sequenceRow, lanes int) []laneSpan {
	var spans []laneSpan
	since := make([]int, lanes)
	for i := range since {
		since[i] = -1
	}
	for i, row := range rows {
		if row.Kind != "fault" {
			continue
		}
		for _, lane := range append([]int{row.From}, row.To...) {
			switch {
			case lane < 0:
			case since[lane] < 0 && (row.Fault == "kill" || row.Fault == "stop" || row.Fault == "pause"):
				since[lane] = i
			case since[lane] >= 0 && (row.Fault == "restart" || row.Fault == "resume"):
				spans = append(spans, laneSpan{lane, since[lane], i})
				since[lane] = -1
			}
		}
	}
	for lane, from := range since {
		if from >= 0 {
			spans = append(spans, laneSpan{lane, from, len(rows) - 1})
		}
	}
	return spans
}
