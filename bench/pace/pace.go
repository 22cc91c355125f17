// Package pace schedules the requests of open-loop measurements. A schedule is fixed in advance and does not depend on
// the server: otherwise a slow server would reduce its own load (coordinated omission).
//
// Pacers are pure: the gap before an arrival only depends on its number and a seed. So a run can be repeated exactly,
// and several workers can share a plan without communicating.
package pace

import (
	"fmt"
	"math"
)

const nanosPerSecond = 1e9

// Pacer determines the gaps between arrivals.
type Pacer interface {
	// Gap is the time in nanoseconds between arrivals n-1 and n; for n = 0, between the start and the first arrival.
	Gap(n uint64) float64
}

// Uniform spaces arrivals evenly.
type Uniform struct {
	PerSecond float64
}

// Gap implements Pacer. The first arrival is at the start.
func (u Uniform) Gap(n uint64) float64 {
	if n == 0 {
		return 0
	}
	return nanosPerSecond / u.PerSecond
}

// Poisson has exponentially distributed gaps, like requests from many independent clients, including bursts.
type Poisson struct {
	PerSecond float64
	Seed      uint64
}

// Gap implements Pacer.
func (p Poisson) Gap(n uint64) float64 {
	const bits = 53 // precision of a float64
	uniform := (float64(mix(p.Seed, n)>>(64-bits)) + 0.5) / (1 << bits)
	return -math.Log(uniform) * nanosPerSecond / p.PerSecond
}

// mix is step n of SplitMix64 for a seed: 64 well-distributed bits.
func mix(seed, n uint64) uint64 {
	z := seed + (n+1)*0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// New makes a pacer by name: "uniform" or "poisson".
func New(name string, perSecond float64, seed uint64) (Pacer, error) {
	if !(perSecond > 0) || math.IsInf(perSecond, 0) {
		return nil, fmt.Errorf("invalid rate of %v requests per second: it must be positive", perSecond)
	}
	switch name {
	case "uniform":
		return Uniform{perSecond}, nil
	case "poisson":
		return Poisson{perSecond, seed}, nil
	}
	return nil, fmt.Errorf("unknown arrivals %q (known: poisson, uniform)", name)
}

// Schedule adds up the gaps of a pacer.
type Schedule struct {
	pacer Pacer
	n     uint64
	at    float64 // nanoseconds; exact to less than one for months
}

// NewSchedule starts at arrival 0.
func NewSchedule(p Pacer) *Schedule { return &Schedule{pacer: p, at: p.Gap(0)} }

// Due is the time of the next arrival, in nanoseconds since the start.
func (s *Schedule) Due() int64 { return int64(s.at) }

// Advance moves on to the following arrival.
func (s *Schedule) Advance() {
	s.n++
	s.at += s.pacer.Gap(s.n)
}
