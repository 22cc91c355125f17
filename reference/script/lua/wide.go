package lua

import "math"

// wide is a number with about 100 bits of precision: the sum of the nearest float64 and a rest. Its operations convert
// products to float64, which keeps the compiler from fusing them with additions.
type wide struct{ high, low float64 }

// widen returns a float64 as a wide number.
func widen(f float64) wide { return wide{high: f} }

// exactSum returns a + b without rounding.
func exactSum(a, b float64) wide {
	sum := a + b
	part := sum - a
	return wide{sum, (a - (sum - part)) + (b - part)}
}

// orderedSum is a faster exactSum, for an a that is zero or at least as large as b.
func orderedSum(a, b float64) wide {
	sum := a + b
	return wide{sum, b - (sum - a)}
}

// exactProduct returns a * b without rounding.
func exactProduct(a, b float64) wide {
	product := float64(a * b)
	return wide{product, math.FMA(a, b, -product)}
}

func (a wide) plus(b wide) wide {
	sum := exactSum(a.high, b.high)
	return exactSum(sum.high, sum.low+(a.low+b.low))
}

func (a wide) minus(b wide) wide { return a.plus(wide{-b.high, -b.low}) }

func (a wide) times(b wide) wide {
	product := exactProduct(a.high, b.high)
	return orderedSum(product.high, product.low+(float64(a.high*b.low)+float64(a.low*b.high)))
}

func (a wide) over(b wide) wide {
	quotient := a.high / b.high
	return exactSum(quotient, a.minus(b.times(widen(quotient))).high/b.high)
}

// scaled returns a * 2^n.
func (a wide) scaled(n int) wide { return wide{math.Ldexp(a.high, n), math.Ldexp(a.low, n)} }
