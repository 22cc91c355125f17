package lua

import "math"

// The exponential function, the logarithm and the sine with about 68 correct bits. Each looks up the nearest value in a
// table, and adds a short series for the rest. Long series fill the tables.

const (
	ln2High = 0x1.62e42fefp-1 // short enough for exact multiples
	ln2Low  = math.Ln2 - ln2High
)

var (
	wideLn2 = wide{math.Ln2, math.Ln2 - 0x1.62e42fefa39efp-1}
	widePi  = wide{math.Pi, math.Pi - 0x1.921fb54442d18p1}
)

// inverseFactorials has 1/n! for the terms of series that are not negligible.
var inverseFactorials = func() (inverses [32]wide) {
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

// rootsOfTwo has 2^(i/rootSteps).
var rootsOfTwo = func() (roots [rootSteps]wide) {
	for i := range roots {
		roots[i] = series(wideLn2.times(widen(float64(i)/rootSteps)), 0, 1)
	}
	return roots
}()

const (
	rootBits  = 7
	rootSteps = 1 << rootBits
)

// splitExp returns e^x as fraction * 2^exponent. x must be less than exponentMax.
func splitExp(x wide) (fraction float64, exponent int) {
	steps := math.RoundToEven(x.high * (rootSteps / math.Ln2))
	rest := exactSum(x.high-steps*(ln2High/rootSteps), x.low-steps*(ln2Low/rootSteps))
	r, rr := rest.high, rest.high*rest.high
	tail := rest.low + rr*((1./2+r*(1./6))+rr*(1./24+r*(1./120)+rr*(1./720)))

	root := rootsOfTwo[int(steps)&(rootSteps-1)]
	linear := exactProduct(root.high, r)
	sum := orderedSum(root.high, linear.high)
	return sum.high + (sum.low + (linear.low + root.low + root.low*r + root.high*tail)), int(steps) >> rootBits
}

// logarithms has the inverse of i/logSteps, and the logarithm of the number of which that is the exact inverse. Only
// the entries from 1/√2 to √2 are filled.
var logarithms = func() (table [logSteps * 3 / 2]struct {
	inverse float64
	log     wide
}) {
	for i := logSteps * 2 / 3; i < len(table); i++ {
		inverse := logSteps / float64(i)
		guess := -math.Log(inverse) // a step of Newton's method improves it
		correction := widen(1).minus(series(widen(guess), 0, 1).times(widen(inverse)))
		table[i].inverse, table[i].log = inverse, widen(guess).plus(correction)
	}
	return table
}()

const logSteps = 256

// wideLog returns the logarithm of a positive finite number.
func wideLog(x float64) wide {
	fraction, exponent := math.Frexp(x)
	if fraction < math.Sqrt2/2 {
		fraction, exponent = 2*fraction, exponent-1
	}
	nearest := &logarithms[int(fraction*logSteps+0.5)]
	quotient := exactProduct(fraction, nearest.inverse)
	rest := orderedSum(quotient.high-1, quotient.low)
	square := exactProduct(rest.high, rest.high)
	r, rr := rest.high, square.high
	tail := r * rr * ((1./3 - r*(1./4)) + rr*((1./5-r*(1./6))+rr*(1./7-r*(1./8))))

	twos := float64(exponent)
	base := orderedSum(twos*ln2High, nearest.log.high)
	change := orderedSum(r, -rr/2)
	sum := exactSum(base.high, change.high)
	low := (base.low + twos*ln2Low + nearest.log.low) + (change.low + rest.low - r*rest.low - square.low/2 + tail)
	return orderedSum(sum.high, sum.low+low)
}

// sines has the sine of i/circleSteps of a full turn.
var sines = func() (table [circleSteps]wide) {
	const half = circleSteps / 2
	for i := range half/2 + 1 {
		x := widePi.times(widen(float64(i) / half))
		sine := series(wide{}.minus(x.times(x)), 1, 2).times(x)
		table[half+i], table[(circleSteps-i)%circleSteps] = wide{}.minus(sine), wide{}.minus(sine)
		table[i], table[half-i] = sine, sine
	}
	return table
}()

const circleSteps = 512

// wideSin returns the sine of an angle up to angleMax plus some quarters of a turn.
func wideSin(angle float64, quarters int) wide {
	steps := math.RoundToEven(angle * (circleSteps / 2 / math.Pi))
	rest := widen(angle).minus(widePi.times(widen(steps / (circleSteps / 2))))
	r, rr := rest.high, rest.high*rest.high
	sineTail := rest.low - r*rr*(1./6-rr*(1./120-rr*(1./5040)))
	cosineTail := -r*rest.low - rr*(1./2-rr*(1./24-rr*(1./720)))

	i := int64(steps) + int64(quarters)*circleSteps/4
	sine, cosine := sines[i&(circleSteps-1)], sines[(i+circleSteps/4)&(circleSteps-1)]
	linear := exactProduct(cosine.high, r)
	sum := exactSum(sine.high, linear.high)
	low := linear.low + sine.low + cosine.low*r + cosine.high*sineTail + sine.high*cosineTail
	return orderedSum(sum.high, sum.low+low)
}
