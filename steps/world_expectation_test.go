package steps

import (
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func integer(text string) wireValue { return wireValue{Kind: wire.Integer, Text: text} }

func TestExpectations(t *testing.T) {
	simple := wireValue{Kind: wire.Simple, Text: "OK"}
	moved := wireValue{Kind: wire.Error, Text: "MOVED 866 127.0.0.1:7001"}
	nullBulk, nullArray, null3 := wireValue{Kind: wire.Bulk, Null: true}, wireValue{Kind: wire.Array, Null: true},
		wireValue{Kind: wire.Null, Null: true}
	pair := wireValue{Kind: wire.Array, Items: []wireValue{bulk("1"), nullBulk}}
	fields := []wireValue{bulk("1"), integer("2")}
	for _, c := range []struct {
		text string
		yes  []wireValue
		no   []wireValue
	}{
		{`simple "OK"`, []wireValue{simple}, []wireValue{bulk("OK"), {Kind: wire.Simple, Text: "ok"}, nullBulk}},
		{`bulk ""`, []wireValue{bulk("")}, []wireValue{nullBulk, {Kind: wire.Simple}}},
		{`bulk "a \"b\" \r\n"`, []wireValue{bulk("a \"b\" \r\n")}, nil},
		{`error "MOVED 866 127.0.0.1:7001"`, []wireValue{moved},
			[]wireValue{{Kind: wire.Error, Text: "MOVED 866 127.0.0.1"}, bulk(moved.Text)}},
		{`an error that begins with "MOVED 866"`, []wireValue{moved},
			[]wireValue{{Kind: wire.Error, Text: "ASK 866 x"}, bulk(moved.Text)}},
		{`an error that begins with "ASK" or "MOVED 8"`, []wireValue{moved, {Kind: wire.Error, Text: "ASK 1 x"}},
			[]wireValue{{Kind: wire.Error, Text: "MOVED 9"}, bulk("ASK")}},
		{`an array that begins with bulk "1"`, []wireValue{pair},
			[]wireValue{{Kind: wire.Array}, bulk("1"), nullArray}},
		{`integer -3`, []wireValue{integer("-3")}, []wireValue{integer("3"), bulk("-3")}},
		{`integer from 2 to 4`, []wireValue{integer("2"), integer("4")},
			[]wireValue{integer("1"), integer("5"), bulk("3")}},
		{`null`, []wireValue{nullBulk, null3}, []wireValue{nullArray, bulk("")}},
		{`null array`, []wireValue{nullArray, null3}, []wireValue{nullBulk, {Kind: wire.Array}}},
		{`array of 2`, []wireValue{pair}, []wireValue{{Kind: wire.Array}, nullArray}},
		{`array of 0`, []wireValue{{Kind: wire.Array}}, []wireValue{nullArray, pair}},
		{`array []`, []wireValue{{Kind: wire.Array}}, []wireValue{nullArray, pair}},
		{`array [bulk "1", null]`, []wireValue{pair},
			[]wireValue{{Kind: wire.Array, Items: []wireValue{nullBulk, bulk("1")}},
				{Kind: wire.Array, Items: []wireValue{bulk("1")}}}},
		{`push [bulk "1", null]`, []wireValue{{Kind: wire.Push, Items: pair.Items}},
			[]wireValue{pair, {Kind: wire.Push}}},
		{`a map where "1" is integer 2`,
			[]wireValue{{Kind: wire.Map, Items: fields}, {Kind: wire.Array, Items: fields}},
			[]wireValue{pair, {Kind: wire.Map}}},
		{`a RESP3 map where "1" is integer 2`, []wireValue{{Kind: wire.Map, Items: fields}},
			[]wireValue{{Kind: wire.Array, Items: fields}, {Kind: wire.Map}}},
		{`array [anything, null]`, []wireValue{pair, {Kind: wire.Array, Items: []wireValue{nullBulk, nullBulk}}},
			[]wireValue{{Kind: wire.Array, Items: []wireValue{bulk("1")}}, bulk("1")}},
		{`array [array [integer 1], integer 2]`,
			[]wireValue{{Kind: wire.Array, Items: []wireValue{{Kind: wire.Array, Items: []wireValue{integer("1")}},
				integer("2")}}}, nil},
	} {
		e, err := parseExpectation(c.text)
		if err != nil {
			t.Errorf("%s: %v", c.text, err)
			continue
		}
		for _, v := range c.yes {
			if !e.matches(v) {
				t.Errorf("%s does not match %s", c.text, v)
			}
		}
		for _, v := range append(c.no, wireValue{}) {
			if e.matches(v) {
				t.Errorf("%s matches %s", c.text, v)
			}
		}
	}
}

func TestInvalidExpectations(t *testing.T) {
	for _, text := range []string{"", "OK", `simple OK`, `bulk "x`, `array [bulk "1"`, `array [bulk "1" bulk "2"]`,
		`integer x`, `simple "OK" or so`, `nullable`, `double x`, `boolean yes`, `boolean 1`, `bignumber 1.5`, `set 1`,
		`map {bulk "a"}`, `map {bulk "a", bulk "b"}`, `map {bulk "a": bulk "b"`, `verbatim "x"`} {
		if e, err := parseExpectation(text); err == nil {
			t.Errorf("%q was read as %+v", text, e)
		} else if verdictOf(err) != "harness-error" {
			t.Errorf("%q: %v is not a harness error", text, err)
		}
	}
}

// What a report shows of a reply can be copied into a feature.
func TestPrintedRepliesAreExpectations(t *testing.T) {
	one, two := wireValue{Kind: wire.Double, Text: "1.5"}, wireValue{Kind: wire.Boolean, Text: "t"}
	for _, v := range []wireValue{one, two, {Kind: wire.Boolean, Text: "f"}, {Kind: wire.Double, Text: "-inf"},
		{Kind: wire.BigNumber, Text: "-3492890328409238509324850943850943825024385"},
		{Kind: wire.Verbatim, Format: "txt", Text: "a b"}, {Kind: wire.BulkError, Text: "ERR a\r\nb"},
		{Kind: wire.Null, Null: true}, {Kind: wire.Bulk, Null: true}, {Kind: wire.Array, Null: true},
		{Kind: wire.Map}, {Kind: wire.Map, Items: []wireValue{bulk("a"), one, integer("1"), {Kind: wire.Map}}},
		{Kind: wire.Set, Items: []wireValue{one, two}},
		{Kind: wire.Array, Items: []wireValue{{Kind: wire.Map, Items: []wireValue{two, one}}, two}}} {
		e, err := parseExpectation(v.String())
		if err != nil || !e.matches(v) {
			t.Errorf("%s does not match itself: %v", v, err)
		}
	}
}

func TestOrderOfMapsAndSets(t *testing.T) {
	a, b := bulk("a"), bulk("b")
	for _, c := range []struct {
		text string
		got  wireValue
		want bool
	}{
		{`set [bulk "a", bulk "b"]`, wireValue{Kind: wire.Set, Items: []wireValue{b, a}}, true},
		{`set [bulk "a", bulk "b"]`, wireValue{Kind: wire.Set, Items: []wireValue{a, a}}, false},
		{`map {bulk "a": integer 1, bulk "b": integer 2}`,
			wireValue{Kind: wire.Map, Items: []wireValue{b, integer("2"), a, integer("1")}}, true},
		{`map {bulk "a": integer 1, bulk "b": integer 2}`,
			wireValue{Kind: wire.Map, Items: []wireValue{b, integer("1"), a, integer("2")}}, false},
		{`double 1e20`, wireValue{Kind: wire.Double, Text: "100000000000000000000"}, true},
		{`double 1`, bulk("1"), false},
	} {
		if e, err := parseExpectation(c.text); err != nil || e.matches(c.got) != c.want {
			t.Errorf("%s matches %s: %v, %v", c.text, c.got, !c.want, err)
		}
	}
}

func TestWords(t *testing.T) {
	for text, want := range map[string]int{`GET a`: 2, `  SET  a "b c" `: 3, `CLUSTER KEYSLOT ""`: 3, `GET {a}b`: 2} {
		if got, err := splitCommand(text); err != nil || len(got) != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "  ", `SET a "b`} {
		if got, err := splitCommand(text); err == nil {
			t.Errorf("%q was read as %q", text, got)
		}
	}
}

func TestFits(t *testing.T) {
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
		if matchesPattern(c.want, c.got) != c.holds {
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
	replies := []wireValue{{}, {Kind: wire.Array, Items: make([]wireValue, 1)}, {Kind: wire.Bulk, Null: true},
		{Kind: wire.Integer, Text: "7"}, {Kind: wire.Error, Text: "ERR"}}
	f.Fuzz(func(t *testing.T, text string) {
		e, err := parseExpectation(text)
		if err == nil {
			for _, reply := range replies {
				e.matches(reply)
			}
		}
		if v, rest, err := parseValue(text); err == nil && rest == "" && !sameReply(v, v) {
			t.Errorf("%q: %s does not equal itself", text, v)
		}
	})
}
