package lua

// Instructions on values without a built-in operation: they use metatables, and convert strings to numbers.

const chainMax = 100 // longest chain of metatables

// metamethod returns the handler of a value for an event, or nil.
func (t *thread) metamethod(v Value, event string) Value {
	if table := v.Table(); table != nil {
		if table.meta == nil {
			return Nil
		}
		return table.meta.Field(event)
	}
	if v.isString() && event == "__index" && t.TextMethods != nil {
		return t.TextMethods.Value()
	}
	if meta := t.metatable(v); meta != nil {
		return meta.Field(event)
	}
	return Nil
}

// index returns object[key].
func (t *thread) index(object, key Value) Value {
	for range chainMax {
		var handler Value
		if table := object.Table(); table != nil {
			v := table.Get(key)
			if !v.IsNil() || table.meta == nil {
				return v
			}
			if handler = table.meta.Field("__index"); handler.IsNil() {
				return Nil
			}
		} else if handler = t.metamethod(object, "__index"); handler.IsNil() {
			t.refuse("index", object, 0)
		}
		if handler.isFunction() {
			return t.ask(handler, object, key)
		}
		object = handler
	}
	t.failHere("loop in gettable")
	return Nil
}

// setIndex executes object[key] = value.
func (t *thread) setIndex(object, key, value Value) {
	for range chainMax {
		var handler Value
		if table := object.Table(); table != nil {
			if table.readOnly {
				t.failHere(errReadOnly)
			}
			old := table.find(key)
			if old != nil && (table.meta == nil || !old.IsNil()) {
				*old = value
				return
			}
			if table.meta != nil {
				handler = table.meta.Field("__newindex")
			}
			if handler.IsNil() {
				t.checkKey(key)
				table.Set(key, value)
				return
			}
		} else if handler = t.metamethod(object, "__newindex"); handler.IsNil() {
			t.refuse("index", object, 0)
		}
		if handler.isFunction() {
			t.ask(handler, object, key, value)
			return
		}
		object = handler
	}
	t.failHere("loop in settable")
}

// checkKey raises an error if a value cannot be a key.
func (t *thread) checkKey(key Value) {
	if key.IsNil() {
		t.failHere("table index is nil")
	}
	if key.isNumber() && key.num() != key.num() {
		t.failHere("table index is NaN")
	}
}

var arithmeticEvents = [...]string{"__add", "__sub", "__mul", "__div", "__mod", "__pow"}

// arithmetic calculates powers, and with values that are not both numbers.
func (t *thread) arithmetic(op opcode, a, b Value) Value {
	x, isNumber := a.ToNumber()
	y, areNumbers := b.ToNumber()
	if isNumber && areNumbers {
		if op == opPower && !isSimplePower(x, y) {
			t.spend(seriesSteps)
		}
		return Number(arithmetic(op, x, y))
	}
	event := arithmeticEvents[op-opAdd]
	handler := t.metamethod(a, event)
	if handler.IsNil() {
		handler = t.metamethod(b, event)
	}
	if handler.IsNil() {
		if isNumber {
			t.refuse("perform arithmetic on", b, 1)
		}
		t.refuse("perform arithmetic on", a, 0)
	}
	return t.ask(handler, a, b)
}

// negate returns -v for a value that is not a number.
func (t *thread) negate(v Value) Value {
	if f, ok := v.ToNumber(); ok {
		return Number(-f)
	}
	handler := t.metamethod(v, "__unm")
	if handler.IsNil() {
		t.refuse("perform arithmetic on", v, 0)
	}
	return t.ask(handler, v, v)
}

// length returns #v for a value that is neither a string nor a table.
func (t *thread) length(v Value) Value {
	handler := t.metamethod(v, "__len")
	if handler.IsNil() {
		t.refuse("get length of", v, 0)
	}
	return t.ask(handler, v)
}

// sharedMethod returns the handler that two values share for a comparison.
func (t *thread) sharedMethod(a, b Value, event string) Value {
	handler := t.metamethod(a, event)
	if handler.IsNil() || !Equal(handler, t.metamethod(b, event)) {
		return Nil
	}
	return handler
}

// equal returns a == b.
func (t *thread) equal(a, b Value) bool {
	if Equal(a, b) {
		return true
	}
	if a.Kind() != b.Kind() || t.metatable(a) == nil || t.metatable(b) == nil {
		return false
	}
	handler := t.sharedMethod(a, b, "__eq")
	return !handler.IsNil() && t.ask(handler, a, b).Truth()
}

// less returns a < b.
func (t *thread) less(a, b Value) bool {
	switch {
	case a.isNumber() && b.isNumber():
		return a.num() < b.num()
	case a.isString() && b.isString():
		t.spendOn(min(len(a.str()), len(b.str())))
		return a.str() < b.str()
	case a.Kind() != b.Kind():
		t.refuseOrder(a, b)
	}
	handler := t.sharedMethod(a, b, "__lt")
	if handler.IsNil() {
		t.refuseOrder(a, b)
	}
	return t.ask(handler, a, b).Truth()
}

// lessEqual returns a <= b.
func (t *thread) lessEqual(a, b Value) bool {
	switch {
	case a.isNumber() && b.isNumber():
		return a.num() <= b.num()
	case a.isString() && b.isString():
		t.spendOn(min(len(a.str()), len(b.str())))
		return a.str() <= b.str()
	case a.Kind() != b.Kind():
		t.refuseOrder(a, b)
	}
	if handler := t.sharedMethod(a, b, "__le"); !handler.IsNil() {
		return t.ask(handler, a, b).Truth()
	}
	handler := t.sharedMethod(a, b, "__lt")
	if handler.IsNil() {
		t.refuseOrder(a, b)
	}
	return !t.ask(handler, b, a).Truth()
}

// concat concatenates the values in registers, starting with the last two, by metamethods where they are neither
// strings nor numbers.
func (t *thread) concat(from, to int) Value {
	var space [8]string
	for last := to; ; {
		parts, size := space[:0], 0
		first := last + 1
		for first > from {
			text, ok := t.stack[first-1].ToText()
			if !ok {
				break
			}
			first--
			parts = append(parts, text)
			size += len(text)
		}
		if n := last - first + 1; n > 1 {
			t.charge(size)
			joined := make([]byte, 0, size)
			for i := len(parts) - 1; i >= 0; i-- {
				joined = append(joined, parts[i]...)
			}
			t.stack[first] = String(unsafeString(joined))
			last = first
			if last == from {
				return t.stack[last]
			}
			continue
		}
		a, b := t.stack[last-1], t.stack[last]
		handler := t.metamethod(a, "__concat")
		if handler.IsNil() {
			handler = t.metamethod(b, "__concat")
		}
		if handler.IsNil() {
			_, isText := a.ToText()
			if isText {
				t.refuse("concatenate", b, uint8(last-from))
			}
			t.refuse("concatenate", a, uint8(last-1-from))
		}
		last--
		t.stack[last] = t.ask(handler, a, b)
		if last == from {
			return t.stack[last]
		}
	}
}

// callable inserts the __call handler of a value before it, so that the value becomes the first argument.
func (t *thread) callable(place int, n *int) *Function {
	v := t.stack[place]
	handler := t.metamethod(v, "__call").Function()
	if handler == nil {
		t.refuse("call", v, 0)
	}
	t.reserve(place, *n+2)
	copy(t.stack[place+1:place+2+*n], t.stack[place:place+1+*n])
	t.stack[place] = handler.Value()
	*n++
	return handler
}
