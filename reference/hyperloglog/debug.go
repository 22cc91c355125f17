package hyperloglog

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"
)

// IsDense reports whether the encoding is dense.
func (c *Counter) IsDense() bool { return c.dense }

// MakeDense converts the counter to the dense encoding.
func (c *Counter) MakeDense() { c.dense = true }

// Registers returns the values of the registers.
func (c *Counter) Registers() []byte { return c.values[:] }

// Runs describes the sparse encoding for PFDEBUG DECODE: z or Z with a number of zeros, or v with a value and its
// number.
func Runs(s []byte) string {
	var words []string
	s = s[headerBytes:]
	for {
		value, length, size := nextRun(s)
		switch {
		case size == 0:
			return strings.Join(words, " ")
		case value > 0:
			words = append(words, fmt.Sprintf("v:%d,%d", value, length))
		case size == 1:
			words = append(words, fmt.Sprintf("z:%d", length))
		default:
			words = append(words, fmt.Sprintf("Z:%d", length))
		}
		s = s[size:]
	}
}

// SelfTest adds a known number of elements with both encodings, and returns an error if an estimate is too far off.
func SelfTest() error {
	const most, deviations = 100_000, 5
	const deviation = 1.04 / 128 // the standard error: 1.04 divided by the square root of the number of registers
	c := New()
	for n := uint64(1); n <= most; n++ {
		c.Add(binary.LittleEndian.AppendUint64(nil, n))
		if n&(n-1) != 0 && n != most {
			continue
		}
		read, err := Parse(c.Append(nil, denseBytes))
		if err != nil {
			return fmt.Errorf("after %d elements: %w", n, err)
		}
		if got, _ := read.Count(); math.Abs(float64(got)-float64(n)) > math.Ceil(deviations*deviation*float64(n)) {
			return fmt.Errorf("%d elements are taken for %d", n, got)
		}
	}
	return nil
}
