package vector

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// vectorKey describes the key of vector set commands. As in Redis's module, the flags do not depend on the command.
var vectorKey = engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue)

// vectorSetCommands are the commands for vector sets, a module of Redis 8; search.go has VSIM and others that find
// elements, attribute.go the attributes.
var vectorSetCommands = []engine.Command{
	{
		Name: "vadd", Arity: -5, Flags: engine.Write | engine.DenyOOM | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(log N) in the size of the set",
		Summary: "Adds an element with its vector to a vector set, or replaces its vector", Run: vadd,
	},
	{
		Name: "vrem", Arity: 3, Flags: engine.Write | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(log N) in the size of the set",
		Summary: "Removes an element from a vector set", Run: vrem,
	},
	{
		Name: "vcard", Arity: 2, Flags: engine.ReadOnly | engine.Fast | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(1)", Summary: "Counts the elements of a vector set", Run: vcard,
	},
	{
		Name: "vdim", Arity: 2, Flags: engine.ReadOnly | engine.Fast | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(1)",
		Summary: "Returns the dimension of the vectors in a vector set", Run: vdim,
	},
	{
		Name: "vemb", Arity: -3, Flags: engine.ReadOnly | engine.Fast | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(1)", Summary: "Returns the vector of an element", Run: vemb,
	},
	{
		Name: "vismember", Arity: 3, Flags: engine.ReadOnly | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.2.0", Complexity: "O(1)", Summary: "Returns whether a vector set has an element",
		Run: vismember,
	},
	{
		Name: "vinfo", Arity: 2, Flags: engine.ReadOnly | engine.Fast | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(1)",
		Summary: "Returns the size and the parameters of a vector set", Run: vinfo,
	},
}

// vectorMax is the largest dimension.
const vectorMax = 1 << 16

// hasAtMost checks the largest number of arguments, and replies with an error if there are more.
func hasAtMost(c *engine.Call, words int) bool {
	if len(c.Args) <= words {
		return true
	}
	c.Error(engine.ErrWrongArity(c.Cmd.ShownName()))
	return false
}

// vectorArg is a vector in a request.
type vectorArg struct {
	numbers []float32
	reduced int // REDUCE: the target dimension; 0: none
	words   int // its number of arguments
}

// parseVector parses a vector from the i-th argument on: FP32 and a blob, or VALUES, their number and the numbers.
// REDUCE may come first if mayReduce is set.
func parseVector(c *engine.Call, i int, mayReduce bool) (v vectorArg, ok bool) {
	if mayReduce && len(c.Args) > i+2 && engine.Is(c.Args[i], "REDUCE") {
		n, ok := resp.ParseInt(c.Args[i+1])
		if !ok || n <= 0 {
			return v, false
		}
		v.reduced, v.words = int(min(n, math.MaxInt32)), 2
		i += 2
	}
	if len(c.Args) < i+2 {
		return v, false
	}
	given := c.Args[i+1]
	switch {
	case engine.Is(c.Args[i], "FP32"):
		if len(given)%4 != 0 || len(given) < 4 || len(given)/4 > vectorMax {
			return v, false
		}
		for ; len(given) > 0; given = given[4:] {
			v.numbers = append(v.numbers, math.Float32frombits(binary.LittleEndian.Uint32(given)))
		}
		v.words += 2
	case engine.Is(c.Args[i], "VALUES"):
		n, ok := resp.ParseInt(given)
		if !ok || n < 1 || n > vectorMax || int64(len(c.Args)-i-2) < n {
			return v, false
		}
		for _, word := range c.Args[i+2 : i+2+int(n)] {
			f, ok := engine.ParseScore(word)
			if !ok {
				return v, false
			}
			v.numbers = append(v.numbers, float32(f))
		}
		v.words += 2 + int(n)
	default:
		return v, false
	}
	return v, v.reduced <= len(v.numbers)
}

// vaddOptions are the options of VADD after the element.
type vaddOptions struct {
	quantization keyspace.Quantization
	effort       int64 // EF
	links        int64 // M
	attribute    []byte
}

const (
	effortMax     = 1_000_000
	linksMin      = 4
	linksMax      = 4096
	linksDefault  = 16
	effortDefault = 200
)

func (o *vaddOptions) parse(c *engine.Call, i int) bool {
	*o = vaddOptions{quantization: keyspace.Int8, effort: effortDefault, links: linksDefault}
	for ; i < len(c.Args); i++ {
		ok := true
		switch word, more := c.Args[i], i+1 < len(c.Args); {
		case engine.Is(word, "CAS"): // it makes no difference without threads
		case engine.Is(word, "EF") && more:
			i++
			o.effort, ok = c.RangeArg(i, 1, effortMax, "ERR invalid EF")
		case engine.Is(word, "M") && more:
			i++
			o.links, ok = c.RangeArg(i, linksMin, linksMax, "ERR invalid M")
		case engine.Is(word, "SETATTR") && more:
			i++
			o.attribute = c.Args[i]
		case engine.Is(word, "NOQUANT"):
			o.quantization = keyspace.Float32
		case engine.Is(word, "BIN"):
			o.quantization = keyspace.OneBit
		case engine.Is(word, "Q8"):
			o.quantization = keyspace.Int8
		default:
			c.Error("ERR invalid option after element")
			ok = false
		}
		if !ok {
			return false
		}
	}
	return true
}

func errVectorDim(got, has int) string {
	return fmt.Sprintf("ERR Vector dimension mismatch - got %d but set has %d", got, has)
}

func errProjectionDim(got, want int) string {
	return fmt.Sprintf("ERR Input dimension mismatch for projection - got %d but projection expects %d", got, want)
}

// mismatch returns why a vector cannot be added to a set, or an empty text.
func (o *vaddOptions) mismatch(s *keyspace.VectorSet, v vectorArg) string {
	got := len(v.numbers)
	switch projected := s.InputDim > 0; {
	case s.Quantization != o.quantization:
		return "ERR asked quantization mismatch with existing vector set"
	case s.Links != int(o.links):
		return "ERR asked M value mismatch with existing vector set"
	case !projected && s.Dim != got, projected && s.Dim != v.reduced:
		return errVectorDim(got, s.Dim)
	case !projected && v.reduced > 0:
		return "ERR cannot add projection to existing set without projection"
	case projected && got != s.InputDim:
		return errProjectionDim(got, s.InputDim)
	}
	return ""
}

func vadd(c *engine.Call) {
	v, ok := parseVector(c, 2, true)
	if !ok {
		c.Error("ERR invalid vector specification")
		return
	}
	at := 2 + v.words
	if at == len(c.Args) {
		c.Error(engine.ErrWrongArity(c.Cmd.ShownName()))
		return
	}
	var o vaddOptions
	if !o.parse(c, at+1) {
		return
	}
	key, name := c.Args[1], c.Args[at]
	s, ok := engine.WriteObject[keyspace.VectorSet](c, key)
	if !ok {
		return
	}
	fresh := s == nil
	if fresh {
		form := keyspace.VectorForm{Quantization: o.quantization, Dim: len(v.numbers), Links: int(o.links)}
		if v.reduced > 0 {
			form.InputDim, form.Dim = form.Dim, v.reduced
			form.Projection = keyspace.Projection(form.InputDim, form.Dim)
		}
		s = keyspace.NewVectorSet(form)
		s.ID = c.NextVectorSetID()
	} else if problem := o.mismatch(s, v); problem != "" {
		c.Error(problem)
		return
	}
	if s.InputDim > 0 {
		v.numbers = s.Project(v.numbers)
	}
	added := s.Set(name, v.numbers, int(o.effort), c.Rand)
	switch {
	case o.attribute == nil:
	case added:
		s.SetAttribute(name, o.attribute) // an empty one as well, as in Redis
	default:
		s.SetAttribute(name, orNone(o.attribute))
	}
	c.NameEvent(engine.NoEvent)
	c.StoreOrModified(key, s, fresh)
	c.Changed(1)
	c.Reply.Bool(added)
}

// orNone returns nil for an empty attribute.
func orNone(attribute []byte) []byte {
	if len(attribute) == 0 {
		return nil
	}
	return attribute
}

func vrem(c *engine.Call) {
	s, ok := engine.WriteObject[keyspace.VectorSet](c, c.Args[1])
	if !ok {
		return
	}
	removed := s != nil && s.Delete(c.Args[2])
	if removed {
		vectorsChanged(c, s)
	}
	c.Reply.Bool(removed)
}

// vectorsChanged ends a change in place. As in Redis, it causes no keyspace event, not even if the key is deleted.
func vectorsChanged(c *engine.Call, s *keyspace.VectorSet) {
	c.Changed(1)
	c.NameEvent(engine.NoEvent)
	if s.Len() == 0 {
		c.Delete(c.Args[1])
		return
	}
	c.Modified(c.Args[1], s)
}

func vcard(c *engine.Call) {
	if s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1]); ok && s != nil {
		c.Reply.Int(int64(s.Len()))
	} else if ok {
		c.Reply.Int(0)
	}
}

func vdim(c *engine.Call) {
	if s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1]); ok && s != nil {
		c.Reply.Int(int64(s.Dim))
	} else if ok {
		c.Error("ERR key does not exist")
	}
}

func vismember(c *engine.Call) {
	if s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1]); ok {
		c.Reply.Bool(s != nil && s.Has(c.Args[2]))
	}
}

// vectorSetWith returns the set of the request if it has the element; otherwise it replies and returns nil.
func vectorSetWith(c *engine.Call, name []byte) *keyspace.VectorSet {
	s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1])
	if ok && (s == nil || !s.Has(name)) {
		c.Reply.Null()
		return nil
	}
	return s
}

func vemb(c *engine.Call) {
	for _, word := range c.Args[3:] {
		if !engine.Is(word, "RAW") {
			c.Error("ERR invalid option")
			return
		}
	}
	s := vectorSetWith(c, c.Args[2])
	if s == nil {
		return
	}
	v := s.Get(c.Args[2])
	if len(c.Args) == 3 {
		c.Reply.Array(s.Dim)
		for _, n := range v.Numbers(s.Dim) {
			datatype.ShortDouble(c, float64(n))
		}
		return
	}
	scaled := s.Quantization == keyspace.Int8
	c.Reply.Array(3 + engine.CountTrue(scaled))
	c.Reply.Simple(s.Quantization.String())
	c.Reply.Bulk(v.AppendBytes(nil))
	datatype.ShortDouble(c, float64(v.Length))
	if scaled {
		datatype.ShortDouble(c, float64(v.Scale))
	}
}

func vinfo(c *engine.Call) {
	s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1])
	switch {
	case !ok:
		return
	case s == nil:
		c.Reply.NullArray()
		return
	}
	fields := []struct {
		name  string
		value int
	}{
		{"hnsw-m", s.Links}, {"vector-dim", s.Dim}, {"projection-input-dim", s.InputDim}, {"size", s.Len()},
		{"max-level", s.Top()}, {"attributes-count", s.Attributes()}, {"vset-uid", int(s.ID)},
		{"hnsw-max-node-uid", int(s.LastID)},
	}
	c.Reply.Map(1 + len(fields))
	c.Reply.Simple("quant-type")
	c.Reply.Simple(s.Quantization.String())
	for _, f := range fields {
		c.Reply.Simple(f.name)
		c.Reply.Int(int64(f.value))
	}
}
