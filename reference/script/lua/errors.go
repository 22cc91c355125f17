package lua

import (
	"fmt"
	"strings"
)

// Error is an error in a program or a function of the host.
type Error struct {
	Value Value

	final bool // pcall does not catch it
}

func (e *Error) Error() string { return e.Value.String() }

// BeforeNUL returns what C sees of a text: the part before the first NUL.
func BeforeNUL(text string) string {
	text, _, _ = strings.Cut(text, "\x00")
	return text
}

// message formats the text of an error, in which a NUL ends each argument.
func message(format string, args []any) string {
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			args[i] = BeforeNUL(text)
		}
	}
	return fmt.Sprintf(format, args...)
}

// fail raises an error whose message starts with the line.
func (t *thread) fail(format string, args ...any) {
	panic(&Error{Value: String(t.where(1) + message(format, args))})
}

// failHere raises an error in an instruction, or in a request of a host function, which has no line.
func (t *thread) failHere(format string, args ...any) {
	if t.inHost {
		panic(&Error{Value: String(message(format, args))})
	}
	t.fail(format, args...)
}

// plainError returns an error as pcall shows it: for Redis's error tables, their text.
func plainError(v Value) Value {
	if table := v.Table(); table != nil {
		if text := table.Field("err"); text.isString() || text.isNumber() {
			return text
		}
	}
	return v
}

// where returns the position at a call level, 1 for the innermost one, as messages start with it.
func (t *thread) where(level int) string {
	if p, line := t.position(level); p != nil {
		return fmt.Sprintf("%s:%d: ", p.chunk, line)
	}
	return ""
}

// position returns program and line at a call level.
func (t *thread) position(level int) (*program, int) {
	for i := len(t.frames) - 1; i > 0; i-- {
		f := &t.frames[i]
		if f.kind == machineFrame {
			continue
		}
		if level--; level == 0 {
			if f.kind != programFrame {
				return nil, 0
			}
			p := f.function.program
			return p, int(p.lines[max(int(f.pc)-1, 0)])
		}
		if level -= int(f.lost); level <= 0 {
			return nil, 0 // a tail call has removed that frame
		}
	}
	return nil, 0
}

// Position returns source and line of the last error: of the function that caused it, or that called a host function.
func (m *Machine) Position() (source string, line int, ok bool) {
	t := m.now
	for i := len(t.frames) - 1; i > 0; i-- {
		switch f := &t.frames[i]; f.kind {
		case machineFrame:
		case programFrame:
			p := f.function.program
			return "@" + p.chunk, int(p.lines[max(int(f.pc)-1, 0)]), true
		default:
			return "=[C]", -1, true
		}
	}
	return "", 0, false
}

// callName returns the name of the function that is being called, as the program uses it.
func (t *thread) callName() (kind, name string) {
	f := &t.frames[len(t.frames)-1]
	if f.kind != programFrame {
		return "", "?"
	}
	if kind, name = f.function.program.operandAt(int(f.pc)-1, 0); kind == "" {
		name = "?"
	}
	return kind, name
}

// refuse raises an error because an operation does not support a value.
func (t *thread) refuse(doing string, v Value, place uint8) {
	f := &t.frames[len(t.frames)-1]
	if f.kind == programFrame && !t.inHost {
		if kind, name := f.function.program.operandAt(int(f.pc)-1, place); kind != "" {
			t.failHere("attempt to %s %s '%s' (a %s value)", doing, kind, name, v.Kind())
		}
	}
	t.failHere("attempt to %s a %s value", doing, v.Kind())
}

// refuseOrder raises an error because two values cannot be compared.
func (t *thread) refuseOrder(a, b Value) {
	if x, y := a.Kind(), b.Kind(); x != y {
		t.failHere("attempt to compare %s with %s", x, y)
	}
	t.failHere("attempt to compare two %s values", a.Kind())
}
