package str

import (
	"math"
	"math/big"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// boundedCounterCommands is INCREX: counters with bounds and an expiry (Redis 8.8).
var boundedCounterCommands = []engine.Command{{
	Name: "increx", Arity: -2, Flags: engine.Write | engine.DenyOOM | engine.Fast,
	Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
	Group: "string", Since: "8.8.0", Complexity: "O(1)",
	Summary: "Adds to a number within bounds, can set its time to live, and returns the new value and the difference",
	Run:     increx,
}}

// counting is the kind of numbers of a request: 64-bit integers, or decimals as in INCRBYFLOAT.
type counting struct {
	decimal     bool
	least, most *big.Float
	step        *big.Float
}

// integerPrecision is enough for sums and differences of 64-bit integers.
const integerPrecision = 128

func countingIn(decimal bool) *counting {
	k := &counting{decimal: decimal}
	if decimal {
		k.most = new(big.Float).SetPrec(engine.FloatPrecision).SetMode(big.ToZero)
		k.most.SetMantExp(new(big.Float).SetPrec(engine.FloatPrecision).SetUint64(math.MaxUint64),
			engine.FloatMaxExponent-64)
		k.most.SetMode(big.ToNearestEven)
		k.least = new(big.Float).Neg(k.most)
		return k
	}
	k.least = new(big.Float).SetPrec(integerPrecision).SetInt64(math.MinInt64)
	k.most = new(big.Float).SetPrec(integerPrecision).SetInt64(math.MaxInt64)
	return k
}

// parse parses a number.
func (k *counting) parse(text []byte) (*big.Float, bool) {
	if k.decimal {
		f := new(big.Float).SetPrec(engine.FloatPrecision)
		return f, engine.ParseFloat(f, text)
	}
	n, ok := resp.ParseInt(text)
	return new(big.Float).SetPrec(integerPrecision).SetInt64(n), ok
}

// text formats a number.
func (k *counting) text(f *big.Float) []byte {
	if k.decimal {
		return datatype.AppendFloat(nil, f)
	}
	return f.Append(nil, 'f', 0)
}

// fits reports whether a number is valid for its kind.
func (k *counting) fits(f *big.Float) bool {
	if k.decimal {
		return !f.IsInf() && f.MantExp(nil) <= engine.FloatMaxExponent
	}
	_, accuracy := f.Int64()
	return accuracy == big.Exact
}

// reply writes a number as a reply.
func (k *counting) reply(w *resp.Writer, f *big.Float) {
	switch text := k.text(f); {
	case !k.decimal:
		n, _ := f.Int64()
		w.Int(n)
	case w.Proto == 3:
		w.Buf = append(append(append(w.Buf, ','), text...), "\r\n"...)
	default:
		w.Bulk(text)
	}
}

// increxOptions has the arguments of INCREX.
type increxOptions struct {
	*counting
	saturate bool // stop at the bound instead of rejecting the step
	ifNone   bool // ENX: keep an existing expiry
	persist  bool
	unit     engine.ExpiryUnit
	expiry   []byte
}

// increxArgs parses the arguments, or replies with an error.
func increxArgs(c *engine.Call) (o increxOptions, ok bool) {
	var least, most []byte
	for i := 2; i < len(c.Args); i++ {
		word, more := c.Args[i], i+1 < len(c.Args)
		unit := expiryUnitOf(word)
		takesNext := true
		switch {
		case more && o.counting == nil && (engine.Is(word, "BYINT") || engine.Is(word, "BYFLOAT")):
			if !stepArg(c, &o, i) {
				return o, false
			}
		case more && least == nil && engine.Is(word, "LBOUND"):
			least = c.Args[i+1]
		case more && most == nil && engine.Is(word, "UBOUND"):
			most = c.Args[i+1]
		case more && unit != engine.NoExpiry && o.unit == engine.NoExpiry && !o.persist:
			o.unit, o.expiry = unit, c.Args[i+1]
		default:
			takesNext = false
			if !o.flag(word) {
				c.Error(engine.ErrSyntax)
				return o, false
			}
		}
		i += engine.CountTrue(takesNext)
	}
	if o.counting == nil {
		o.counting = countingIn(false)
		o.step, _ = o.parse([]byte("1"))
	}
	return o, boundsArgs(c, &o, least, most)
}

// expiryUnitOf returns the unit of an option such as EX.
func expiryUnitOf(word []byte) engine.ExpiryUnit {
	for unit := engine.InSeconds; unit <= engine.AtMillis; unit++ {
		if engine.Is(word, engine.ExpiryWords[unit]) {
			return unit
		}
	}
	return engine.NoExpiry
}

// flag parses an option without a value.
func (o *increxOptions) flag(word []byte) bool {
	switch {
	case engine.Is(word, "SATURATE") && !o.saturate:
		o.saturate = true
	case engine.Is(word, "ENX") && !o.ifNone && !o.persist:
		o.ifNone = true
	case engine.Is(word, "PERSIST") && !o.persist && o.unit == engine.NoExpiry && !o.ifNone:
		o.persist = true
	default:
		return false
	}
	return true
}

// stepArg parses BYINT or BYFLOAT.
func stepArg(c *engine.Call, o *increxOptions, i int) (ok bool) {
	o.counting = countingIn(engine.Is(c.Args[i], "BYFLOAT"))
	o.step, ok = o.parse(c.Args[i+1])
	switch {
	case !ok && o.decimal:
		c.Error("ERR Increment is not a valid float")
	case !ok:
		c.Error("ERR Increment is not an integer or out of range")
	case o.step.IsInf():
		c.Error("ERR BYFLOAT increment cannot be Infinity")
		return false
	}
	return ok
}

// boundsArgs parses LBOUND and UBOUND, and checks for contradictions.
func boundsArgs(c *engine.Call, o *increxOptions, least, most []byte) bool {
	for _, bound := range []struct {
		name string
		text []byte
		is   **big.Float
	}{{"LBOUND", least, &o.least}, {"UBOUND", most, &o.most}} {
		if bound.text == nil {
			continue
		}
		f, ok := o.parse(bound.text)
		switch {
		case !ok && o.decimal:
			c.Error("ERR " + bound.name + " is not a valid float")
			return false
		case !ok:
			c.Error("ERR " + bound.name + " is not an integer or out of range")
			return false
		}
		*bound.is = f
	}
	switch {
	case o.least.Cmp(o.most) > 0:
		c.Error("ERR LBOUND can't be greater than UBOUND")
		return false
	case o.ifNone && o.unit == engine.NoExpiry:
		c.Error("ERR ENX flag requires an expiration")
		return false
	}
	return true
}

// add returns the sum. If that is out of bounds, it returns the bound with SATURATE, and otherwise ok is false.
func (o *increxOptions) add(old *big.Float) (sum *big.Float, ok bool) {
	sum = new(big.Float).SetPrec(old.Prec()).Add(old, o.step)
	switch {
	case sum.Cmp(o.most) > 0 && o.saturate:
		return o.most, true
	case sum.Cmp(o.least) < 0 && o.saturate:
		return o.least, true
	case sum.Cmp(o.most) > 0, sum.Cmp(o.least) < 0:
		return old, false
	}
	return sum, o.fits(sum)
}

func increx(c *engine.Call) {
	o, ok := increxArgs(c)
	if !ok {
		return
	}
	key, at := c.Args[1], clock.Millis(0)
	if o.unit != engine.NoExpiry {
		if at, ok = expiryTime(c, o.expiry, o.unit); !ok {
			return
		}
	}
	v, found, ok := lookupString(c, key)
	if !ok {
		return
	}
	old, _ := o.parse([]byte("0"))
	if found {
		if old, ok = o.parse(v.Str); !ok {
			c.Error(notANumber(o.decimal))
			return
		}
	}
	if old.IsInf() {
		c.Error("ERR value cannot be Infinity")
		return
	}
	sum, added := o.add(old)
	step := new(big.Float).SetPrec(old.Prec()).Sub(sum, old)
	switch {
	case !o.fits(step) && o.decimal:
		c.Error("ERR applied increment would be Infinity")
		return
	case !o.fits(step):
		c.Error("ERR applied increment would overflow")
		return
	}
	c.Reply.Array(2)
	o.reply(c.Reply, sum)
	o.reply(c.Reply, step)
	if added {
		storeCounted(c, key, o.text(sum), v.ExpireAt, at, &o)
	}
}

func notANumber(decimal bool) string {
	if decimal {
		return engine.ErrNotFloat
	}
	return engine.ErrNotInteger
}

// storeCounted stores the sum. It propagates the result, so that replicas do not repeat the arithmetic.
func storeCounted(c *engine.Call, key, text []byte, expiry, next clock.Millis, o *increxOptions) {
	sets := next != 0 && (!o.ifNone || expiry == 0)
	if sets && c.AlreadyExpired(next) {
		if c.Delete(key) {
			c.Changed(1)
			c.Rewrite(engine.WordDel, key)
		}
		return
	}
	event := "incrby"
	if o.decimal {
		event = "incrbyfloat"
	}
	persists := o.persist && expiry != 0
	switch {
	case sets:
		expiry = next
	case o.persist:
		expiry = 0
	}
	c.NameEvent(event)
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: text, ExpireAt: expiry})
	c.Changed(1)
	switch {
	case sets:
		c.Notify(config.GenericEvents, "expire", key)
		c.Rewrite(engine.WordSet, key, text, engine.WordPXAT, strconv.AppendInt(nil, int64(next), 10))
	case o.persist:
		if persists {
			c.Notify(config.GenericEvents, "persist", key)
		}
		c.Rewrite(engine.WordSet, key, text)
	default:
		c.Rewrite(engine.WordSet, key, text, wordKeepTTL)
	}
}
