package lua

import "testing"

// start runs a program with a limit.
func start(t testing.TB, m *Machine, text string, limit Limit) (Value, Result) {
	t.Helper()
	m.OpenLibraries()
	p, err := Compile(text, "test")
	if err != nil {
		t.Fatal(err)
	}
	return m.Run(m.Load(p), limit)
}

// TestPausedRunGoesOn: a run that is paused many times, in loops, calls and pcall, has the same result.
func TestPausedRunGoesOn(t *testing.T) {
	const text = `
		local function fib(n) if n < 2 then return n end return fib(n-1) + fib(n-2) end
		local sum = 0
		for i = 1, 12 do
			local ok, v = pcall(function(...) if i == 5 then error('five') end return fib(...) end, i)
			for _, n in ipairs({1, 2, 3}) do sum = sum + n end
			sum = sum + (ok and v or 1000)
		end
		return sum`
	const limit = 100 << 20
	want, result := start(t, New(), text, Limit{Steps: 1 << 30, Memory: limit})
	if result != Done {
		t.Fatalf("in one go: %v", want)
	}
	m := New()
	got, result := start(t, m, text, Limit{Steps: 7, Rest: 1 << 30, Memory: limit})
	pauses := 0
	for ; result == Paused; pauses++ {
		got, result = m.Continue(7)
	}
	if result != Done || !Equal(got, want) || pauses < 100 {
		t.Errorf("%v after %d pauses, want %v", got, pauses, want)
	}
}

// TestMemoryThatIsFree: only memory in use at the same time counts towards the limit.
func TestMemoryThatIsFree(t *testing.T) {
	limit := Limit{Steps: 1 << 30, Hold: 1 << 30, Memory: 1 << 20}
	if v, result := start(t, New(), "local s for i = 1, 1000 do s = ('x'):rep(10000) .. i end return #s",
		limit); result != Done {
		t.Errorf("strings that are given up: %v", v)
	}
	if v, result := start(t, New(), "local t = {} for i = 1, 1000 do t[i] = ('x'):rep(10000) .. i end",
		limit); result != Failed || v.String() != errMemory {
		t.Errorf("strings that are kept: %v", v)
	}
}

func BenchmarkLoops(b *testing.B) {
	for name, text := range map[string]string{
		"sum":   "local s = 0 for i = 1, 100000 do s = s + i % 7 end",
		"power": "local s = 0 for i = 1, 100000 do s = s + (1 + i / 1000) ^ 1.37 end",
		"log":   "local s = 0 for i = 1, 100000 do s = s + math.log(i) end",
		"calls": "local function f(n) if n < 2 then return n end return f(n-1) + f(n-2) end f(23)",
		"sort":  "local t = {} for i = 1, 5000 do t[i] = i * 7919 % 10007 end table.sort(t, function(a, b) return a < b end)",
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if v, result := start(b, New(), text, Limit{Steps: 1 << 30, Memory: 1 << 30}); result != Done {
					b.Fatal(v)
				}
			}
		})
	}
}
