package lua

import "math"

const pi = math.Pi

var huge = math.Inf(1)

// one returns a host function for a function of one number.
func one(f func(float64) float64) Native {
	return func(c Call) int { return c.Return(Number(f(c.Number(1)))) }
}

// two is one for two numbers. As in redis-server, the second one is checked first.
func two(f func(a, b float64) float64) Native {
	return func(c Call) int {
		second := c.Number(2)
		return c.Return(Number(f(c.Number(1), second)))
	}
}

// costly counts the steps of a function that sums a series.
func costly(f Native) Native {
	return func(c Call) int {
		c.Spend(seriesSteps)
		return f(c)
	}
}

var mathFunctions = Functions{
	"abs": one(math.Abs), "ceil": one(math.Ceil), "floor": one(math.Floor), "sqrt": one(math.Sqrt),
	"exp": costly(one(exp)), "log": signed(log), "log10": costly(one(log10)),
	"sin": signed(sin), "cos": signed(cos), "tan": signed(tan),
	"asin": costly(one(asin)), "acos": costly(one(acos)), "atan": costly(one(atan)),
	"sinh": costly(one(sinh)), "cosh": costly(one(cosh)), "tanh": one(tanh),
	"deg":   one(func(f float64) float64 { return f / (math.Pi / 180) }),
	"rad":   one(func(f float64) float64 { return f * (math.Pi / 180) }),
	"atan2": costly(two(atan2)),
	"fmod":  remainder,
	"mod":   remainder,
	"pow":   costly(two(power)),
	"ldexp": func(c Call) int {
		exponent := c.Int32(2)
		return c.Return(Number(math.Ldexp(c.Number(1), exponent)))
	},
	"frexp": func(c Call) int {
		fraction, exponent := math.Frexp(c.Number(1))
		return c.ReturnTwo(Number(fraction), Int(exponent))
	},
	"modf": func(c Call) int {
		f := c.Number(1)
		if math.IsInf(f, 0) {
			return c.ReturnTwo(Number(f), Number(math.Copysign(0, f)))
		}
		whole, fraction := math.Modf(f)
		return c.ReturnTwo(Number(whole), Number(fraction))
	},
	"max": func(c Call) int {
		most := c.Number(1)
		for i := 2; i <= c.n; i++ {
			if f := c.Number(i); f > most {
				most = f
			}
		}
		return c.Return(Number(most))
	},
	"min": func(c Call) int {
		least := c.Number(1)
		for i := 2; i <= c.n; i++ {
			if f := c.Number(i); f < least {
				least = f
			}
		}
		return c.Return(Number(least))
	},
	"random": func(c Call) int {
		f := c.t.Chance.next()
		switch c.n {
		case 0:
			return c.Return(Number(f))
		case 1:
			high := c.Int32(1)
			if high < 1 {
				c.argumentError(1, "interval is empty")
			}
			return c.Return(Number(math.Floor(f*float64(high)) + 1))
		case 2:
			low, high := c.Int32(1), c.Int32(2)
			if low > high {
				c.argumentError(2, "interval is empty")
			}
			return c.Return(Number(math.Floor(f*float64(int32(high-low+1))) + float64(low)))
		}
		return c.Fail("wrong number of arguments")
	},
	"randomseed": func(c Call) int {
		c.t.Chance.Seed(int32(c.Int32(1)))
		return 0
	},
}

// signed is costly(one(f)) for functions that return a negative NaN for invalid arguments, as C does, which is visible
// when it is printed.
func signed(f func(float64) float64) Native {
	return func(c Call) int {
		c.Spend(seriesSteps)
		x := c.Number(1)
		y := f(x)
		if y != y && x == x {
			y = math.Copysign(y, -1)
		}
		return c.Return(Number(y))
	}
}

// remainder is math.fmod.
func remainder(c Call) int {
	return two(func(a, b float64) float64 {
		rest := math.Mod(a, b)
		switch {
		case a != a:
			return a
		case b != b:
			return b
		case rest != rest:
			return math.Copysign(rest, -1)
		}
		return rest
	})(c)
}

// Chance is the random number generator of math.random: lrand48, as in Redis.
type Chance struct{ state uint64 }

// The parameters of the generator.
const (
	chanceFactor = 0x5deece66d
	chanceAdd    = 0xb
	chanceMask   = 1<<48 - 1
	chanceLow    = 0x330e // low bits after seeding
	chanceMax    = math.MaxInt32
)

// NewChance returns the generator of a server that has just started.
func NewChance() Chance { return Chance{0x1234abcd<<16 | chanceLow} }

// Seed resets the generator.
func (c *Chance) Seed(seed int32) { c.state = uint64(uint32(seed))<<16 | chanceLow }

func (c *Chance) next() float64 {
	c.state = (c.state*chanceFactor + chanceAdd) & chanceMask
	return float64(c.state>>17%chanceMax) / chanceMax
}
