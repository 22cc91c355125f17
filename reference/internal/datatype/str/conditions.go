package str

import (
	"bytes"
	"fmt"

	"github.com/zeebo/xxh3"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// Conditions on the value of a key: SET ... IFEQ and similar options, and commands that delete a key if they hold.

// conditionCommands are DIGEST, DELEX and DELIFEQ.
var conditionCommands = []engine.Command{
	{
		Name: "delex", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys:  engine.VaryingKey(engine.ReadWriteKey|engine.DeletesValue, delexAccess),
		Group: "string", Since: "8.4.0",
		Complexity: "O(1) for IFEQ and IFNE, O(N) in the length of the value for IFDEQ and IFDNE",
		Summary:    "Deletes a key, optionally only if its value meets a condition", Run: delex,
	},
	{
		Name: "delifeq", Arity: 3, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.RemoveKey | engine.DeletesValue),
		Group: "string", Since: "9.0.0", Complexity: "O(1)",
		Summary: "Deletes a key if its value equals a string (Valkey)", Run: delifeq,
	},
	{
		Name: "digest", Arity: 2, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "string", Since: "8.4.0", Complexity: "O(N) in the length of the value",
		Summary: "Returns the XXH3 digest of a string, for IFDEQ and IFDNE", Run: digestString,
	},
}

// valueCondition is a condition on the value of a key. The zero value is always true.
type valueCondition struct {
	word  string // IFEQ, IFNE, IFDEQ or IFDNE
	match []byte
}

// conditionWord returns the word in upper case if it is one of these options, otherwise "".
func conditionWord(word []byte) string {
	for _, known := range []string{"IFEQ", "IFNE", "IFDEQ", "IFDNE"} {
		if engine.Is(word, known) {
			return known
		}
	}
	return ""
}

// isLackedBy reports whether the condition is newer than the release that the node emulates.
func (x valueCondition) isLackedBy(c *engine.Call) bool {
	if x.word == "IFEQ" {
		return c.Lacks(release.SetIfEqual)
	}
	return x.word != "" && c.Lacks(release.SetConditions)
}

// needsKey reports whether the condition is false for a missing key.
func (x valueCondition) needsKey() bool { return x.word == "IFEQ" || x.word == "IFDEQ" }

// met evaluates the condition, or replies with an error if its digest is malformed.
func (x valueCondition) met(c *engine.Call, value []byte) (met, ok bool) {
	switch x.word {
	case "":
		return true, true
	case "IFEQ", "IFNE":
		return bytes.Equal(value, x.match) == (x.word == "IFEQ"), true
	}
	if len(engine.CString(x.match, len(x.match))) != digestDigits {
		c.Error(fmt.Sprintf("ERR must be exactly %d hexadecimal characters", digestDigits))
		return false, false
	}
	return bytes.EqualFold(stringDigest(value), x.match) == (x.word == "IFDEQ"), true
}

// digestDigits is the length of a digest.
const digestDigits = 16

// stringDigest returns the XXH3 hash of a string in hexadecimal.
func stringDigest(value []byte) []byte {
	return fmt.Appendf(nil, "%0*x", digestDigits, xxh3.Hash(value))
}

func digestString(c *engine.Call) {
	switch v, found := c.LookupRead(c.Args[1]); {
	case !found:
		c.Reply.Null()
	case v.Kind != keyspace.String:
		c.Error(engine.ErrWrongType)
	default:
		c.Reply.Bulk(stringDigest(v.Str))
	}
}

// delexAccess returns the access of a request: with a condition, it reads the value.
func delexAccess(args [][]byte) engine.Access {
	if len(args) > 2 {
		return engine.ReadWriteKey | engine.DeletesValue
	}
	return engine.RemoveKey | engine.DeletesValue
}

func delex(c *engine.Call) {
	condition := valueCondition{}
	switch len(c.Args) {
	case 2:
	case 4:
		condition = valueCondition{conditionWord(c.Args[2]), c.Args[3]}
	default:
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	}
	v, found := c.LookupWrite(c.Args[1])
	switch {
	case !found:
		c.Reply.Int(0)
		return
	case len(c.Args) == 2:
	case v.Kind != keyspace.String:
		c.Error("ERR Key should be of string type if conditions are specified")
		return
	case condition.word == "":
		c.Error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE")
		return
	}
	deleteIf(c, condition, v.Str)
}

func delifeq(c *engine.Call) {
	switch v, found := c.LookupWrite(c.Args[1]); {
	case !found:
		c.Reply.Int(0)
	case v.Kind != keyspace.String:
		c.Error(engine.ErrWrongType)
	default:
		deleteIf(c, valueCondition{"IFEQ", c.Args[2]}, v.Str)
	}
}

// deleteIf deletes the key of the first argument if the condition holds, and replies whether it did. It propagates the
// result.
func deleteIf(c *engine.Call, condition valueCondition, value []byte) {
	met, ok := condition.met(c, value)
	if !ok {
		return
	}
	if met {
		c.Delete(c.Args[1])
		c.Changed(1)
		c.Rewrite(engine.WordDel, c.Args[1])
	}
	c.Reply.Int(datatype.BoolInt(met))
}
