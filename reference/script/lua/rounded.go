package lua

import "math"

// Powers, logarithms and trigonometry with the results of the GNU C library, which nearly always are the nearest
// float64. Those of package math often differ in the last digits, and scripts store and compare them. Package math
// still gives the first approximation, and the results for infinity, NaN and extreme arguments.

// seriesSteps is the number of steps for one of these functions.
const seriesSteps = 200

var (
	wideLn2    = wide{math.Ln2, math.Ln2 - 0x1.62e42fefa39efp-1}
	wideHalfPi = wide{math.Pi / 2, math.Pi/2 - 0x1.921fb54442d18p0}
)

// inverseFactorials has 1/n! for the terms of series that are not negligible.
var inverseFactorials = func() (inverses [22]wide) {
	inverses[0] = widen(1)
	for n := 1; n < len(inverses); n++ {
		inverses[n] = inverses[n-1].over(widen(float64(n)))
	}
	return inverses
}()

// series returns 1/first! + x/(first+stride)! + x^2/(first+2*stride)! and so on.
func series(x wide, first, stride int) (sum wide) {
	for n := first + len(inverseFactorials) - stride; n >= first; n -= stride {
		sum = sum.times(x).plus(inverseFactorials[n])
	}
	return sum
}

// wideExp returns e^x as fraction * 2^exponent.
func wideExp(x wide) (fraction wide, exponent int) {
	n := math.Round(x.high / math.Ln2)
	return series(x.minus(wideLn2.times(widen(n))), 0, 1), int(n)
}

// wideLog improves the logarithm of a positive finite number by a step of Newton's method.
func wideLog(x float64) wide {
	fraction, exponent := math.Frexp(x)
	if fraction < math.Sqrt2/2 {
		fraction, exponent = 2*fraction, exponent-1
	}
	guess := math.Log(fraction)
	correction := series(widen(-guess), 0, 1).times(widen(fraction)).minus(widen(1))
	return wideLn2.times(widen(float64(exponent))).plus(widen(guess).plus(correction))
}

// isOrdinary reports whether a number is finite and not zero.
func isOrdinary(f float64) bool { return f != 0 && math.Abs(f) <= math.MaxFloat64 }

// exponentMax is beyond the x for which e^x is ordinary.
const exponentMax = 750

func exp(x float64) float64 { return roundedExp(widen(x)) }

func roundedExp(x wide) float64 {
	if !(math.Abs(x.high) < exponentMax) {
		return math.Exp(x.high)
	}
	fraction, exponent := wideExp(x)
	return math.Ldexp(fraction.high, exponent)
}

func log(x float64) float64 {
	if x != x {
		return x
	}
	if x < 0 || !isOrdinary(x) {
		return math.Log(x)
	}
	return wideLog(x).high
}

// log10 rounds in the same places as the C library, where it is exact for powers of ten.
func log10(x float64) float64 {
	if x < 0 || !isOrdinary(x) {
		return log(x)
	}
	const twoHigh = 0x1.34413509f6p-2 // log10(2), short enough for exact multiples
	const twoLow = math.Ln2/math.Ln10 - twoHigh
	fraction, exponent := math.Frexp(x)
	if x >= 1 {
		fraction, exponent = 2*fraction, exponent-1
	}
	n := float64(exponent)
	return float64(n*twoLow) + float64(math.Log10E*log(fraction)) + float64(n*twoHigh)
}

// power is the operator ^ and math.pow.
func power(a, b float64) float64 {
	rough := math.Pow(a, b)
	switch {
	case rough != rough:
		return invalidPower(a, b)
	case b == 2:
		return a * a
	case isSimplePower(a, b) || !isOrdinary(a) || !isOrdinary(b) || !isOrdinary(rough):
		return rough
	case b == math.Trunc(b) && b > 0 && b <= 64 && math.Abs(math.Logb(rough)) < 900:
		return wholePower(a, int(b))
	}
	return math.Copysign(roundedExp(wideLog(math.Abs(a)).times(widen(b))), rough)
}

// isSimplePower reports whether a power needs no series.
func isSimplePower(a, b float64) bool {
	return b == 2 || (a == 2 || a == -1) && b == math.Trunc(b) || a == 1
}

// invalidPower returns NaN with the sign that C gives it.
func invalidPower(a, b float64) float64 {
	switch {
	case a != a && math.Abs(math.Mod(b, 2)) == 1:
		return math.Abs(a)
	case a != a:
		return a
	case b != b:
		return b
	}
	return math.Copysign(math.NaN(), -1)
}

// wholePower multiplies, which is faster than a series.
func wholePower(a float64, n int) float64 {
	result := widen(1)
	for square := widen(a); n > 0; n, square = n/2, square.times(square) {
		if n%2 == 1 {
			result = result.times(square)
		}
	}
	return result.high
}

// angleMax is the largest angle that the digits of wideHalfPi are enough for.
const angleMax = 1 << 30

// wideSinCos returns sine and cosine of an angle up to angleMax.
func wideSinCos(angle float64) (sine, cosine wide) {
	quarters := math.Round(angle / (math.Pi / 2))
	x := widen(angle).minus(wideHalfPi.times(widen(quarters)))
	square := wide{}.minus(x.times(x))
	sine, cosine = series(square, 1, 2).times(x), series(square, 0, 2)
	for range int(quarters) & 3 {
		sine, cosine = cosine, wide{}.minus(sine)
	}
	return sine, cosine
}

// circular returns a function of an angle, given its approximation and its value by sine and cosine.
func circular(rough func(float64) float64, exact func(sine, cosine wide) wide) func(float64) float64 {
	return func(angle float64) float64 {
		if angle != angle {
			return angle
		}
		if angle == 0 || math.Abs(angle) > angleMax {
			return rough(angle)
		}
		return exact(wideSinCos(angle)).high
	}
}

var (
	sin = circular(math.Sin, func(sine, _ wide) wide { return sine })
	cos = circular(math.Cos, func(_, cosine wide) wide { return cosine })
	tan = circular(math.Tan, wide.over)
)

// direction improves a guess for the angle of the point (x, y), whose distance from the origin is about 1.
func direction(guess float64, y, x wide) float64 {
	if !isOrdinary(guess) {
		return guess
	}
	sine, cosine := wideSinCos(guess)
	return guess + y.times(cosine).minus(x.times(sine)).high/x.times(cosine).plus(y.times(sine)).high
}

func atan2(y, x float64) float64 {
	if x != x || y != y {
		return x + y
	}
	if !isOrdinary(x) || !isOrdinary(y) {
		return math.Atan2(y, x)
	}
	_, exponent := math.Frexp(max(math.Abs(x), math.Abs(y)))
	return direction(math.Atan2(y, x), widen(y).scaled(-exponent), widen(x).scaled(-exponent))
}

func atan(x float64) float64 { return atan2(x, 1) }

// otherLeg returns the square root of 1 - x^2.
func otherLeg(x float64) wide {
	square := exactSum(1, x).times(exactSum(1, -x))
	root := widen(math.Sqrt(square.high))
	if root.high == 0 {
		return root
	}
	return exactSum(root.high, square.minus(root.times(root)).high/(2*root.high))
}

func asin(x float64) float64 { return direction(math.Asin(x), widen(x), otherLeg(x)) }

func acos(x float64) float64 { return direction(math.Acos(x), otherLeg(x), widen(x)) }

// The hyperbolic functions round in the same places as the C library.
const (
	hyperbolicLarge = 22  // from here on, e^-x is negligible
	hyperbolicMax   = 709 // up to here, e^x is finite
)

func sinh(x float64) float64 {
	size := math.Abs(x)
	switch t := math.Expm1(size); {
	case size < 1:
		return math.Copysign((2*t-t*t/(t+1))/2, x)
	case size < hyperbolicLarge:
		return math.Copysign((t+t/(t+1))/2, x)
	}
	return math.Copysign(cosh(x), x)
}

func cosh(x float64) float64 {
	size := math.Abs(x)
	switch {
	case size < math.Ln2/2:
		t := math.Expm1(size)
		return 1 + t*t/(2*(1+t))
	case size < hyperbolicMax:
		t := exp(size)
		return t/2 + 0.5/t
	case x != x:
		return x
	}
	root := exp(size / 2)
	return root / 2 * root
}

func tanh(x float64) float64 {
	size := math.Abs(x)
	switch {
	case size < 1:
		t := math.Expm1(-2 * size)
		return math.Copysign(-t/(t+2), x)
	case size < hyperbolicLarge:
		return math.Copysign(1-2/(math.Expm1(2*size)+2), x)
	}
	return math.Tanh(x)
}
