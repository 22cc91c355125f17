package lua

import "math"

// foldUnary returns the result of an operator for a constant, or the operation itself.
func foldUnary(u *unary) expression {
	if c, ok := u.operand.(*constant); ok && u.op == '-' && c.value.isNumber() && c.value.num() != 0 {
		return &constant{Number(-c.value.num())}
	}
	return u
}

// foldBinary returns the result of an operator for two constants, or the operation itself.
func foldBinary(b *binary) expression {
	left, ok := b.left.(*constant)
	if !ok || !left.value.isNumber() {
		return b
	}
	right, ok := b.right.(*constant)
	if !ok || !right.value.isNumber() {
		return b
	}
	op, ok := arithmetics[b.op]
	if !ok || right.value.num() == 0 && (b.op == '/' || b.op == '%') {
		return b
	}
	f := arithmetic(op, left.value.num(), right.value.num())
	if f != f || f == 0 {
		return b
	}
	return &constant{Number(f)}
}

// arithmetics are the instructions by operator.
var arithmetics = map[token]opcode{'+': opAdd, '-': opSubtract, '*': opMultiply, '/': opDivide, '%': opModulo,
	'^': opPower}

func arithmetic(op opcode, a, b float64) float64 {
	switch op {
	case opAdd:
		return a + b
	case opSubtract:
		return a - b
	case opMultiply:
		return a * b
	case opDivide:
		return a / b
	case opModulo:
		return modulo(a, b)
	}
	return power(a, b)
}

// modulo returns a result with the sign of b.
func modulo(a, b float64) float64 {
	if a >= 0 && b > 0 && a < 1<<52 && b < 1<<52 {
		if x, y := int64(a), int64(b); float64(x) == a && float64(y) == b {
			return float64(x % y)
		}
	}
	return a - math.Floor(a/b)*b
}
