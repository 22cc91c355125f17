package str

import (
	"math"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// stringSetCommands are SET and its variants, and commands that delete strings under conditions.
var stringSetCommands = slices.Concat(plainSetCommands, conditionCommands, severalCommands)

var plainSetCommands = []engine.Command{
	{
		Name: "set", Arity: -3, Flags: engine.Write | engine.DenyOOM,
		Group:      "string",
		Keys:       engine.VaryingKey(engine.ReadWriteKey|engine.ReturnsValue|engine.UpdatesValue, setAccess),
		Since:      "1.0.0",
		Complexity: "O(1)", Summary: "Sets the value of a key, optionally with a condition and a time to live",
		Run: set,
	},
	{
		Name: "setnx", Arity: 3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.OverwriteKey | engine.InsertsValue),
		Group: "string", Since: "1.0.0", Complexity: "O(1)",
		Summary: "Sets the value of a key if the key does not exist", Run: setnx,
	},
	{
		Name: "setex", Arity: 4, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.OverwriteKey | engine.UpdatesValue),
		Group: "string", Since: "2.0.0", Complexity: "O(1)",
		Summary: "Sets the value of a key with a time to live in seconds", Run: setex,
	},
	{
		Name: "psetex", Arity: 4, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.OverwriteKey | engine.UpdatesValue),
		Group: "string", Since: "2.6.0", Complexity: "O(1)",
		Summary: "Sets the value of a key with a time to live in milliseconds", Run: psetex,
	},
	{
		Name: "getset", Arity: 3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "string", Since: "1.0.0", Complexity: "O(1)", Summary: "Sets the value of a key and returns the old one",
		Run: getset,
	},
	{
		Name: "getdel", Arity: 2, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "string", Since: "6.2.0", Complexity: "O(1)", Summary: "Returns the value of a key and deletes the key",
		Run: getdel,
	},
	{
		Name: "getex", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "string", Since: "6.2.0", Complexity: "O(1)",
		Summary: "Returns the value of a key, and can change its time to live", Run: getex,
	},
}

// optionsOf is the command that the options belong to.
type optionsOf uint8

const (
	ofSet optionsOf = iota
	ofMSetEx
	ofGetEx
)

// stringOptions are the options of SET, MSETEX and GETEX.
type stringOptions struct {
	unit     engine.ExpiryUnit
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
	for unit := engine.InSeconds; unit <= engine.AtMillis; unit++ {
		if engine.Is(words[0], engine.ExpiryWords[unit]) {
			if o.keepTTL || o.persist || o.unit != engine.NoExpiry && o.unit != unit || len(words) < 2 {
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
	case sets && engine.Is(words[0], "NX") && !o.ifThere:
		o.ifAbsent = true
	case sets && engine.Is(words[0], "XX") && !o.ifAbsent:
		o.ifThere = true
	case of == ofSet && engine.Is(words[0], "GET"):
		o.get = true
	case sets && engine.Is(words[0], "KEEPTTL") && o.unit == engine.NoExpiry:
		o.keepTTL = true
	case of == ofGetEx && engine.Is(words[0], "PERSIST") && o.unit == engine.NoExpiry:
		o.persist = true
	default:
		return 0
	}
	return 1
}

// parseAll parses the options from the i-th argument on, or replies with an error.
func (o *stringOptions) parseAll(c *engine.Call, i int, of optionsOf) bool {
	for i < len(c.Args) {
		n := o.parse(c.Args[i:], of)
		if n == 0 || o.value.isLackedBy(c) {
			c.Error(engine.ErrSyntax)
			return false
		}
		i += n
	}
	return true
}

// expiryTime converts an expiry to Unix time, or replies with an error.
func expiryTime(c *engine.Call, text []byte, unit engine.ExpiryUnit) (clock.Millis, bool) {
	n, ok := resp.ParseInt(text)
	if !ok {
		c.Error(engine.ErrNotInteger)
		return 0, false
	}
	at := n
	if unit == engine.InSeconds || unit == engine.AtSeconds {
		if n > math.MaxInt64/1000 {
			n = 0
		}
		at = n * 1000
	}
	if n > 0 && (unit == engine.InSeconds || unit == engine.InMillis) {
		at += int64(c.Now.Wall) // an overflow makes it negative
	}
	if n <= 0 || at <= 0 {
		c.Error(engine.ErrExpireTime(c.Cmd.Name))
		return 0, false
	}
	return clock.Millis(at), true
}

// setAccess returns the access to the key: with GET, SET also returns its value.
func setAccess(args [][]byte) engine.Access {
	if slices.ContainsFunc(args[min(3, len(args)):], func(word []byte) bool { return engine.Is(word, "GET") }) {
		return engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue
	}
	return engine.OverwriteKey | engine.UpdatesValue
}

func set(c *engine.Call) {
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

func setex(c *engine.Call) {
	setString(c, c.Args[3], stringOptions{unit: engine.InSeconds, expiry: c.Args[2]})
}

func psetex(c *engine.Call) {
	setString(c, c.Args[3], stringOptions{unit: engine.InMillis, expiry: c.Args[2]})
}

// setString is SET with options. It propagates a relative expiry as an absolute one, without GET and conditions on the
// value.
func setString(c *engine.Call, value []byte, o stringOptions) {
	key, at := c.Args[1], clock.Millis(0)
	if o.unit != engine.NoExpiry {
		var ok bool
		if at, ok = expiryTime(c, o.expiry, o.unit); !ok {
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
	case o.unit != engine.NoExpiry:
		c.Notify(config.GenericEvents, "expire", key)
		c.Rewrite(engine.WordSet, key, value, engine.WordPXAT, strconv.AppendInt(nil, int64(at), 10))
	case o.keepTTL && c.Defects.Has(defect.KeepTTLNotReplicated):
		c.Rewrite(engine.WordSet, key, value)
	case o.value.word != "" && o.keepTTL:
		c.Rewrite(engine.WordSet, key, value, wordKeepTTL)
	case o.value.word != "":
		c.Rewrite(engine.WordSet, key, value)
	case o.get:
		c.Rewrite(withoutGet(c.Args)...)
	}
	if !o.get {
		c.OK()
	}
}

// met reports whether the conditions hold for the current value, or replies with an error.
func (o *stringOptions) met(c *engine.Call, old keyspace.Value, found bool) (met, ok bool) {
	switch {
	case o.ifAbsent && found, (o.ifThere || o.value.needsKey()) && !found:
		return false, true
	case !found || o.value.word == "":
		return true, true
	case old.Kind != keyspace.String:
		c.Error(engine.ErrWrongType)
		return false, false
	}
	return o.value.met(c, old.Str)
}

// Arguments of propagated commands.
var (
	wordKeepTTL = []byte("KEEPTTL")
	wordPersist = []byte("PERSIST")
)

// withoutGet returns a SET request without its GET options.
func withoutGet(args [][]byte) [][]byte {
	kept := append([][]byte(nil), args[:3]...)
	for _, arg := range args[3:] {
		if !engine.Is(arg, "GET") {
			kept = append(kept, arg)
		}
	}
	return kept
}

func setnx(c *engine.Call) {
	if _, found := c.LookupWrite(c.Args[1]); found {
		c.Reply.Int(0)
		return
	}
	c.Store(c.Args[1], keyspace.Value{Kind: keyspace.String, Str: c.Args[2]})
	c.Changed(1)
	c.Reply.Int(1)
}

func getset(c *engine.Call) {
	if _, ok := replyString(c); !ok {
		return
	}
	c.Store(c.Args[1], keyspace.Value{Kind: keyspace.String, Str: c.Args[2], ExpireAt: c.OldExpiry(c.Args[1])})
	c.Changed(1)
	c.Rewrite(engine.WordSet, c.Args[1], c.Args[2])
}

func getdel(c *engine.Call) {
	if found, ok := replyString(c); !found || !ok {
		return
	}
	c.Delete(c.Args[1])
	c.Changed(1)
	c.Rewritten = true
	if !c.Defects.Has(defect.GetdelNotReplicated) {
		c.Rewrite(engine.WordDel, c.Args[1])
	}
}

func getex(c *engine.Call) {
	var o stringOptions
	if !o.parseAll(c, 2, ofGetEx) {
		return
	}
	key, at := c.Args[1], clock.Millis(0)
	if o.unit != engine.NoExpiry && c.Differs(release.GetExChecksFirst) {
		if _, ok := expiryTime(c, o.expiry, o.unit); !ok {
			return
		}
	}
	v, found := c.LookupRead(key)
	switch {
	case !found:
		c.Reply.Null()
		return
	case v.Kind != keyspace.String:
		c.Error(engine.ErrWrongType)
		return
	}
	if o.unit != engine.NoExpiry {
		var ok bool
		if at, ok = expiryTime(c, o.expiry, o.unit); !ok {
			return
		}
	}
	c.Reply.Bulk(v.Str)
	switch {
	case (o.unit == engine.AtSeconds || o.unit == engine.AtMillis) && c.AlreadyExpired(at):
		c.DeleteExpired(key)
		c.Changed(1)
		c.Rewrite(engine.WordDel, key)
	case o.unit != engine.NoExpiry:
		c.StoreExpiry(key, at)
		c.Changed(1)
		if c.Defects.Has(defect.GetexReplicatedRelative) {
			return // propagate the request unchanged
		}
		c.Rewrite(engine.WordPExpireAt, key, strconv.AppendInt(nil, int64(at), 10))
	case o.persist && v.ExpireAt != 0:
		c.StoreExpiry(key, 0)
		c.Changed(1)
		c.Rewritten = true
		if !c.Defects.Has(defect.GetexPersistNotReplicated) {
			c.Rewrite(wordPersist, key)
		}
	}
}
