package script

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// fromReply converts the reply at the start of buf to a Lua value, and returns its length (redisProtocolToLuaType).
func fromReply(m *lua.Machine, buf []byte) (lua.Value, int) {
	line, n := resp.ReplyLine(buf)
	if len(line) == 0 {
		return lua.Nil, len(buf)
	}
	text := line[1:]
	switch line[0] {
	case ':':
		return lua.Int(int(integer(text))), n
	case '+':
		return field(m, "ok", status(text)), n
	case '-':
		return field(m, "err", lua.String(string(text))), n
	case '_':
		return lua.Nil, n
	case '#':
		return lua.Bool(string(text) == "t"), n
	case ',':
		number, _ := strconv.ParseFloat(string(text), 64)
		return field(m, "double", lua.Number(number)), n
	case '(':
		return field(m, "big_number", lua.String(string(text))), n
	}
	length := int(integer(text))
	if length < 0 {
		return lua.Bool(false), n
	}
	switch line[0] {
	case '$':
		return m.NewText(buf[n : n+length]), n + length + len("\r\n")
	case '=':
		format, content, _ := bytes.Cut(buf[n:n+length], []byte(":"))
		verbatim := m.NewTable(0, 2)
		verbatim.SetField("string", m.NewText(content))
		verbatim.SetField("format", lua.String(string(format)))
		return field(m, "verbatim_string", verbatim.Value()), n + length + len("\r\n")
	}
	next := func() (v lua.Value) {
		v, used := fromReply(m, buf[n:])
		n += used
		return v
	}
	switch line[0] {
	case '|': // attributes, which scripts do not see
		for range 2 * length {
			next()
		}
		return next(), n
	case '%':
		table := m.NewTable(0, 0)
		for range length {
			key := next()
			put(table, key, next())
		}
		return field(m, "map", table.Value()), n
	case '~':
		table := m.NewTable(0, 0)
		for range length {
			put(table, next(), lua.Bool(true))
		}
		return field(m, "set", table.Value()), n
	}
	table, list := m.NewList(length)
	for i := range list {
		list[i] = next()
	}
	return table.Value(), n
}

// integer parses an integer reply.
func integer(text []byte) (n int64) {
	digits := text
	if len(text) > 0 && text[0] == '-' {
		digits = text[1:]
	}
	for _, d := range digits {
		n = n*10 + int64(d-'0')
	}
	if len(digits) < len(text) {
		return -n
	}
	return n
}

// status returns the text of a simple string, without an allocation for OK.
func status(text []byte) lua.Value {
	if string(text) == "OK" {
		return lua.String("OK")
	}
	return lua.String(string(text))
}

// put sets a field, unless the key is nil.
func put(t *lua.Table, key, value lua.Value) {
	if !key.IsNil() {
		t.Set(key, value)
	}
}

// field returns a table with one field.
func field(m *lua.Machine, name string, v lua.Value) lua.Value {
	t := m.NewTable(0, 1)
	t.SetField(name, v)
	return t.Value()
}

// replyDepthMax limits nested tables in a reply (LUAI_MAXCSTACK divided by 4 entries per table).
const replyDepthMax = 1999

// replier writes a Lua value as a reply (luaReplyToRedisReply).
type replier struct {
	w     *resp.Writer
	bools bool // after redis.setresp(3), which has replies for booleans
	mark  int  // where the reply begins
	cuts  int  // how often replyDepthMax was reached
}

// writeReply writes the result of a script.
func writeReply(w *resp.Writer, v lua.Value, bools bool) {
	r := replier{w: w, bools: bools, mark: len(w.Buf)}
	r.value(v, 0)
	if r.endless() {
		w.Buf = w.Buf[:r.mark]
		w.Error("ERR the result of the script is too large, or contains itself")
	}
}

// endless reports whether to give up: a small table that is part of itself twice has a reply without end.
func (r *replier) endless() bool { return len(r.w.Buf)-r.mark > 2*memoryMax || r.cuts > 1000 }

func (r *replier) value(v lua.Value, depth int) {
	w := r.w
	if r.endless() {
		return
	}
	switch v.Kind() {
	case lua.KindString:
		text, _ := v.Str()
		w.BulkString(text)
	case lua.KindNumber:
		f, _ := v.Num()
		w.Int(lua.Truncate(f))
	case lua.KindBool:
		switch {
		case r.bools:
			w.Bool(v.Truth())
		case v.Truth():
			w.Int(1)
		default:
			w.Null()
		}
	case lua.KindTable:
		if depth >= replyDepthMax {
			r.cuts++
			w.Error("ERR reached lua stack limit")
			return
		}
		r.table(v.Table(), depth+1)
	default:
		w.Null()
	}
}

// line replaces line breaks in a text.
func line(text string) string {
	if strings.ContainsAny(text, "\r\n") {
		return strings.NewReplacer("\r", " ", "\n", " ").Replace(text)
	}
	return text
}

func (r *replier) table(t *lua.Table, depth int) {
	if t.HasKeys() && r.special(t, depth) {
		return
	}
	n := 0
	for !t.Index(n + 1).IsNil() {
		n++
	}
	r.w.Array(n)
	for i := range n {
		r.value(t.Index(i+1), depth)
	}
}

// special writes a table whose single field names a RESP type, and reports whether it is one.
func (r *replier) special(t *lua.Table, depth int) bool {
	w := r.w
	if text, ok := t.Field("err").Str(); ok {
		w.Error(lua.BeforeNUL(text))
		return true
	}
	if text, ok := t.Field("ok").Str(); ok {
		w.Simple(line(lua.BeforeNUL(text)))
		return true
	}
	if number, ok := t.Field("double").Num(); ok {
		w.Double(number)
		return true
	}
	if digits, ok := t.Field("big_number").Str(); ok {
		bigNumber(w, line(digits))
		return true
	}
	if verbatim := t.Field("verbatim_string").Table(); verbatim != nil {
		format, isFormat := verbatim.Field("format").Str()
		text, isText := verbatim.Field("string").Str()
		if isFormat && isText && len(format) == len("txt") {
			w.Verbatim(format, []byte(text))
			return true
		}
	}
	if pairs := t.Field("map").Table(); pairs != nil {
		w.Map(count(pairs))
		pairs.Each(func(k, v lua.Value) bool {
			r.value(k, depth)
			r.value(v, depth)
			return true
		})
		return true
	}
	if members := t.Field("set").Table(); members != nil {
		w.Set(count(members))
		members.Each(func(k, _ lua.Value) bool {
			r.value(k, depth)
			return true
		})
		return true
	}
	return false
}

// bigNumber writes a big number; in RESP2, a bulk string.
func bigNumber(w *resp.Writer, digits string) {
	if w.Proto != 3 {
		w.BulkString(digits)
		return
	}
	w.Buf = append(append(append(w.Buf, '('), digits...), "\r\n"...)
}

// count returns the number of fields.
func count(t *lua.Table) (n int) {
	t.Each(func(lua.Value, lua.Value) bool {
		n++
		return true
	})
	return n
}
