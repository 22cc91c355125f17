package gate

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
)

// Kind is the comparison that a bound makes.
type Kind string

// The kinds, as written in files.
const (
	AtLeast Kind = "at least"
	AtMost  Kind = "at most"
	Exactly Kind = "exactly"
)

// Bound is a limit for a number.
type Bound struct {
	Kind  Kind
	Limit float64
}

func (b Bound) String() string { return fmt.Sprintf("%s %v", b.Kind, b.Limit) }

// parseBound parses a text such as "at least 1.2".
func parseBound(text string) (Bound, error) {
	for _, kind := range []Kind{AtLeast, AtMost, Exactly} {
		rest, found := strings.CutPrefix(text, string(kind)+" ")
		if !found {
			continue
		}
		limit, err := strconv.ParseFloat(strings.TrimSpace(rest), 64)
		if err != nil || math.IsNaN(limit) || math.IsInf(limit, 0) || limit <= 0 && kind != Exactly || limit < 0 {
			return Bound{}, fmt.Errorf("%q is not a valid limit: use a positive number", rest)
		}
		return Bound{kind, limit}, nil
	}
	return Bound{}, fmt.Errorf("%q is not a bound: write at least, at most or exactly, followed by a number", text)
}

// judge says whether all values of a range are within the bound, none, or some. slack is a fraction by which the bound
// is relaxed.
func (b Bound) judge(low, high, slack float64) result.GateVerdict {
	within := func(v float64) bool {
		switch b.Kind {
		case AtLeast:
			return v >= b.Limit*(1-slack)
		case AtMost:
			return v <= b.Limit*(1+slack)
		}
		return v == b.Limit
	}
	switch first, last := within(low), within(high); {
	case first && last:
		return result.GatePassed
	case !first && !last && !(b.Kind == Exactly && low < b.Limit && b.Limit < high):
		return result.GateFailed
	}
	return result.GateInconclusive
}

// slack applies to ratios: smaller differences are never called a difference.
const slack = stats.Tolerance
