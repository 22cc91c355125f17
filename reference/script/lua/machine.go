// Package lua implements Lua 5.1 as Redis uses it: a compiler and a virtual machine for short scripts that process
// strings.
//
// A Machine counts the steps and memory of programs, and stops them at its limits. It has no goroutines and no clock,
// so programs are deterministic. Visible behaviour is exactly that of Lua 5.1: the order of pairs, the format of
// numbers, and the text of errors.
package lua

import "unsafe"

// Machine runs programs, one at a time.
type Machine struct {
	Globals     *Table
	TextMethods *Table // methods of strings
	TextMeta    *Table // metatable of strings, which must not change: only getmetatable uses it
	Chance      Chance
	Debugger    Debugger // nil: none

	memory
	steps int // steps until the next call of pause
	rest  int // further steps after those
	hold  int // steps allowed where a run cannot be paused
	held  int // those that were used
	depth int // nested calls of programs by host functions
	main  *thread
	now   *thread // the running thread
}

// Native is a function of the host. It returns its results by one of the Return methods of Call.
type Native func(c Call) int

// Function is a function of a program or of the host.
type Function struct {
	program  *program
	upvalues []*Value
	native   Native
	special  special
	globals  *Table
}

// special marks functions that the machine implements itself.
type special uint8

const (
	ordinary special = iota
	isPcall
	isXpcall
	isNext
	isEach // the iterator of ipairs
	isYield
)

// thread is a coroutine, or the main thread.
type thread struct {
	*Machine
	stack  []Value
	top    int // after the last value, where the code does not determine that
	frames []frame

	inHost   bool // a host function is running in the top frame
	state    threadState
	resumeAt int // position for the values from resume, and their wanted number
	want     int
}

type threadState uint8

const (
	suspended threadState = iota
	running
	normal // it has resumed another one
	dead
)

// frame is an active call.
type frame struct {
	function *Function
	base     int   // first register
	result   int   // position of the function, and of its results
	want     int   // number of wanted results; -1: all
	pc       int32 // next instruction
	variadic int32 // number of values in ...
	lost     int32 // number of callers that tail calls have replaced
	kind     frameKind
}

type frameKind uint8

const (
	programFrame frameKind = iota
	catchFrame             // called by pcall
	handleFrame            // called by xpcall; the handler is at the position of the results
	hostFrame              // called by another host function, to which it returns
	machineFrame           // called by the machine for a metamethod
)

// The limits of the stack, as in Lua 5.1.
const (
	framesMax  = 20000 // nested calls
	depthMax   = 200   // nested calls by host functions
	resultsMax = 8000  // results of a host function
	spare      = 40    // positions that host functions can always use
)

// New creates a machine without globals.
func New() *Machine {
	m := &Machine{Chance: NewChance()}
	m.memory = memory{limit: 1 << 30, next: 1 << 30, machine: m}
	m.Globals = newTable(&m.memory, 0, 0)
	m.main = m.newThread()
	m.now = m.main
	return m
}

func (m *Machine) newThread() *thread {
	t := &thread{Machine: m, stack: make([]Value, 2*spare), frames: make([]frame, 1, 8)}
	t.frames[0].kind = hostFrame
	return t
}

// NewTable creates a table with room for a list and for other keys.
func (m *Machine) NewTable(list, keys int) *Table { return newTable(&m.memory, list, keys) }

// NewText creates a string and counts its memory.
func (m *Machine) NewText(b []byte) Value {
	m.charge(len(b))
	return String(string(b))
}

// Load returns the main function of a program.
func (m *Machine) Load(p *Program) *Function {
	return &Function{program: p.program, globals: m.Globals}
}

// NewFunction returns a host function as a value.
func NewFunction(f Native) *Function { return &Function{native: f} }

// Result is the result of a run.
type Result uint8

// A run is complete, has failed, or can be continued.
const (
	Done Result = iota
	Failed
	Paused
)

// Limit has the limits of a run.
type Limit struct {
	Steps  int // until the first pause
	Rest   int // after that, in total
	Hold   int // part of the rest that may be used without a pause, while a host function waits for one of the program
	Memory int // bytes in use at a time
}

// Run calls a function and returns its first result or its error. If the run is paused, call Continue.
func (m *Machine) Run(f *Function, limit Limit, args ...Value) (Value, Result) {
	t := m.main
	m.steps, m.rest, m.hold, m.held, m.depth, m.now = limit.Steps, limit.Rest, limit.Hold, 0, 0, t
	m.memory.begin(limit.Memory)
	t.frames = t.frames[:1]
	t.state, t.inHost = running, false
	t.stack[0] = f.Value()
	copy(t.stack[1:], args)
	t.top = 1 + len(args)
	return m.conclude(func() bool { return t.enter(0, len(args), -1) || t.execute() })
}

// Continue resumes a paused run for this many steps.
func (m *Machine) Continue(steps int) (Value, Result) {
	steps = min(steps, m.rest)
	m.rest -= steps
	m.steps += steps
	m.held = 0
	return m.conclude(m.main.execute)
}

// conclude runs the main thread until it ends, is paused, or fails.
func (m *Machine) conclude(begin func() bool) (Value, Result) {
	t := m.main
	finished, err := t.protect(0, begin)
	switch {
	case err != nil:
		return err.Value, Failed
	case !finished:
		return Nil, Paused
	case t.top == 0:
		return Nil, Done
	}
	return t.stack[0], Done
}

// Clean releases the values of a run.
func (m *Machine) Clean() {
	t := m.main
	if len(t.stack) > 1<<10 || cap(t.frames) > 1<<8 {
		m.main = m.newThread()
		m.now = m.main
		return
	}
	clear(t.stack)
	clear(t.frames[1:cap(t.frames)])
	t.frames = t.frames[:1]
}

// reserve makes room for n values from a position on.
func (t *thread) reserve(from, n int) {
	if from+n+spare > len(t.stack) {
		t.grow(from, n)
	}
}

func (t *thread) grow(from, n int) {
	size := max(2*len(t.stack), from+n+2*spare)
	t.charge((size - len(t.stack)) * valueBytes)
	stack := make([]Value, size)
	copy(stack, t.stack)
	t.stack = stack
}

func at(registers unsafe.Pointer, i uintptr) *Value {
	return (*Value)(unsafe.Add(registers, i*unsafe.Sizeof(Value{})))
}

// enter calls the function at a position with the n arguments after it. It returns true if the call is complete.
func (t *thread) enter(place, n, want int) (returned bool) {
	f := t.stack[place].Function()
	if f == nil {
		f = t.callable(place, &n)
	}
	switch {
	case f.program != nil:
		t.push(f, place, n, want)
		return false
	case f.special == isPcall || f.special == isXpcall:
		return !t.catch(f.special, place, n, want)
	}
	t.enterNative(f, place, n, want)
	return true
}

// callSpecial calls functions that the machine implements, and values with __call. It reports whether to continue with
// a program.
func (t *thread) callSpecial(place, n, want int) bool {
	f := t.stack[place].Function()
	if f == nil {
		f = t.callable(place, &n)
	}
	switch {
	case f.program != nil:
		t.push(f, place, n, want)
		return true
	case f.special == isPcall || f.special == isXpcall:
		return t.catch(f.special, place, n, want)
	case f.special == isYield:
		t.yield(place, n, want)
		return false
	}
	t.enterNative(f, place, n, want)
	return true
}

// push creates a frame for a function of a program.
func (t *thread) push(f *Function, place, n, want int) {
	if len(t.frames) >= framesMax {
		t.failHere("stack overflow")
	}
	p := f.program
	base, variadic := place+1, 0
	if p.variadic {
		t.reserve(base, n+p.registers)
		base += n
		variadic = max(n-p.params, 0)
		for i := range p.params {
			if i < n {
				t.stack[base+i] = t.stack[place+1+i]
			} else {
				t.stack[base+i] = Nil
			}
		}
		if p.line > 0 {
			t.stack[base+p.params] = Nil
			if p.hasArg {
				t.stack[base+p.params] = t.argTable(place+1+p.params, variadic)
			}
		}
	} else {
		t.reserve(base, p.registers)
		for i := n; i < p.params; i++ {
			t.stack[base+i] = Nil
		}
	}
	added := t.addFrame()
	added.function, added.base, added.result, added.want, added.variadic = f, base, place, want, int32(variadic)
}

// addFrame adds an empty frame. Filling it in place is faster than copying one that was just written.
func (t *thread) addFrame() *frame {
	t.frames = append(t.frames, frame{})
	return &t.frames[len(t.frames)-1]
}

// argTable returns the table arg of a variadic function.
func (t *thread) argTable(from, n int) Value {
	table := t.NewTable(n, 1)
	copy(table.list, t.stack[from:from+n])
	table.SetField("n", Int(n))
	return table.Value()
}

// enterNative calls a host function and stores its results.
func (t *thread) enterNative(f *Function, place, n, want int) {
	t.reserve(place+n, 0)
	t.top = place + 1 + n
	t.inHost = true
	results := f.native(Call{t, place, n})
	t.inHost = false
	t.deliver(place, results, want)
}

// deliver adjusts n results at a position to the wanted number.
func (t *thread) deliver(place, n, want int) {
	if want < 0 {
		t.top = place + n
		return
	}
	for ; n < want; n++ {
		t.stack[place+n] = Nil
	}
}

// complete continues after a function has returned. It reports whether to continue with a program.
func (t *thread) complete() bool {
	for {
		f := &t.frames[len(t.frames)-1]
		switch f.kind {
		case programFrame:
			return true
		case hostFrame, machineFrame:
			return false
		}
		t.stack[f.result] = Bool(true)
		place, want := f.result, f.want
		t.frames = t.frames[:len(t.frames)-1]
		t.deliver(place, t.top-place, want)
	}
}

// catch implements pcall and xpcall at a position with n arguments. It reports whether to continue with a program.
func (t *thread) catch(kind special, place, n, want int) bool {
	if len(t.frames) >= framesMax {
		t.failHere("stack overflow")
	}
	frameKind := catchFrame
	if kind == isXpcall {
		if n < 2 {
			Call{t, place, n}.argumentError(2, "value expected")
		}
		t.stack[place] = t.stack[place+2]
		frameKind, n = handleFrame, 1
	} else if n < 1 { // Redis's own pcall has put the function there
		t.reserve(place, 2)
		t.stack[place], t.stack[place+1] = Bool(false), String("attempt to call a boolean value")
		t.deliver(place, 2, want)
		return t.complete()
	}
	t.frames = append(t.frames, frame{result: place, want: want, kind: frameKind})
	if t.enter(place+1, n-1, -1) {
		return t.complete()
	}
	return true
}

// protect runs a thread from its frame with index entry on. Errors that a pcall above that catches are handled, others
// returned.
func (t *thread) protect(entry int, begin func() bool) (finished bool, err *Error) {
	for {
		var caught int
		finished, caught, err = t.attempt(entry, begin)
		if caught == 0 {
			return finished, err
		}
		begin = func() bool { return t.recoverAt(caught, err) || t.execute() }
	}
}

// attempt runs a part of a program and recovers panics with an Error. caught is the frame of the pcall that catches it,
// or 0.
func (t *thread) attempt(entry int, begin func() bool) (finished bool, caught int, err *Error) {
	depth := t.depth
	defer func() {
		problem := recover()
		if problem == nil {
			return
		}
		e, ok := problem.(*Error)
		if !ok {
			panic(problem)
		}
		t.now, t.depth, t.inHost, err = t, depth, false, e
		for i := len(t.frames) - 1; i > entry && !e.final; i-- {
			if kind := t.frames[i].kind; kind == catchFrame || kind == handleFrame {
				caught = i
				return
			}
		}
	}()
	return begin(), 0, nil
}

// recoverAt passes an error to the pcall with this frame index. It reports whether the thread has ended.
func (t *thread) recoverAt(number int, err *Error) bool {
	f := t.frames[number]
	value := err.Value
	if f.kind == handleFrame {
		t.top = max(t.highest(), f.result+2) // no function is active if the first argument could not be called
		value = t.handle(t.stack[f.result], value)
	} else {
		value = plainError(value)
	}
	t.frames = t.frames[:number]
	t.stack[f.result], t.stack[f.result+1] = Bool(false), value
	t.deliver(f.result, 2, f.want)
	return !t.complete()
}

// handle calls the handler of an xpcall.
func (t *thread) handle(handler, value Value) Value {
	result := value
	_, err := t.protect(len(t.frames), func() bool {
		result = t.call(handler, value)
		return true
	})
	if err != nil {
		if err.final {
			panic(err)
		}
		return String("error in error handling")
	}
	return result
}

// highest returns the position after all values that active functions may use.
func (t *thread) highest() int {
	top := t.top
	if f := &t.frames[len(t.frames)-1]; f.kind == programFrame {
		top = max(top, f.base+f.function.program.registers)
	}
	return top
}

// call calls a function from the host and returns its first result.
func (t *thread) call(f Value, args ...Value) Value { return t.callFrom(hostFrame, f, args) }

// ask is call for metamethods.
func (t *thread) ask(f Value, args ...Value) Value {
	kind := machineFrame
	if t.inHost {
		kind = hostFrame
	}
	return t.callFrom(kind, f, args)
}

func (t *thread) callFrom(kind frameKind, f Value, args []Value) Value {
	place := t.top
	t.reserve(place, len(args)+1)
	t.stack[place] = f
	for i, arg := range args { // faster than copy for so few
		t.stack[place+1+i] = arg
	}
	t.callAt(kind, place, len(args))
	result := Nil
	if t.top > place {
		result = t.stack[place]
	}
	t.top = place
	return result
}

// callAt calls the function at a position. Its results replace it, up to the top.
func (t *thread) callAt(kind frameKind, place, n int) {
	if t.depth >= depthMax {
		t.failHere("C stack overflow")
	}
	t.depth++
	entry, inHost := len(t.frames), t.inHost
	added := t.addFrame()
	added.kind, added.result = kind, place
	t.inHost = false
	if _, err := t.protect(entry, func() bool { return t.enter(place, n, -1) || t.execute() }); err != nil {
		panic(err)
	}
	t.frames = t.frames[:entry]
	t.inHost = inHost
	t.depth--
}
