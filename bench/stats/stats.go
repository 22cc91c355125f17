// Package stats compares two series of paired measurements: it estimates their ratio with a confidence interval, and
// judges it.
//
// The statistic is the median of the logarithms of the pairs' ratios. Both values of a pair are affected by the same
// disturbances of the machine, which mostly cancel in their ratio; the median ignores the pairs where they do not; and
// logarithms make "twice" and "half" equally far from "equal". The interval is a percentile bootstrap over pairs.
package stats

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
)

// Interval is an estimated ratio with its confidence interval.
type Interval struct {
	Ratio float64 `json:"ratio"`
	Low   float64 `json:"low"` // bounds of the 95 % interval
	High  float64 `json:"high"`
	Pairs int     `json:"pairs"`
	// Spread is the standard deviation of the logarithms of the pairs' ratios.
	Spread float64 `json:"spread"`
}

const (
	confidence = 0.95
	resamples  = 2000 // with these, the bounds vary by less than a tenth of the interval's width between seeds
	// MinPairs is the least number of pairs for an interval: with fewer, even the range from the smallest to the
	// largest contains the median in less than 95 % of cases.
	MinPairs = 6
	// BootstrapPairs is the least number of pairs for the bootstrap. With fewer its intervals are too narrow, so ranks
	// are used instead.
	BootstrapPairs = 12
)

// Compare estimates other/base. It pairs the two series by index, and skips pairs with a value that is not positive and
// finite. Fewer than MinPairs usable pairs are an error. The same seed gives the same interval.
func Compare(base, other []float64, seed uint64) (Interval, error) {
	if len(base) != len(other) {
		return Interval{}, fmt.Errorf("comparing %d measurements with %d: the numbers must be equal",
			len(base), len(other))
	}
	logs := make([]float64, 0, len(base))
	for i := range base {
		if log := math.Log(other[i] / base[i]); base[i] > 0 && other[i] > 0 && !math.IsInf(log, 0) && !math.IsNaN(log) {
			logs = append(logs, log)
		}
	}
	if len(logs) < MinPairs {
		return Interval{}, fmt.Errorf("comparing on %d pairs: at least %d are needed; measure longer",
			len(logs), MinPairs)
	}
	slices.Sort(logs)
	low, high := ranked(logs)
	if len(logs) >= BootstrapPairs {
		low, high = bootstrap(logs, rand.New(rand.NewPCG(seed, uint64(len(logs)))))
	}
	return Interval{
		Ratio: math.Exp(medianOfSorted(logs)), Low: math.Exp(low), High: math.Exp(high),
		Pairs: len(logs), Spread: deviation(logs),
	}, nil
}

// Median is the median of the values; 0 if there are none.
func Median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	return medianOfSorted(sorted)
}

func medianOfSorted(sorted []float64) float64 {
	n := len(sorted)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

// bootstrap resamples the values with replacement many times, and returns the range of the middle 95 % of the medians.
// The values must be sorted: a resample then only has to be counted, not sorted.
func bootstrap(sorted []float64, r *rand.Rand) (low, high float64) {
	medians := make([]float64, resamples)
	counts := make([]int, len(sorted))
	for i := range medians {
		clear(counts)
		for range sorted {
			counts[r.IntN(len(sorted))]++
		}
		medians[i] = medianOfCounts(sorted, counts)
	}
	slices.Sort(medians)
	const tail = (1 - confidence) / 2
	cut := int(tail * resamples)
	return medians[cut], medians[resamples-1-cut]
}

// ranked returns the narrowest pair of values, equally far from both ends, that contains the median of the distribution
// in 95 % of cases. Each value is above or below that median with equal probability, so the chance that the k-th from
// an end is beyond it is a binomial tail.
func ranked(sorted []float64) (low, high float64) {
	n := len(sorted)
	ways, tail, k := 1.0, 0.0, 0
	for ; k < n/2; k++ {
		if tail += ways / math.Exp2(float64(n)); tail > (1-confidence)/2 {
			break
		}
		ways *= float64(n-k) / float64(k+1)
	}
	k = max(k-1, 0)
	return sorted[k], sorted[n-1-k]
}

func medianOfCounts(sorted []float64, counts []int) float64 {
	lower, upper := (len(sorted)-1)/2, len(sorted)/2 // the middle ranks
	var sum float64
	seen := 0
	for i, count := range counts {
		if seen <= lower && lower < seen+count {
			sum += sorted[i]
		}
		if seen <= upper && upper < seen+count {
			return (sum + sorted[i]) / 2
		}
		seen += count
	}
	panic("stats: the counts do not add up to the number of values")
}

func deviation(values []float64) float64 {
	var mean, squares float64
	for _, v := range values {
		mean += v / float64(len(values))
	}
	for _, v := range values {
		squares += (v - mean) * (v - mean)
	}
	return math.Sqrt(squares / float64(len(values)-1))
}
