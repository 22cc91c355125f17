package lua

import (
	"math"
	"unsafe"
)

// spend counts steps in addition to instructions. A run that can be paused may exceed its steps; the next slice is then
// shorter.
func (m *Machine) spend(steps int) {
	if m.steps -= steps; m.steps < 0 && (m.depth > 0 || m.now != m.main || m.steps < -m.hold || m.steps+m.rest < 0) {
		m.borrow()
	}
}

// long is the length from which on processing a string takes noticeable time.
const long = 1 << 12

// spendOn counts steps for processing this many bytes, if that is much.
func (m *Machine) spendOn(bytes int) {
	if bytes > long {
		m.spend(bytes / 16)
	}
}

// borrow takes steps from the rest where a run cannot be paused, or ends the run.
func (m *Machine) borrow() {
	const more = 1 << 16
	take := more - m.steps
	m.held += take
	if m.held > m.hold || take > m.rest {
		panic(&Error{Value: String(ErrSteps), final: true})
	}
	m.rest -= take
	m.steps = more
}

// ErrSteps is the error of a program that exceeds its steps.
const ErrSteps = "the script takes too many steps"

// pause reports whether to pause the run here.
func (t *thread) pause() bool {
	if t.depth > 0 || t != t.main || t.rest <= 0 {
		t.borrow()
		return false
	}
	return true
}

// callSteps is the number of steps for a call.
const callSteps = 5

// execute runs the program in the top frame until it returns to a host function. It returns false if the program was
// paused or yields.
//
// Frequent operations are done here, with unchecked access to registers, whose existence the compiler guarantees.
// Methods do everything else. After them, all local state is loaded again, because they may have moved the stack.
func (t *thread) execute() (finished bool) {
	if t.frames[len(t.frames)-1].kind >= hostFrame {
		return true
	}
reload:
	f := &t.frames[len(t.frames)-1]
	r := unsafe.Pointer(&t.stack[f.base])
	p := f.function.program
	code := unsafe.Pointer(unsafe.SliceData(p.code))
	constants := unsafe.Pointer(unsafe.SliceData(p.constants))
	pc := int(f.pc)
	for {
		i := (*instruction)(unsafe.Add(code, pc*int(unsafe.Sizeof(instruction{}))))
		pc++
		a := at(r, uintptr(i.a))
		switch i.op {
		case opMove:
			*a = *at(r, uintptr(i.b))
		case opConstant:
			*a = *at(constants, uintptr(i.c))
		case opNils:
			for n := range uintptr(i.b) {
				*at(r, uintptr(i.a)+n) = Nil
			}
		case opNewCell:
			cell := new(Value)
			*cell = *a
			*a = cellValue(cell)
		case opGetCell:
			*a = *at(r, uintptr(i.b)).cell()
		case opSetCell:
			*a.cell() = *at(r, uintptr(i.b))
		case opGetUpvalue:
			*a = *f.function.upvalues[i.b]
		case opSetUpvalue:
			*f.function.upvalues[i.b] = *a

		case opGetGlobal:
			key := *at(constants, uintptr(i.c))
			if v := f.function.globals.findText(key, p.hashes[i.c]); v != nil && !v.IsNil() {
				*a = *v
				continue
			}
			t.before(f, pc)
			t.set(int(i.a), t.index(f.function.globals.Value(), key))
			f, r = t.again()
		case opSetGlobal:
			t.before(f, pc)
			t.setIndex(f.function.globals.Value(), *at(constants, uintptr(i.c)), *a)
			f, r = t.again()
		case opGetField:
			object, key := at(r, uintptr(i.b)), at(constants, uintptr(i.c))
			if object.isTable() {
				table := (*Table)(object.p)
				if v := table.findText(*key, p.hashes[i.c]); v != nil && !v.IsNil() {
					*a = *v
					continue
				} else if table.meta == nil {
					*a = Nil
					continue
				}
			}
			t.before(f, pc)
			t.set(int(i.a), t.index(*object, *key))
			f, r = t.again()
		case opGetIndex:
			object := at(r, uintptr(i.b))
			if object.isTable() {
				table := (*Table)(object.p)
				if n := uint(i.c) - 1; n < uint(len(table.list)) && !table.list[n].IsNil() {
					*a = table.list[n]
					continue
				}
			}
			t.before(f, pc)
			t.set(int(i.a), t.index(*object, Int(int(i.c))))
			f, r = t.again()
		case opGetTable:
			object, key := at(r, uintptr(i.b)), at(r, uintptr(i.c))
			if object.isTable() {
				table := (*Table)(object.p)
				if key.isNumber() {
					if n := int(key.num()); uint(n-1) < uint(len(table.list)) && float64(n) == key.num() &&
						!table.list[n-1].IsNil() {
						*a = table.list[n-1]
						continue
					}
				}
				if v := table.find(*key); v != nil && !v.IsNil() {
					*a = *v
					continue
				} else if table.meta == nil {
					*a = Nil
					continue
				}
			}
			t.before(f, pc)
			t.set(int(i.a), t.index(*object, *key))
			f, r = t.again()
		case opSetField:
			if a.isTable() {
				if table := (*Table)(a.p); !table.readOnly {
					if v := table.findText(*at(constants, uintptr(i.b)), p.hashes[i.b]); v != nil && !v.IsNil() {
						*v = *at(r, uintptr(i.c))
						continue
					}
				}
			}
			t.before(f, pc)
			t.setIndex(*a, *at(constants, uintptr(i.b)), *at(r, uintptr(i.c)))
			f, r = t.again()
		case opSetTable:
			key := at(r, uintptr(i.b))
			if a.isTable() && key.isNumber() {
				table := (*Table)(a.p)
				if n := int(key.num()); uint(n-1) < uint(len(table.list)) && float64(n) == key.num() &&
					!table.readOnly &&
					(table.meta == nil || !table.list[n-1].IsNil()) {
					table.list[n-1] = *at(r, uintptr(i.c))
					continue
				}
			}
			t.before(f, pc)
			t.setIndex(*a, *key, *at(r, uintptr(i.c)))
			f, r = t.again()
		case opNewTable:
			f.pc = int32(pc)
			*a = newTable(&t.memory, int(i.b), int(i.c)).Value()
		case opSetList:
			f.pc = int32(pc)
			t.setList(f, i)
		case opSelf:
			object, key := *at(r, uintptr(i.b)), at(constants, uintptr(i.c))
			*at(r, uintptr(i.a)+1) = object
			var table *Table
			if object.isTable() {
				table = (*Table)(object.p)
			} else if object.isString() {
				table = t.TextMethods
			}
			if table != nil {
				if v := table.findText(*key, p.hashes[i.c]); v != nil && !v.IsNil() {
					*a = *v
					continue
				}
			}
			t.before(f, pc)
			t.set(int(i.a), t.index(object, *key))
			f, r = t.again()

		case opAdd:
			if x, y := at(r, uintptr(i.b)), at(r, uintptr(i.c)); x.isNumber() && y.isNumber() {
				a.setNumber(x.num() + y.num())
				continue
			}
			goto arithmetic
		case opSubtract:
			if x, y := at(r, uintptr(i.b)), at(r, uintptr(i.c)); x.isNumber() && y.isNumber() {
				a.setNumber(x.num() - y.num())
				continue
			}
			goto arithmetic
		case opMultiply:
			if x, y := at(r, uintptr(i.b)), at(r, uintptr(i.c)); x.isNumber() && y.isNumber() {
				a.setNumber(x.num() * y.num())
				continue
			}
			goto arithmetic
		case opPower:
			goto arithmetic
		case opPowerK:
			if x := at(r, uintptr(i.b)); x.isNumber() {
				t.steps -= seriesSteps
				a.setNumber(power(x.num(), at(constants, uintptr(i.c)).num()))
				continue
			}
			goto arithmetic
		case opDivide, opModulo:
			if x, y := at(r, uintptr(i.b)), at(r, uintptr(i.c)); x.isNumber() && y.isNumber() {
				a.setNumber(arithmetic(i.op, x.num(), y.num()))
				continue
			}
			goto arithmetic
		case opAddK:
			if x := at(r, uintptr(i.b)); x.isNumber() {
				a.setNumber(x.num() + at(constants, uintptr(i.c)).num())
				continue
			}
			goto arithmetic
		case opSubtractK:
			if x := at(r, uintptr(i.b)); x.isNumber() {
				a.setNumber(x.num() - at(constants, uintptr(i.c)).num())
				continue
			}
			goto arithmetic
		case opMultiplyK:
			if x := at(r, uintptr(i.b)); x.isNumber() {
				a.setNumber(x.num() * at(constants, uintptr(i.c)).num())
				continue
			}
			goto arithmetic
		case opDivideK:
			if x := at(r, uintptr(i.b)); x.isNumber() {
				a.setNumber(x.num() / at(constants, uintptr(i.c)).num())
				continue
			}
			goto arithmetic
		case opModuloK:
			if x := at(r, uintptr(i.b)); x.isNumber() {
				a.setNumber(arithmetic(i.op-opAddK+opAdd, x.num(), at(constants, uintptr(i.c)).num()))
				continue
			}
			goto arithmetic
		case opMinus:
			x := at(r, uintptr(i.b))
			if x.isNumber() {
				a.setNumber(-x.num())
				continue
			}
			t.before(f, pc)
			t.set(int(i.a), t.negate(*x))
			f, r = t.again()
		case opNot:
			*a = Bool(!at(r, uintptr(i.b)).Truth())
		case opLength:
			x := at(r, uintptr(i.b))
			if x.isTable() {
				a.setNumber(float64((*Table)(x.p).Len()))
				continue
			} else if x.isString() {
				a.setNumber(float64(len(x.str())))
				continue
			}
			t.before(f, pc)
			t.set(int(i.a), t.length(*x))
			f, r = t.again()
		case opConcat:
			t.before(f, pc)
			t.set(int(i.a), t.concat(f.base+int(i.b), f.base+int(i.c)))
			f, r = t.again()

		case opJump:
			target := int(i.c)
			if target < pc {
				if t.steps -= pc - target; t.steps < 0 {
					f.pc = int32(target)
					if t.pause() {
						return false
					}
				}
			}
			pc = target
		case opIf:
			if a.Truth() {
				pc = int(i.c)
				goto jumped
			}
		case opIfNot:
			if !a.Truth() {
				pc = int(i.c)
				goto jumped
			}
		case opEqual, opNotEqual:
			x := at(r, uintptr(i.b))
			if a.isTable() && x.isTable() && a.p != x.p {
				t.before(f, pc)
				same := t.equal(*a, *x)
				f, r = t.again()
				if same == (i.op == opEqual) {
					pc = int(i.c)
					goto jumped
				}
				continue
			}
			if a.n&sizeMask > long && a.n == x.n && a.p != x.p && a.isString() {
				f.pc = int32(pc)
				t.spendOn(len(a.str()))
			}
			if Equal(*a, *x) == (i.op == opEqual) {
				pc = int(i.c)
				goto jumped
			}
		case opEqualK:
			if Equal(*a, *at(constants, uintptr(i.b))) {
				pc = int(i.c)
				goto jumped
			}
		case opNotEqualK:
			if !Equal(*a, *at(constants, uintptr(i.b))) {
				pc = int(i.c)
				goto jumped
			}
		case opLess:
			if x := at(r, uintptr(i.b)); !a.isNumber() || !x.isNumber() {
				goto compare
			} else if a.num() < x.num() {
				pc = int(i.c)
				goto jumped
			}
		case opNotLess:
			if x := at(r, uintptr(i.b)); !a.isNumber() || !x.isNumber() {
				goto compare
			} else if !(a.num() < x.num()) {
				pc = int(i.c)
				goto jumped
			}
		case opLessEqual:
			if x := at(r, uintptr(i.b)); !a.isNumber() || !x.isNumber() {
				goto compare
			} else if a.num() <= x.num() {
				pc = int(i.c)
				goto jumped
			}
		case opNotLessEqual:
			if x := at(r, uintptr(i.b)); !a.isNumber() || !x.isNumber() {
				goto compare
			} else if !(a.num() <= x.num()) {
				pc = int(i.c)
				goto jumped
			}
		case opLessK, opNotLessK, opLessEqualK, opNotLessEqualK, opGreaterK, opNotGreaterK, opGreaterEqualK,
			opNotGreaterEqualK:
			if !a.isNumber() {
				goto compare
			}
			if compareNumbers(i.op, a.num(), at(constants, uintptr(i.b)).num()) {
				pc = int(i.c)
				goto jumped
			}

		case opCall:
			n := int(i.b) - 1
			place := f.base + int(i.a)
			if n < 0 {
				n = t.top - place - 1
			}
			f.pc = int32(pc)
			if t.steps -= callSteps; t.steps < 0 && t.pause() {
				f.pc--
				t.top = place + 1 + n
				return false
			}
			if a.isFunction() {
				callee := (*Function)(a.p)
				if callee.program != nil {
					t.push(callee, place, n, int(i.c)-1)
					goto reload
				}
				if callee.special == ordinary {
					t.enterNative(callee, place, n, int(i.c)-1)
					f, r = t.again()
					continue
				}
			}
			if !t.callSpecial(place, n, int(i.c)-1) {
				return t.state != suspended
			}
			goto reload
		case opTailCall:
			n := int(i.b) - 1
			place := f.base + int(i.a)
			if n < 0 {
				n = t.top - place - 1
			}
			f.pc = int32(pc)
			if t.steps -= callSteps; t.steps < 0 && t.pause() {
				f.pc--
				t.top = place + 1 + n
				return false
			}
			if a.isFunction() && (*Function)(a.p).program != nil {
				t.replace(f, place, n)
				goto reload
			}
			if !t.callSpecial(place, n, -1) {
				return t.state != suspended
			}
			goto reload // the next instruction returns the results
		case opReturn:
			n := int(i.b) - 1
			if n < 0 {
				n = t.top - f.base - int(i.a)
			}
			if !t.leave(f, f.base+int(i.a), n) {
				return true
			}
			goto reload
		case opVarargs:
			f.pc = int32(pc)
			t.varargs(f, int(i.a), int(i.b)-1)
			f, r = t.again()

		case opForPrepare:
			f.pc = int32(pc)
			if !t.prepareLoop(a, at(r, uintptr(i.a)+1), at(r, uintptr(i.a)+2)) {
				pc = int(i.c)
				continue
			}
			*at(r, uintptr(i.a)+3) = *a
		case opForLoop:
			limit, step := at(r, uintptr(i.a)+1).num(), at(r, uintptr(i.a)+2).num()
			next := a.num() + step
			if step > 0 && next <= limit || !(step > 0) && next >= limit {
				a.n = math.Float64bits(next)
				at(r, uintptr(i.a)+3).setNumber(next)
				pc = int(i.c)
				if t.steps -= int(i.b); t.steps < 0 {
					f.pc = int32(pc)
					if t.pause() {
						return false
					}
				}
			}
		case opForCall:
			if a.isFunction() {
				if special := (*Function)(a.p).special; (special == isNext || special == isEach) &&
					at(r, uintptr(i.a)+1).isTable() {
					test := (*instruction)(unsafe.Add(code, pc*int(unsafe.Sizeof(instruction{}))))
					f.pc = int32(pc)
					pc++
					if t.iterate(a, special, int(i.b)) {
						pc = int(test.c)
						goto jumped
					}
					continue
				}
			}
			f.pc = int32(pc)
			place := f.base + int(i.a) + 3
			copy(t.stack[place:place+3], t.stack[place-3:place])
			if !t.callSpecial(place, 2, int(i.b)) {
				return t.state != suspended
			}
			goto reload
		case opForTest:
			if first := at(r, uintptr(i.a)+3); !first.IsNil() {
				*at(r, uintptr(i.a)+2) = *first
				pc = int(i.c)
				goto jumped
			}
		case opClosure:
			*a = t.closure(f, p.programs[i.c]).Value()
		case opStop:
			f.pc = int32(pc)
			if t.stop(int(p.lines[pc-1])) {
				return false
			}
		}
		continue

	arithmetic:
		t.before(f, pc)
		if i.op >= opAddK {
			t.set(int(i.a), t.arithmetic(i.op-opAddK+opAdd, *at(r, uintptr(i.b)), *at(constants, uintptr(i.c))))
		} else {
			t.set(int(i.a), t.arithmetic(i.op, *at(r, uintptr(i.b)), *at(r, uintptr(i.c))))
		}
		f, r = t.again()
		continue

	compare:
		t.before(f, pc)
		if holds := t.compare(i.op, *a, r, constants, uintptr(i.b)); holds {
			pc = int(i.c)
		}
		f, r = t.again()

	jumped: // a condition is true; a jump backwards continues a loop
		if back := int(uintptr(unsafe.Pointer(i))-uintptr(code))/int(unsafe.Sizeof(instruction{})) - pc; back >= 0 {
			if t.steps -= back + 1; t.steps < 0 {
				f.pc = int32(pc)
				if t.pause() {
					return false
				}
			}
		}
	}
}

// setNumber stores a number. If there was one before, the type is not written again.
func (v *Value) setNumber(f float64) {
	if !v.isNumber() {
		v.p = unsafe.Pointer(&numberMark)
	}
	v.n = math.Float64bits(f)
}

// before saves the state before operations that may fail or call functions.
func (t *thread) before(f *frame, pc int) {
	f.pc = int32(pc)
	t.top = f.base + f.function.program.registers
}

// again returns the top frame and its registers, after an operation that may have moved them.
func (t *thread) again() (*frame, unsafe.Pointer) {
	f := &t.frames[len(t.frames)-1]
	return f, unsafe.Pointer(&t.stack[f.base])
}

// set stores a value in a register of the top frame.
func (t *thread) set(register int, v Value) {
	t.stack[t.frames[len(t.frames)-1].base+register] = v
}

func compareNumbers(op opcode, a, b float64) bool {
	switch op {
	case opLessK:
		return a < b
	case opNotLessK:
		return !(a < b)
	case opLessEqualK:
		return a <= b
	case opNotLessEqualK:
		return !(a <= b)
	case opGreaterK:
		return a > b
	case opNotGreaterK:
		return !(a > b)
	case opGreaterEqualK:
		return a >= b
	}
	return !(a >= b)
}

// compare reports whether to jump after comparing values that are not both numbers.
func (t *thread) compare(op opcode, a Value, registers, constants unsafe.Pointer, b uintptr) bool {
	switch op {
	case opLess, opNotLess:
		return t.less(a, *at(registers, b)) == (op == opLess)
	case opLessEqual, opNotLessEqual:
		return t.lessEqual(a, *at(registers, b)) == (op == opLessEqual)
	}
	k := *at(constants, b)
	switch op {
	case opLessK, opNotLessK:
		return t.less(a, k) == (op == opLessK)
	case opLessEqualK, opNotLessEqualK:
		return t.lessEqual(a, k) == (op == opLessEqualK)
	case opGreaterK, opNotGreaterK:
		return t.less(k, a) == (op == opGreaterK)
	}
	return t.lessEqual(k, a) == (op == opGreaterEqualK)
}

// setList stores the values after a table in it.
func (t *thread) setList(f *frame, i *instruction) {
	place := f.base + int(i.a)
	n := int(i.b)
	if n == 0 {
		n = t.top - place - 1
	}
	table := t.stack[place].Table()
	last := int(i.c) - 1 + n
	if last > len(table.list) {
		table.resize(last, len(table.nodes))
	}
	copy(table.list[i.c-1:], t.stack[place+1:place+1+n])
}

// closure creates a closure with upvalues of the frame and its function.
func (t *thread) closure(f *frame, p *program) *Function {
	t.charge(tableBytes + len(p.captures)*8)
	fn := &Function{program: p, globals: f.function.globals}
	if len(p.captures) == 0 {
		return fn
	}
	fn.upvalues = make([]*Value, len(p.captures))
	for i, c := range p.captures {
		if c.fromRegister {
			fn.upvalues[i] = t.stack[f.base+c.index].cell()
		} else {
			fn.upvalues[i] = f.function.upvalues[c.index]
		}
	}
	return fn
}

// leave returns n results of a function, and reports whether to continue with a program.
func (t *thread) leave(f *frame, from, n int) bool {
	place, want := f.result, f.want
	if n == 1 {
		t.stack[place] = t.stack[from]
	} else {
		copy(t.stack[place:place+n], t.stack[from:from+n])
	}
	t.frames = t.frames[:len(t.frames)-1]
	if n != want {
		t.deliver(place, n, want)
	}
	return t.frames[len(t.frames)-1].kind == programFrame || t.complete()
}

// replace implements a tail call: the called function replaces the caller.
func (t *thread) replace(f *frame, place, n int) {
	result, want, lost := f.result, f.want, f.lost
	copy(t.stack[result:result+1+n], t.stack[place:place+1+n])
	t.frames = t.frames[:len(t.frames)-1]
	t.push(t.stack[result].Function(), result, n, want)
	t.frames[len(t.frames)-1].lost = lost + 1
}

// varargs stores the values of ... in registers: n of them, or all.
func (t *thread) varargs(f *frame, register, n int) {
	given := int(f.variadic)
	from, to := f.base-given, f.base+register
	if n < 0 {
		n = given
		t.reserve(to, n)
		t.top = to + n
	}
	for i := range n {
		if i < given {
			t.stack[to+i] = t.stack[from+i]
		} else {
			t.stack[to+i] = Nil
		}
	}
}

// prepareLoop converts the start, limit and step of a loop to numbers, and reports whether it runs at all.
func (t *thread) prepareLoop(start, limit, step *Value) bool {
	for i, v := range []*Value{start, limit, step} {
		if !v.isNumber() {
			f, ok := v.ToNumber()
			if !ok {
				t.fail("'for' %s must be a number", []string{"initial value", "limit", "step"}[i])
			}
			*v = Number(f)
		}
	}
	by := step.num()
	first := start.num() - by + by
	start.setNumber(first)
	return by > 0 && first <= limit.num() || !(by > 0) && first >= limit.num()
}

// iterate implements next and the iterator of ipairs in loops: a is the first register of the loop, which has n
// variables. The third register has the position, as an empty cell. It reports whether there was another pair.
func (t *thread) iterate(a *Value, special special, n int) bool {
	r := unsafe.Pointer(a)
	table, control := (*Table)(at(r, 1).p), at(r, 2)
	key, value := at(r, 3), at(r, 4)
	if special == isEach {
		i := int(control.num()) + 1
		v := table.Index(i)
		if v.IsNil() {
			return false
		}
		control.setNumber(float64(i))
		key.setNumber(float64(i))
		*value = v
	} else if !t.iterateNext(table, control, key, value) {
		return false
	}
	for i := 2; i < n; i++ {
		*at(r, uintptr(i)+3) = Nil
	}
	return true
}

const placeBits = uint64(kindCell) << kindShift

func (t *thread) iterateNext(table *Table, control, key, value *Value) bool {
	i := 0
	if control.p == nil && control.n>>kindShift == uint64(kindCell) {
		i = int(control.n & sizeMask)
	} else if !control.IsNil() {
		var ok bool
		if i, ok = table.position(*control); !ok {
			t.fail("invalid key to 'next'")
		}
	}
	for ; i < len(table.list); i++ {
		if v := table.list[i]; !v.IsNil() {
			key.setNumber(float64(i + 1))
			*value = v
			control.p, control.n = nil, placeBits|uint64(i+1)
			return true
		}
	}
	for ; i-len(table.list) < len(table.nodes); i++ {
		if n := &table.nodes[i-len(table.list)]; !n.value.IsNil() {
			*key, *value = n.key, n.value
			control.p, control.n = nil, placeBits|uint64(i+1)
			return true
		}
	}
	return false
}
