package command

import (
	"math"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// stringSetCommands are SET and its variants, and commands that delete strings under conditions.
var stringSetCommands = slices.Concat(plainSetCommands, conditionCommands, severalCommands)

var plainSetCommands = []Command{
	{
		Name: "set", Arity: -3, Flags: Write | DenyOOM, Group: "string",
		Keys:  varying(ReadWriteKey|ReturnsValue|UpdatesValue, setAccess),
		Since: "1.0.0", Complexity: "O(1)",
		Summary: "Sets the value of a key, optionally with a condition and a time to live", Run: set,
	},
	{
		Name: "setnx", Arity: 3, Flags: Write | DenyOOM | Fast, Keys: oneKey(OverwriteKey | InsertsValue),
		Group: "string", Since: "1.0.0",
		Complexity: "O(1)", Summary: "Sets the value of a key if the key does not exist", Run: setnx,
	},
	{
		Name: "setex", Arity: 4, Flags: Write | DenyOOM, Keys: oneKey(OverwriteKey | UpdatesValue),
		Group: "string", Since: "2.0.0",
		Complexity: "O(1)", Summary: "Sets the value of a key with a time to live in seconds", Run: setex,
	},
	{
		Name: "psetex", Arity: 4, Flags: Write | DenyOOM, Keys: oneKey(OverwriteKey | UpdatesValue),
		Group: "string", Since: "2.6.0",
		Complexity: "O(1)", Summary: "Sets the value of a key with a time to live in milliseconds", Run: psetex,
	},
	{
		Name: "getset", Arity: 3, Flags: Write | DenyOOM | Fast,
		Keys: oneKey(ReadWriteKey | ReturnsValue | UpdatesValue), Group: "string",
		Since: "1.0.0", Complexity: "O(1)", Summary: "Sets the value of a key and returns the old one", Run: getset,
	},
	{
		Name: "getdel", Arity: 2, Flags: Write | Fast, Keys: oneKey(ReadWriteKey | ReturnsValue | DeletesValue),
		Group: "string", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Returns the value of a key and deletes the key", Run: getdel,
	},
	{
		Name: "getex", Arity: -2, Flags: Write | Fast, Keys: oneKey(ReadWriteKey | ReturnsValue | UpdatesValue),
		Group: "string", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Returns the value of a key, and can change its time to live", Run: getex,
	},
}

// expiryUnit is the form of an expiry.
type expiryUnit uint8

const (
	noExpiry  expiryUnit = iota
	inSeconds            // EX
	inMillis             // PX
	atSeconds            // EXAT
	atMillis             // PXAT
)

// expiryWords has the option for each unit.
var expiryWords = [...]string{inSeconds: "EX", inMillis: "PX", atSeconds: "EXAT", atMillis: "PXAT"}

// optionsOf is the command that the options belong to.
type optionsOf uint8

const (
	ofSet optionsOf = iota
	ofMSetEx
	ofGetEx
)

// stringOptions are the options of SET, MSETEX and GETEX.
type stringOptions struct {
	unit     expiryUnit
	expiry   []byte
	keepTTL  bool // SET ... KEEPTTL
	persist  bool // GETEX ... PERSIST
	ifAbsent bool // NX
	ifThere  bool // XX
	get      bool
	value    valueCondition // SET ... IFEQ and similar
}

// parse parses an option and returns its number of arguments; 0: it is unknown or contradicts an earlier one.
func (o *stringOptions) parse(words [][]byte, of optionsOf) int {
	for unit := inSeconds; unit <= atMillis; unit++ {
		if is(words[0], expiryWords[unit]) {
			if o.keepTTL || o.persist || o.unit != noExpiry && o.unit != unit || len(words) < 2 {
				return 0
			}
			o.unit, o.expiry = unit, words[1]
			return 2
		}
	}
	condition, sets := conditionWord(words[0]), of != ofGetEx
	switch {
	case of == ofSet && condition != "" && len(words) > 1 && !o.ifAbsent && !o.ifThere &&
		(o.value.word == "" || o.value.word == condition):
		o.value = valueCondition{condition, words[1]}
		return 2
	case sets && is(words[0], "NX") && !o.ifThere:
		o.ifAbsent = true
	case sets && is(words[0], "XX") && !o.ifAbsent:
		o.ifThere = true
	case of == ofSet && is(words[0], "GET"):
		o.get = true
	case sets && is(words[0], "KEEPTTL") && o.unit == noExpiry:
		o.keepTTL = true
	case of == ofGetEx && is(words[0], "PERSIST") && o.unit == noExpiry:
		o.persist = true
	default:
		return 0
	}
	return 1
}

// parseAll parses the options from the i-th argument on, or replies with an error.
func (o *stringOptions) parseAll(c *Call, i int, of optionsOf) bool {
	for i < len(c.Args) {
		n := o.parse(c.Args[i:], of)
		if n == 0 || c.lacksCondition(o.value.word) {
			c.Error(errSyntax)
			return false
		}
		i += n
	}
	return true
}

// expiryTime converts an expiry to Unix time, or replies with an error.
func (c *Call) expiryTime(text []byte, unit expiryUnit) (clock.Millis, bool) {
	n, ok := resp.ParseInt(text)
	if !ok {
		c.Error(errNotInteger)
		return 0, false
	}
	at := n
	if unit == inSeconds || unit == atSeconds {
		if n > math.MaxInt64/1000 {
			n = 0
		}
		at = n * 1000
	}
	if n > 0 && (unit == inSeconds || unit == inMillis) {
		at += int64(c.Now.Wall) // an overflow makes it negative
	}
	if n <= 0 || at <= 0 {
		c.Error(errExpireTime(c.Cmd.Name))
		return 0, false
	}
	return clock.Millis(at), true
}

// setAccess returns the access to the key: with GET, SET also returns its value.
func setAccess(args [][]byte) Access {
	if slices.ContainsFunc(args[min(3, len(args)):], func(word []byte) bool { return is(word, "GET") }) {
		return ReadWriteKey | ReturnsValue | UpdatesValue
	}
	return OverwriteKey | UpdatesValue
}

func set(c *Call) {
	if len(c.Args) == 3 && !c.DB.Counts() { // the usual case: overwrite the key without looking it up
		c.Store(c.Args[1], keyspace.Value{Kind: keyspace.String, Str: c.Args[2]})
		c.Changed(1)
		c.OK()
		return
	}
	var o stringOptions
	if o.parseAll(c, 3, ofSet) {
		setString(c, c.Args[2], o)
	}
}

func setex(c *Call) { setString(c, c.Args[3], stringOptions{unit: inSeconds, expiry: c.Args[2]}) }

func psetex(c *Call) { setString(c, c.Args[3], stringOptions{unit: inMillis, expiry: c.Args[2]}) }

// setString is SET with options. It propagates a relative expiry as an absolute one, without GET and conditions on the
// value.
func setString(c *Call, value []byte, o stringOptions) {
	key, at := c.Args[1], clock.Millis(0)
	if o.unit != noExpiry {
		var ok bool
		if at, ok = c.expiryTime(o.expiry, o.unit); !ok {
			return
		}
	}
	_, left := c.DB.Get(c.SlotOf(key), key)
	old, found := c.LookupWrite(key)
	met, ok := o.met(c, old, found || left && o.ifAbsent && c.Defects.Has(defect.ExpiredStopsNX))
	if !ok {
		return
	}
	if o.get {
		if _, ok := replyString(c); !ok {
			return
		}
	}
	if !met {
		if !o.get {
			c.Reply.Null()
		}
		return
	}
	if o.keepTTL {
		at = old.ExpireAt
	}
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: value, ExpireAt: at})
	c.Changed(1)
	switch {
	case o.unit != noExpiry:
		c.notify(config.GenericEvents, "expire", key)
		c.Rewrite(wordSet, key, value, wordPXAT, strconv.AppendInt(nil, int64(at), 10))
	case o.keepTTL && c.Defects.Has(defect.KeepTTLUntold):
		c.Rewrite(wordSet, key, value)
	case o.value.word != "" && o.keepTTL:
		c.Rewrite(wordSet, key, value, wordKeepTTL)
	case o.value.word != "":
		c.Rewrite(wordSet, key, value)
	case o.get:
		c.Rewrite(withoutGet(c.Args)...)
	}
	if !o.get {
		c.OK()
	}
}

// met reports whether the conditions hold for the current value, or replies with an error.
func (o *stringOptions) met(c *Call, old keyspace.Value, found bool) (met, ok bool) {
	switch {
	case o.ifAbsent && found, (o.ifThere || o.value.needsKey()) && !found:
		return false, true
	case !found || o.value.word == "":
		return true, true
	case old.Kind != keyspace.String:
		c.Error(errWrongType)
		return false, false
	}
	return o.value.met(c, old.Str)
}

// Arguments of propagated commands.
var (
	wordDel       = []byte("DEL")
	wordSet       = []byte("SET")
	wordSRem      = []byte("SREM")
	wordHSet      = []byte("HSET")
	wordLPop      = []byte("LPOP")
	wordRPop      = []byte("RPOP")
	wordLMove     = []byte("LMOVE")
	wordRPopLPush = []byte("RPOPLPUSH")
	wordPXAT      = []byte("PXAT")
	wordKeepTTL   = []byte("KEEPTTL")
	wordPersist   = []byte("PERSIST")
	wordPExpireAt = []byte("PEXPIREAT")
)

// withoutGet returns a SET request without its GET options.
func withoutGet(args [][]byte) [][]byte {
	kept := append([][]byte(nil), args[:3]...)
	for _, arg := range args[3:] {
		if !is(arg, "GET") {
			kept = append(kept, arg)
		}
	}
	return kept
}

func setnx(c *Call) {
	if _, found := c.LookupWrite(c.Args[1]); found {
		c.Reply.Int(0)
		return
	}
	c.Store(c.Args[1], keyspace.Value{Kind: keyspace.String, Str: c.Args[2]})
	c.Changed(1)
	c.Reply.Int(1)
}

func getset(c *Call) {
	if _, ok := replyString(c); !ok {
		return
	}
	c.Store(c.Args[1], keyspace.Value{Kind: keyspace.String, Str: c.Args[2], ExpireAt: c.oldExpiry(c.Args[1])})
	c.Changed(1)
	c.Rewrite(wordSet, c.Args[1], c.Args[2])
}

func getdel(c *Call) {
	if found, ok := replyString(c); !found || !ok {
		return
	}
	c.Delete(c.Args[1])
	c.Changed(1)
	if c.rewritten = true; !c.Defects.Has(defect.GetdelStaysHere) {
		c.Rewrite(wordDel, c.Args[1])
	}
}

func getex(c *Call) {
	var o stringOptions
	if !o.parseAll(c, 2, ofGetEx) {
		return
	}
	key, at := c.Args[1], clock.Millis(0)
	if o.unit != noExpiry && c.differs("GETEX checks first") {
		if _, ok := c.expiryTime(o.expiry, o.unit); !ok {
			return
		}
	}
	v, found := c.LookupRead(key)
	switch {
	case !found:
		c.Reply.Null()
		return
	case v.Kind != keyspace.String:
		c.Error(errWrongType)
		return
	}
	if o.unit != noExpiry {
		var ok bool
		if at, ok = c.expiryTime(o.expiry, o.unit); !ok {
			return
		}
	}
	c.Reply.Bulk(v.Str)
	switch {
	case (o.unit == atSeconds || o.unit == atMillis) && c.alreadyExpired(at):
		c.deleteExpired(key)
		c.Changed(1)
		c.Rewrite(wordDel, key)
	case o.unit != noExpiry:
		c.StoreExpiry(key, at)
		c.Changed(1)
		if c.Defects.Has(defect.GetexToldRelative) {
			return // propagate the request unchanged
		}
		c.Rewrite(wordPExpireAt, key, strconv.AppendInt(nil, int64(at), 10))
	case o.persist && v.ExpireAt != 0:
		c.StoreExpiry(key, 0)
		c.Changed(1)
		if c.rewritten = true; !c.Defects.Has(defect.GetexPersistUntold) {
			c.Rewrite(wordPersist, key)
		}
	}
}
