package zset

import "math"

// A replica computes the distances that STOREDIST stores, with all their digits. They have to be those of redis-server,
// whose C library returns the nearest double for sin, cos and asin in nearly all cases. Package math is less exact, so
// these functions compute with two doubles.

// double2 is the sum of two doubles; hi is the double nearest to it.
type double2 struct{ hi, lo float64 }

// exactDistance is distance with the digits of redis-server.
func exactDistance(p, q place) float64 {
	v := sin2(double2{(radians(q.longitude) - radians(p.longitude)) / 2, 0}).hi
	if v == 0 {
		return latitudeDistance(p.latitude, q.latitude)
	}
	lat1, lat2 := radians(p.latitude), radians(q.latitude)
	u := sin2(double2{(lat2 - lat1) / 2, 0}).hi
	return 2 * earthRadius * nearestAsin(math.Sqrt(u*u+cos2(double2{lat1, 0}).hi*cos2(double2{lat2, 0}).hi*v*v))
}

// nearestAsin improves an approximation by a step of Newton's method.
func nearestAsin(y float64) float64 {
	x := math.Asin(y)
	sin, cos := sin2(double2{x, 0}), cos2(double2{x, 0})
	if cos.hi == 0 {
		return x
	}
	return x + (y-sin.hi-sin.lo)/cos.hi
}

func sin2(x double2) double2 { return taylor(x, x, 1) }

func cos2(x double2) double2 { return taylor(x, double2{1, 0}, 0) }

// taylor sums the series of sin or cos, which begins with term, a power of x.
func taylor(x, term double2, power float64) double2 {
	const enough = 1e-25 // far below the last digit of a double
	sum, square := term, x.times(x)
	for math.Abs(term.hi) > enough*math.Abs(sum.hi) {
		power += 2
		term = term.times(square).over(-power * (power - 1))
		sum = sum.plus(term)
	}
	return sum
}

func (a double2) plus(b double2) double2 {
	sum := a.hi + b.hi
	part := sum - a.hi
	lost := (a.hi - (sum - part)) + (b.hi - part)
	return normal(sum, lost+a.lo+b.lo)
}

func (a double2) times(b double2) double2 {
	product := a.hi * b.hi
	return normal(product, math.FMA(a.hi, b.hi, -product)+a.hi*b.lo+a.lo*b.hi)
}

func (a double2) over(n float64) double2 {
	quotient := a.hi / n
	return normal(quotient, (math.FMA(-quotient, n, a.hi)+a.lo)/n)
}

// normal moves what hi can hold of lo into hi.
func normal(hi, lo float64) double2 {
	sum := hi + lo
	return double2{sum, lo - (sum - hi)}
}
