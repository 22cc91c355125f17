package stats

import (
	"fmt"
	"math"
)

// Verdict is the result of a comparison.
type Verdict string

// The verdicts. Equal rules out a difference of Tolerance or more; it does not mean that nothing was found.
const (
	Equal        Verdict = "equal"
	Faster       Verdict = "faster"
	Slower       Verdict = "slower"
	Inconclusive Verdict = "inconclusive"
)

// Tolerance is the least difference that is called faster or slower, whatever the interval: comparing a server with
// itself has given 2 % with an interval that excluded 1.
const Tolerance = 0.03

// Direction says whether more or less is faster.
type Direction bool

// MoreIsFaster is for rates, LessIsFaster for latencies and costs.
const (
	MoreIsFaster Direction = true
	LessIsFaster Direction = false
)

// Floor is the noise floor from comparing a target with itself: the largest difference, as a fraction, that the
// interval does not rule out. Smaller differences are found between equal servers too.
func Floor(itself Interval) float64 {
	return math.Expm1(max(math.Abs(math.Log(itself.Low)), math.Abs(math.Log(itself.High))))
}

// Judge says what an interval means, given the noise floor of the same run.
//
//   - faster or slower: the interval excludes 1, and the ratio is further from 1 than Tolerance and the noise floor;
//   - equal: the interval is within Tolerance of 1, and so is the noise floor;
//   - inconclusive: everything else.
func Judge(i Interval, floor float64, d Direction) Verdict {
	band := math.Log1p(max(Tolerance, floor))
	excludesOne := i.Low > 1 || i.High < 1
	switch {
	case excludesOne && math.Abs(math.Log(i.Ratio)) > band:
		if (i.Ratio > 1) == bool(d) {
			return Faster
		}
		return Slower
	case floor <= Tolerance && math.Log(i.Low) >= -math.Log1p(Tolerance) && math.Log(i.High) <= math.Log1p(Tolerance):
		return Equal
	}
	return Inconclusive
}

// Words describes the verdict and its reason.
func Words(i Interval, floor float64, d Direction) string {
	difference := distance(i.Ratio)
	bound := fmt.Sprintf("%.1f %%", 100*max(Tolerance, floor))
	switch v := Judge(i, floor, d); v {
	case Equal:
		return fmt.Sprintf("equal: a difference of %.0f %% or more is ruled out", 100*Tolerance)
	case Inconclusive:
		if difference > max(Tolerance, floor) {
			return fmt.Sprintf("inconclusive: the interval [%.3f, %.3f] contains 1; measure longer", i.Low, i.High)
		}
		if floor > Tolerance {
			return fmt.Sprintf("inconclusive: the difference of %.1f %% is below the noise floor of %s, "+
				"measured by comparing the base with itself", 100*difference, bound)
		}
		return fmt.Sprintf("inconclusive: the difference of %.1f %% is below %s, and one above it is not ruled out",
			100*difference, bound)
	default:
		return fmt.Sprintf("%s: %.2f times [%.2f, %.2f]", v, i.Ratio, i.Low, i.High)
	}
}

// distance is how far a ratio is from 1, as a fraction. It is the same for a ratio and its reciprocal.
func distance(ratio float64) float64 { return math.Expm1(math.Abs(math.Log(ratio))) }
