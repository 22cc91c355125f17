package vector

import (
	"bytes"
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/filter"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// vectorSearchCommands find elements by similarity, by name, or at random.
var vectorSearchCommands = []engine.Command{
	{
		Name: "vsim", Arity: -4, Flags: engine.ReadOnly | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(log N) in the size of the set",
		Summary: "Returns the elements most similar to a vector or to another element", Run: vsim,
	},
	{
		Name: "vlinks", Arity: -3, Flags: engine.ReadOnly | engine.Fast | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(1)",
		Summary: "Returns the neighbours of an element in each layer of the HNSW graph", Run: vlinks,
	},
	{
		Name: "vrandmember", Arity: -2, Flags: engine.ReadOnly | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(N) in the number of elements requested",
		Summary: "Returns random elements of a vector set", Run: vrandmember,
	},
	{
		Name: "vrange", Arity: -4, Flags: engine.ReadOnly | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.4.0", Complexity: "O(log N + M) with M elements returned",
		Summary: "Returns the elements of a vector set in a lexicographical range", Run: vrange,
	},
}

// vsimOptions are the options of VSIM after the vector.
type vsimOptions struct {
	count, effort, budget int64
	farthest              float64
	filter                *filter.Filter
	withScores            bool
	withAttributes        bool
	exact                 bool
}

func (o *vsimOptions) parse(c *engine.Call, i int) bool {
	*o = vsimOptions{count: 10, effort: 100, farthest: 2}
	for ; i < len(c.Args); i++ {
		ok := true
		switch word, more := c.Args[i], i+1 < len(c.Args); {
		case engine.Is(word, "WITHSCORES"):
			o.withScores = true
		case engine.Is(word, "WITHATTRIBS"):
			o.withAttributes = true
		case engine.Is(word, "TRUTH"):
			o.exact = true
		case engine.Is(word, "NOTHREAD"): // there are no threads
		case engine.Is(word, "COUNT") && more:
			i++
			o.count, ok = c.RangeArg(i, 1, math.MaxInt64, "ERR invalid COUNT")
		case engine.Is(word, "EPSILON") && more:
			i++
			if o.farthest, ok = c.ScoreArg(i, "ERR invalid EPSILON"); ok && o.farthest <= 0 {
				c.Error("ERR invalid EPSILON")
				ok = false
			}
		case engine.Is(word, "EF") && more:
			i++
			o.effort, ok = c.RangeArg(i, 1, effortMax, "ERR invalid EF")
		case engine.Is(word, "FILTER-EF") && more:
			i++
			o.budget, ok = c.RangeArg(i, 1, math.MaxInt64, "ERR invalid FILTER-EF")
		case engine.Is(word, "FILTER") && more:
			i++
			ok = o.parseFilter(c, engine.CString(c.Args[i], len(c.Args[i])))
		default:
			c.Error("ERR syntax error in VSIM command")
			ok = false
		}
		if !ok {
			return false
		}
	}
	if o.budget == 0 {
		o.budget = 100 * min(o.count, math.MaxInt32)
	}
	return true
}

func (o *vsimOptions) parseFilter(c *engine.Call, expression []byte) (ok bool) {
	var at int
	if o.filter, at, ok = filter.Compile(string(expression)); !ok {
		if at >= len(expression) {
			at = 0
		}
		c.Error(fmt.Sprintf("ERR syntax error in FILTER expression near: %s", expression[at:]))
	}
	return ok
}

// vsimVector parses the vector or element to search for, or replies with an error.
func vsimVector(c *engine.Call, s *keyspace.VectorSet) (v vectorArg, ok bool) {
	if engine.Is(c.Args[2], "ELE") {
		if !s.Has(c.Args[3]) {
			c.Error("ERR element not found in set")
			return v, false
		}
		return vectorArg{numbers: s.Get(c.Args[3]).Numbers(s.Dim), words: 2}, true
	}
	if v, ok = parseVector(c, 2, false); !ok {
		c.Error("ERR invalid vector specification")
		return v, false
	}
	switch got := len(v.numbers); {
	case got == s.Dim:
	case s.InputDim == 0:
		c.Error(errVectorDim(got, s.Dim))
		return v, false
	case got != s.InputDim:
		c.Error(errProjectionDim(got, s.InputDim))
		return v, false
	default:
		v.numbers = s.Project(v.numbers)
	}
	return v, true
}

func vsim(c *engine.Call) {
	s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1])
	if !ok {
		return
	}
	if s == nil {
		c.Reply.Array(0)
		return
	}
	v, ok := vsimVector(c, s)
	if !ok {
		return
	}
	var o vsimOptions
	if !o.parse(c, 2+v.words) {
		return
	}
	search := keyspace.VectorSearch{Numbers: v.numbers, Count: int(min(max(o.count, o.effort), int64(s.Len()))),
		Budget: int(o.budget), Exact: o.exact}
	if o.filter != nil {
		search.Accepts = o.filter.Accepts
	}
	found := s.Near(search)
	found = found[:min(int64(len(found)), o.count)]
	for i, near := range found {
		if near.Distance/2 > float32(o.farthest) {
			found = found[:i]
			break
		}
	}
	replyNear(c, found, &o)
}

// replyNear replies with elements and the requested details: a map in RESP3, a flat array in RESP2.
func replyNear(c *engine.Call, found []keyspace.Near, o *vsimOptions) {
	details, resp3 := engine.CountTrue(o.withScores, o.withAttributes), c.Reply.Proto == 3
	if resp3 && details > 0 {
		c.Reply.Map(len(found))
	} else {
		c.Reply.Array(len(found) * (1 + details))
	}
	for _, near := range found {
		c.Reply.BulkString(near.Name)
		if resp3 && details == 2 {
			c.Reply.Array(2)
		}
		if o.withScores {
			datatype.ShortDouble(c, 1-float64(near.Distance)/2)
		}
		if o.withAttributes {
			datatype.ValueOrNull(c, near.Attribute)
		}
	}
}

func vlinks(c *engine.Call) {
	if !hasAtMost(c, 4) {
		return
	}
	withScores := len(c.Args) == 4
	if withScores && !engine.Is(c.Args[3], "WITHSCORES") {
		hasAtMost(c, 3)
		return
	}
	s := vectorSetWith(c, c.Args[2])
	if s == nil {
		return
	}
	layers := s.LinksOf(c.Args[2])
	c.Reply.Array(len(layers))
	for _, links := range layers {
		if withScores {
			c.Reply.Map(len(links))
		} else {
			c.Reply.Array(len(links))
		}
		for _, near := range links {
			c.Reply.BulkString(near.Name)
			if withScores {
				datatype.ShortDouble(c, float64(float32(1-float64(near.Distance)/2)))
			}
		}
	}
}

func vrandmember(c *engine.Call) {
	if !hasAtMost(c, 3) {
		return
	}
	n := int64(1)
	if len(c.Args) == 3 {
		var ok bool
		if n, ok = c.IntArgOr(2, "ERR COUNT value is not an integer"); !ok {
			return
		}
		if n == 0 {
			c.Reply.Array(0)
			return
		}
	}
	s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1])
	switch {
	case !ok:
		return
	case s == nil && len(c.Args) == 3:
		c.Reply.Array(0)
		return
	case s == nil:
		c.Reply.Null()
		return
	}
	names := s.Names()
	count, places, ok := datatype.ChoosePlaces(c, n, len(names))
	if !ok {
		return
	}
	if len(c.Args) == 3 {
		c.Reply.Array(count)
	}
	for place := range places {
		c.Reply.BulkString(names[place])
	}
}

// nameBound is a bound of VRANGE.
type nameBound struct {
	name      []byte
	inclusive bool
	open      byte // - or +: unbounded
}

func parseNameBound(word []byte) (b nameBound, ok bool) {
	switch {
	case string(word) == "-", string(word) == "+":
		return nameBound{open: word[0]}, true
	case len(word) < 2 || word[0] != '[' && word[0] != '(':
		return b, false
	}
	return nameBound{name: word[1:], inclusive: word[0] == '['}, true
}

func vrange(c *engine.Call) {
	if !hasAtMost(c, 5) {
		return
	}
	n := int64(-1)
	if len(c.Args) == 5 {
		var ok bool
		if n, ok = c.IntArgOr(4, "ERR invalid COUNT value"); !ok {
			return
		}
	}
	from, ok := parseNameBound(c.Args[2])
	if !ok {
		c.Error("ERR invalid start range format")
		return
	}
	to, ok := parseNameBound(c.Args[3])
	switch {
	case !ok:
		c.Error("ERR invalid end range format")
		return
	case from.open == '+' || to.open == '-':
		c.Error("ERR '-' can only be used as first argument, '+' only as second")
		return
	}
	s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1])
	if !ok {
		return
	}
	var found []string
	if s != nil {
		names := s.Names()
		found = names[from.place(names, !from.inclusive):]
		if to.open == 0 {
			found = found[:to.place(found, to.inclusive)]
		}
	}
	if n >= 0 {
		found = found[:min(n, int64(len(found)))]
	}
	engine.WriteStrings(c.Reply, found)
}

// place returns the index of the first name at or after the bound; after excludes the bound itself.
func (b *nameBound) place(names []string, after bool) int {
	low, high := 0, len(names)
	for low < high && b.open == 0 {
		middle := (low + high) / 2
		if order := bytes.Compare([]byte(names[middle]), b.name); order < 0 || order == 0 && after {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}
