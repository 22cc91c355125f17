package expect

import (
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func integer(text string) wire.Value { return wire.Value{Kind: wire.Integer, Text: text} }

func TestExpectations(t *testing.T) {
	simple := wire.Value{Kind: wire.Simple, Text: "OK"}
	moved := wire.Value{Kind: wire.Error, Text: "MOVED 866 127.0.0.1:7001"}
	nullBulk, nullArray, null3 := wire.Value{Kind: wire.Bulk, Null: true}, wire.Value{Kind: wire.Array, Null: true},
		wire.Value{Kind: wire.Null, Null: true}
	pair := wire.Value{Kind: wire.Array, Items: []wire.Value{bulkValue("1"), nullBulk}}
	fields := []wire.Value{bulkValue("1"), integer("2")}
	for _, c := range []struct {
		text string
		yes  []wire.Value
		no   []wire.Value
	}{
		{`simple "OK"`, []wire.Value{simple}, []wire.Value{bulkValue("OK"), {Kind: wire.Simple, Text: "ok"}, nullBulk}},
		{`bulk ""`, []wire.Value{bulkValue("")}, []wire.Value{nullBulk, {Kind: wire.Simple}}},
		{`bulk "a \"b\" \r\n"`, []wire.Value{bulkValue("a \"b\" \r\n")}, nil},
		{`error "MOVED 866 127.0.0.1:7001"`, []wire.Value{moved},
			[]wire.Value{{Kind: wire.Error, Text: "MOVED 866 127.0.0.1"}, bulkValue(moved.Text)}},
		{`an error that begins with "MOVED 866"`, []wire.Value{moved},
			[]wire.Value{{Kind: wire.Error, Text: "ASK 866 x"}, bulkValue(moved.Text)}},
		{`an error that begins with "ASK" or "MOVED 8"`, []wire.Value{moved, {Kind: wire.Error, Text: "ASK 1 x"}},
			[]wire.Value{{Kind: wire.Error, Text: "MOVED 9"}, bulkValue("ASK")}},
		{`an array that begins with bulk "1"`, []wire.Value{pair},
			[]wire.Value{{Kind: wire.Array}, bulkValue("1"), nullArray}},
		{`bulk "OK" or "b"`, []wire.Value{bulkValue("OK"), bulkValue("b")}, []wire.Value{simple, bulkValue("c")}},
		{`array [bulk "1", ...]`, []wire.Value{pair, {Kind: wire.Array, Items: fields[:1]}},
			[]wire.Value{{Kind: wire.Array}, {Kind: wire.Array, Items: fields[1:]}, nullArray}},
		{`integer -3`, []wire.Value{integer("-3")}, []wire.Value{integer("3"), bulkValue("-3")}},
		{`integer from 2 to 4`, []wire.Value{integer("2"), integer("4")},
			[]wire.Value{integer("1"), integer("5"), bulkValue("3")}},
		{`null`, []wire.Value{nullBulk, null3}, []wire.Value{nullArray, bulkValue("")}},
		{`null array`, []wire.Value{nullArray, null3}, []wire.Value{nullBulk, {Kind: wire.Array}}},
		{`array of 2`, []wire.Value{pair}, []wire.Value{{Kind: wire.Array}, nullArray}},
		{`array of 0`, []wire.Value{{Kind: wire.Array}}, []wire.Value{nullArray, pair}},
		{`array []`, []wire.Value{{Kind: wire.Array}}, []wire.Value{nullArray, pair}},
		{`array [bulk "1", null]`, []wire.Value{pair},
			[]wire.Value{{Kind: wire.Array, Items: []wire.Value{nullBulk, bulkValue("1")}},
				{Kind: wire.Array, Items: []wire.Value{bulkValue("1")}}}},
		{`push [bulk "1", null]`, []wire.Value{{Kind: wire.Push, Items: pair.Items}},
			[]wire.Value{pair, {Kind: wire.Push}}},
		{`a map where "1" is integer 2`,
			[]wire.Value{{Kind: wire.Map, Items: fields}, {Kind: wire.Array, Items: fields}},
			[]wire.Value{pair, {Kind: wire.Map}}},
		{`a RESP3 map where "1" is integer 2`, []wire.Value{{Kind: wire.Map, Items: fields}},
			[]wire.Value{{Kind: wire.Array, Items: fields}, {Kind: wire.Map}}},
		{`array [anything, null]`, []wire.Value{pair, {Kind: wire.Array, Items: []wire.Value{nullBulk, nullBulk}}},
			[]wire.Value{{Kind: wire.Array, Items: []wire.Value{bulkValue("1")}}, bulkValue("1")}},
		{`array [array [integer 1], integer 2]`,
			[]wire.Value{{Kind: wire.Array, Items: []wire.Value{{Kind: wire.Array, Items: []wire.Value{integer("1")}},
				integer("2")}}}, nil},
	} {
		e, err := Parse(c.text)
		if err != nil {
			t.Errorf("%s: %v", c.text, err)
			continue
		}
		for _, v := range c.yes {
			if !e.Matches(v) {
				t.Errorf("%s does not match %s", c.text, v)
			}
		}
		for _, v := range append(c.no, wire.Value{}) {
			if e.Matches(v) {
				t.Errorf("%s matches %s", c.text, v)
			}
		}
	}
}

func TestInvalidExpectations(t *testing.T) {
	for _, text := range []string{"", "OK", `simple OK`, `bulk "x`, `array [bulk "1"`, `array [bulk "1" bulk "2"]`,
		`integer x`, `simple "OK" or so`, `nullable`, `double x`, `boolean yes`, `boolean 1`, `bignumber 1.5`, `set 1`,
		`map {bulk "a"}`, `map {bulk "a", bulk "b"}`, `map {bulk "a": bulk "b"`, `verbatim "x"`} {
		if e, err := Parse(text); err == nil {
			t.Errorf("%q was read as %+v", text, e)
		} else if verdict.Of(err) != "harness-error" {
			t.Errorf("%q: %v is not a harness error", text, err)
		}
	}
}

// What a report shows of a reply can be copied into a feature.
func TestPrintedRepliesAreExpectations(t *testing.T) {
	one, two := wire.Value{Kind: wire.Double, Text: "1.5"}, wire.Value{Kind: wire.Boolean, Text: "t"}
	for _, v := range []wire.Value{one, two, {Kind: wire.Boolean, Text: "f"}, {Kind: wire.Double, Text: "-inf"},
		{Kind: wire.BigNumber, Text: "-3492890328409238509324850943850943825024385"},
		{Kind: wire.Verbatim, Format: "txt", Text: "a b"}, {Kind: wire.BulkError, Text: "ERR a\r\nb"},
		{Kind: wire.Null, Null: true}, {Kind: wire.Bulk, Null: true}, {Kind: wire.Array, Null: true},
		{Kind: wire.Map}, {Kind: wire.Map, Items: []wire.Value{bulkValue("a"), one, integer("1"), {Kind: wire.Map}}},
		{Kind: wire.Set, Items: []wire.Value{one, two}},
		{Kind: wire.Array, Items: []wire.Value{{Kind: wire.Map, Items: []wire.Value{two, one}}, two}}} {
		e, err := Parse(v.String())
		if err != nil || !e.Matches(v) {
			t.Errorf("%s does not match itself: %v", v, err)
		}
	}
}

func TestOrderOfMapsAndSets(t *testing.T) {
	a, b := bulkValue("a"), bulkValue("b")
	for _, c := range []struct {
		text string
		got  wire.Value
		want bool
	}{
		{`set [bulk "a", bulk "b"]`, wire.Value{Kind: wire.Set, Items: []wire.Value{b, a}}, true},
		{`set [bulk "a", bulk "b"]`, wire.Value{Kind: wire.Set, Items: []wire.Value{a, a}}, false},
		{`map {bulk "a": integer 1, bulk "b": integer 2}`,
			wire.Value{Kind: wire.Map, Items: []wire.Value{b, integer("2"), a, integer("1")}}, true},
		{`map {bulk "a": integer 1, bulk "b": integer 2}`,
			wire.Value{Kind: wire.Map, Items: []wire.Value{b, integer("1"), a, integer("2")}}, false},
		{`double 1e20`, wire.Value{Kind: wire.Double, Text: "100000000000000000000"}, true},
		{`double 1`, bulkValue("1"), false},
	} {
		if e, err := Parse(c.text); err != nil || e.Matches(c.got) != c.want {
			t.Errorf("%s matches %s: %v, %v", c.text, c.got, !c.want, err)
		}
	}
}

func TestMatchesPattern(t *testing.T) {
	for _, c := range []struct {
		want, got string
		holds     bool
	}{
		{"ok", "ok", true}, {"ok", "okay", false}, {"", "", true}, {"", "x", false},
		{"calls=1,...", "calls=1,usec=5", true}, {"calls=1,...", "calls=2,usec=5", false},
		{"calls=1,...,rejected_calls=2,failed_calls=0...", "calls=1,usec=5,rejected_calls=2,failed_calls=0", true},
		{"calls=1,...,rejected_calls=2,failed_calls=0...", "calls=1,usec=5,rejected_calls=3,failed_calls=0", false},
		{"...end", "the end", true}, {"...end", "the end.", false},
		{"from 1 to 9", "9", true}, {"from 1 to 9", "0", false}, {"from 1 to 9", "10", false},
		{"from 1 to 9", "", false},
	} {
		if MatchesPattern(c.want, c.got) != c.holds {
			t.Errorf("%q fits %q: %v", c.got, c.want, !c.holds)
		}
	}
}

// FuzzExpectation checks that no text panics, that every parsed expectation can be compared with every kind of reply,
// and that a reply matches itself.
func FuzzExpectation(f *testing.F) {
	for _, text := range []string{`simple "OK"`, `integer from -1 to 9`, `array of 2`,
		`an array that begins with bulk "a"`, `an error that begins with "ERR" or "WRONG"`,
		`array [integer 1, null, anything, array []]`} {
		f.Add(text)
	}
	replies := []wire.Value{{}, {Kind: wire.Array, Items: make([]wire.Value, 1)}, {Kind: wire.Bulk, Null: true},
		{Kind: wire.Integer, Text: "7"}, {Kind: wire.Error, Text: "ERR"}}
	f.Fuzz(func(t *testing.T, text string) {
		e, err := Parse(text)
		if err == nil {
			for _, reply := range replies {
				e.Matches(reply)
			}
		}
		if v, rest, err := parseValue(text); err == nil && rest == "" && !sameReply(v, v) {
			t.Errorf("%q: %s does not equal itself", text, v)
		}
	})
}

func bulkValue(text string) wire.Value { return wire.Value{Kind: wire.Bulk, Text: text} }
