package lua

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"
)

const exactBits = 256

func exact(f float64) *big.Float { return new(big.Float).SetPrec(exactBits).SetFloat64(f) }

// exactSeries returns x^first/first! + sign*x^(first+stride)/(first+stride)! + ..., for x up to about 30.
func exactSeries(x *big.Float, first, stride int, sign float64) *big.Float {
	sum, term := exact(0), exact(1)
	for n := range 200 {
		if n >= first && (n-first)%stride == 0 {
			sum.Add(sum, term)
			term.Mul(term, exact(sign))
		}
		term.Quo(term.Mul(term, x), exact(float64(n+1)))
	}
	return sum
}

func exactExp(x *big.Float) *big.Float {
	const halvings = 8
	power := exactSeries(exact(0).SetMantExp(x, -halvings), 0, 1, 1)
	for range halvings {
		power.Mul(power, power)
	}
	return power
}

func exactLog(x float64) *big.Float {
	y := exact(math.Log(x))
	ratio := exact(0).Quo(exact(x), exactExp(y))
	return y.Add(y, ratio.Sub(ratio, exact(1)))
}

// TestResultsAreNearest compares with series in 256 bits.
func TestResultsAreNearest(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	upTo := func(limit float64) float64 { return (2*random.Float64() - 1) * limit }
	for range 300 {
		x, angle, y := upTo(700), upTo(30), upTo(20)
		positive := math.Exp(upTo([]float64{1e-9, 0.01, 1, 30}[random.IntN(4)]))
		sine, cosine := exactSeries(exact(angle), 1, 2, -1), exactSeries(exact(angle), 0, 2, -1)
		for name, c := range map[string]struct {
			got  float64
			want *big.Float
		}{
			"exp":         {exp(x), exactExp(exact(x))},
			"log":         {log(positive), exactLog(positive)},
			"power":       {power(positive, y), exactExp(exact(0).Mul(exactLog(positive), exact(y)))},
			"whole power": {power(positive, 7), exactExp(exact(0).Mul(exactLog(positive), exact(7)))},
			"sin":         {sin(angle), sine},
			"cos":         {cos(angle), cosine},
			"tan":         {tan(angle), exact(0).Quo(sine, cosine)},
		} {
			if want, _ := c.want.Float64(); c.got != want {
				t.Errorf("%s with x %v, positive %v, y %v, angle %v: %v, want %v", name, x, positive, y, angle, c.got, want)
			}
		}
	}
}
