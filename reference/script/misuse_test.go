package script

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

var misuses = flag.Int("misuses", 150, "how many calls of each function TestMisuse draws")

// anyValues are values of all types, among them the extreme and the malicious ones.
var anyValues = []string{
	"nil", "true", "false", "0", "1", "-1", "2", "0.5", "255", "2^31", "-2^31", "2^53", "2^63", "-2^63", "1/0", "0/0",
	`""`, `"a"`, `"1"`, `"%"`, `"%s%d"`, `"%1"`, `"(.)()"`, `"[a"`, `"%b"`, `"%f["`, `"%99.99f"`, `">I8c0s"`, `"!9i0"`,
	`"\0\255"`, `"[1,{"`, `"\220\255\255"`, `"return ..."`, `"#"`, `"*t"`, "('x'):rep(300)",
	"{}", "{1, 2, 3}", `{"b", 1, {}}`, "{err = 1}", "{[1e9] = 1}", "loop", "hostile", "_G", "cjson.null",
	"tostring", "pcall", "xpcall", "error", "unpack", "coroutine.yield", "function(...) return ... end",
	"function() error({}) end", "coroutine.create(function(...) return coroutine.yield(...) end)", "unpack({})",
}

// misusePrelude makes a table that contains itself, and one whose metamethods fail or cannot be called.
const misusePrelude = `local loop = {} loop[1], loop[2], loop[3], loop.map = loop, loop, loop, loop
local hostile = setmetatable({1}, {__index = error, __call = 1, __tostring = {}, __lt = pcall, __concat = xpcall})
local before, after = 'before', 'after'
`

// misuseForms are the places from which a function is called.
var misuseForms = []string{
	"return %s(%s)",
	"local got = {pcall(%s, %s)}",
	"local got = {xpcall(function() return %s(%s) end, function(e) return e end)}",
	"local got = {coroutine.resume(coroutine.create(function() return {%s(%s)} end))}",
}

// libraryFunctions returns the names of all functions that a script can reach.
func libraryFunctions(t *lua.Table, prefix string) (names []string) {
	t.Each(func(key, v lua.Value) bool {
		if name := prefix + key.String(); v.Function() != nil {
			names = append(names, name)
		} else if v.Table() != nil && prefix == "" && name != "_G" {
			names = append(names, libraryFunctions(v.Table(), name+".")...)
		}
		return true
	})
	slices.Sort(names)
	return names
}

// TestMisuse calls every function of the libraries with wrong types and numbers of arguments. The interpreter must not
// panic, and must leave the variables of the caller alone.
func TestMisuse(t *testing.T) {
	in := Interpreter{Deprecated: true, Clock: func() float64 { return 0 }}
	in.openForScripts()
	names := libraryFunctions(in.machine.Globals, "")
	if len(names) < 100 {
		t.Fatalf("only these functions were found: %v", names)
	}
	r := rand.New(rand.NewPCG(1, 2))
	for _, name := range names {
		for range *misuses {
			args := []string{"unpack({})"}
			for range r.IntN(5) {
				args = slices.Insert(args, 0, anyValues[r.IntN(len(anyValues))])
			}
			form := misuseForms[r.IntN(len(misuseForms))]
			call := fmt.Sprintf(form, name, strings.Join(args, ", "))
			if strings.HasPrefix(form, "local") {
				call += " return before .. after"
			}
			got := in.do(t, misusePrelude+call)
			if strings.Contains(got, "internal error") || strings.Contains(got, "Error compiling") ||
				strings.HasPrefix(form, "local") && !strings.HasSuffix(got, "beforeafter") && !exhausted(got) {
				t.Fatalf("%s\ngives %.200q", call, got)
			}
		}
	}
}

// exhausted reports whether a script has reached a limit, which pcall does not catch.
func exhausted(reply string) bool {
	return strings.Contains(reply, lua.ErrSteps) || strings.Contains(reply, "memory")
}

// panicking is a Host with a mistake.
type panicking struct{ echo }

func (*panicking) Call([][]byte, int, bool) []byte { panic("on purpose") }

// TestPanicIsAnError: pcall does not hide it, the log has its stack, and the next script runs.
func TestPanicIsAnError(t *testing.T) {
	var in Interpreter
	var w resp.Writer
	host := &panicking{}
	s, err := Compile([]byte("return coroutine.wrap(function() return pcall(redis.call, 'ping') end)()"))
	if err != nil {
		t.Fatal(err)
	}
	in.Run(s, host, 1000, nil, nil, &w)
	if got := string(w.Buf); got != "-ERR internal error in the Lua interpreter: on purpose\r\n" {
		t.Errorf("the reply is %q", got)
	}
	if len(host.logged) != 1 || !strings.Contains(host.logged[0], "(*panicking).Call") {
		t.Errorf("the log has %q", host.logged)
	}
	if got := in.do(t, "return 1 + 1"); got != ":2" {
		t.Errorf("the next script gives %q", got)
	}
}
