package script

import (
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// jsonSettings are the settings of cjson. As in Redis, they persist between scripts.
type jsonSettings struct {
	convertSparse bool // encode sparse arrays as objects instead of failing
	sparseRatio   int  // an array with more than this many positions per element is sparse
	sparseSafe    int  // if it has more than this many positions
	encodeDepth   int
	decodeDepth   int
	encodeInvalid int // how to encode NaN and infinity, one of invalidOptions
	decodeInvalid bool
	digits        int
	keepBuffer    bool
}

var invalidOptions = []string{"off", "on", "null"}

// jsonNull is cjson.null, because a table cannot contain nil.
var jsonNull = &lua.Userdata{Name: "(nil)"}

// newJSON returns the table cjson.
func newJSON(m *lua.Machine) *lua.Table {
	s := &jsonSettings{sparseRatio: 2, sparseSafe: 10, encodeDepth: 1000, decodeDepth: 1000, decodeInvalid: true,
		digits: 14, keepBuffer: true}
	t := m.Library(lua.Functions{
		"new": func(c lua.Call) int { return c.Return(newJSON(c.Machine()).Value()) },
		"encode": func(c lua.Call) int {
			if c.Len() != 1 {
				c.BadArgument(1, "expected 1 argument")
			}
			e := jsonEncoder{c: c, jsonSettings: s}
			e.value(c.Arg(1), 0)
			return c.Return(c.NewText(e.text))
		},
		"decode": func(c lua.Call) int {
			if c.Len() != 1 {
				c.BadArgument(1, "expected 1 argument")
			}
			return c.Return(decodeJSON(c, s))
		},
		"encode_sparse_array": func(c lua.Call) int {
			atMost(c, 3)
			convert := boolOption(c, 1, &s.convertSparse)
			ratio := intOption(c, 2, &s.sparseRatio, 0, math.MaxInt32)
			return c.ReturnAll([]lua.Value{convert, ratio, intOption(c, 3, &s.sparseSafe, 0, math.MaxInt32)})
		},
		"encode_max_depth":        intSetting(&s.encodeDepth, 1, math.MaxInt32),
		"decode_max_depth":        intSetting(&s.decodeDepth, 1, math.MaxInt32),
		"encode_number_precision": intSetting(&s.digits, 1, 14),
		"encode_keep_buffer":      boolSetting(&s.keepBuffer),
		"decode_invalid_numbers":  boolSetting(&s.decodeInvalid),
		"encode_invalid_numbers": func(c lua.Call) int {
			atMost(c, 1)
			if v := c.Arg(1); v.Kind() == lua.KindBool {
				s.encodeInvalid = 0
				if v.Truth() {
					s.encodeInvalid = 1
				}
			} else if !v.IsNil() {
				s.encodeInvalid = option(c, 1, invalidOptions)
			}
			if s.encodeInvalid < 2 {
				return c.Return(lua.Bool(s.encodeInvalid == 1))
			}
			return c.Return(lua.String(invalidOptions[s.encodeInvalid]))
		},
	})
	t.SetField("null", jsonNull.Value())
	t.SetField("_NAME", lua.String("cjson"))
	t.SetField("_VERSION", lua.String("2.1.0"))
	return t
}

func atMost(c lua.Call, n int) {
	if c.Len() > n {
		c.BadArgument(n+1, "found too many arguments")
	}
}

func intSetting(setting *int, low, high int) lua.Native {
	return func(c lua.Call) int {
		atMost(c, 1)
		return c.Return(intOption(c, 1, setting, low, high))
	}
}

func boolSetting(setting *bool) lua.Native {
	return func(c lua.Call) int {
		atMost(c, 1)
		return c.Return(boolOption(c, 1, setting))
	}
}

// intOption changes a setting if there is an argument, and returns it.
func intOption(c lua.Call, i int, setting *int, low, high int) lua.Value {
	if !c.Arg(i).IsNil() {
		n := c.Int(i)
		if n < low || n > high {
			c.BadArgument(1, fmt.Sprintf("expected integer between %d and %d", low, high))
		}
		*setting = n
	}
	return lua.Int(*setting)
}

func boolOption(c lua.Call, i int, setting *bool) lua.Value {
	if v := c.Arg(i); v.Kind() == lua.KindBool {
		*setting = v.Truth()
	} else if !v.IsNil() {
		*setting = option(c, i, []string{"off", "on"}) == 1
	}
	return lua.Bool(*setting)
}

// option returns the index of an argument among several words.
func option(c lua.Call, i int, words []string) int {
	text := lua.BeforeNUL(c.Text(i))
	for n, word := range words {
		if word == text {
			return n
		}
	}
	return c.BadArgument(i, "invalid option '"+text+"'")
}

type jsonEncoder struct {
	*jsonSettings
	c    lua.Call
	text []byte
	room int
}

func (e *jsonEncoder) refuse(v lua.Value, why string) {
	e.c.Fail("Cannot serialise %s: %s", v.Kind(), why)
}

func (e *jsonEncoder) value(v lua.Value, depth int) {
	switch v.Kind() {
	case lua.KindNil:
		e.text = append(e.text, "null"...)
	case lua.KindBool:
		e.text = append(e.text, v.String()...)
	case lua.KindNumber:
		e.number(v)
	case lua.KindString:
		text, _ := v.Str()
		e.string(text)
	case lua.KindTable:
		if depth++; depth > e.encodeDepth {
			e.c.Fail("Cannot serialise, excessive nesting (%d)", depth)
		}
		e.table(v, depth)
	default:
		if v != jsonNull.Value() {
			e.refuse(v, "type not supported")
		}
		e.text = append(e.text, "null"...)
	}
}

func (e *jsonEncoder) number(v lua.Value) {
	f, _ := v.Num()
	if f != f || math.IsInf(f, 0) {
		switch {
		case e.encodeInvalid == 0:
			e.refuse(v, "must not be NaN or Inf")
		case e.encodeInvalid == 2:
			e.text = append(e.text, "null"...)
			return
		case f != f:
			e.text = append(e.text, "nan"...)
			return
		}
	}
	e.text = lua.AppendNumber(e.text, f, e.digits)
}

// arrayLength returns the length of the array for a table, or 0 if it becomes an object.
func (e *jsonEncoder) arrayLength(v lua.Value) int {
	length, elements := 0.0, 0
	isArray := true
	v.Table().Each(func(key, _ lua.Value) bool {
		f, ok := key.Num()
		isArray = ok && f >= 1 && f == math.Floor(f)
		if f > math.MaxInt32 { // overflows in cjson: tables with timestamps as keys become objects
			length = math.MinInt32
		} else {
			length = max(length, f)
		}
		elements++
		return isArray
	})
	if !isArray {
		return 0
	}
	if e.sparseRatio > 0 && length > float64(elements*e.sparseRatio) && length > float64(e.sparseSafe) {
		if !e.convertSparse {
			e.refuse(v, "excessively sparse array")
		}
		return 0
	}
	return int(length)
}

func (e *jsonEncoder) table(v lua.Value, depth int) {
	t := v.Table()
	e.c.Spend(1)
	if length := e.arrayLength(v); length > 0 {
		separator := byte('[')
		for i := range length {
			e.text = append(e.text, separator)
			e.value(t.Index(i+1), depth)
			separator = ','
			e.c.Spend(1)
			e.c.ChargeGrowth(e.text, &e.room)
		}
		e.text = append(e.text, ']')
		return
	}
	e.text = append(e.text, '{')
	first := true
	t.Each(func(key, v lua.Value) bool {
		if !first {
			e.text = append(e.text, ',')
		}
		first = false
		switch key.Kind() {
		case lua.KindString:
			text, _ := key.Str()
			e.string(text)
		case lua.KindNumber:
			e.text = append(e.text, '"')
			e.number(key)
			e.text = append(e.text, '"')
		default:
			e.refuse(key, "table key must be a number or string")
		}
		e.text = append(e.text, ':')
		e.value(v, depth)
		e.c.Spend(1)
		e.c.ChargeGrowth(e.text, &e.room)
		return true
	})
	e.text = append(e.text, '}')
}

// jsonEscapes are the characters with a two-character escape sequence.
const jsonEscapes = "\"\"\\\\//\bb\tt\nn\ff\rr"

// jsonEscaped has the escape sequences by byte.
var jsonEscaped = func() (escaped [256]string) {
	for b := range 0x20 {
		escaped[b] = fmt.Sprintf("\\u%04x", b)
	}
	escaped[0x7f] = "\\u007f"
	for i := 0; i < len(jsonEscapes); i += 2 {
		escaped[jsonEscapes[i]] = "\\" + jsonEscapes[i+1:i+2]
	}
	return escaped
}()

func (e *jsonEncoder) string(s string) {
	e.text = append(e.text, '"')
	done := 0
	for i := range len(s) {
		if escaped := jsonEscaped[s[i]]; escaped != "" {
			e.text = append(append(e.text, s[done:i]...), escaped...)
			done = i + 1
		}
	}
	e.text = append(append(e.text, s[done:]...), '"')
}
