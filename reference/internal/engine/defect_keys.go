package engine

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// OldExpiry returns the expiry of a key that is about to be replaced, for the defect that keeps it.
func (c *Call) OldExpiry(key []byte) clock.Millis {
	if !c.Defects.Has(defect.ReplacedKeepTTL) {
		return 0
	}
	v, _ := c.LookupWrite(key)
	return v.ExpireAt
}

// watchedText returns the string of a watched key, for the defect that ignores writes of the same value.
func (c *Call) watchedText(key []byte) []byte {
	if len(c.watched) == 0 || !c.Defects.Has(defect.SameValueUnwatched) {
		return nil
	}
	v, _ := c.DB.Get(c.SlotOfKey(key), key)
	return append([]byte(nil), v.Str...)
}

// overlooksChange reports whether a change of a key does not affect the clients that watch it.
func (e *Engine) overlooksChange(key []byte) bool {
	c := &e.call[0]
	switch {
	case e.replica && e.Defects.Has(defect.ReplicatedUnwatched):
		return true
	case c.Cmd == nil:
		return false
	case c.Cmd.Group == "scripting":
		return e.Defects.Has(defect.ScriptsUnwatched)
	}
	return strings.HasPrefix(c.Cmd.Name, "rename") && e.Defects.Has(defect.RenamedUnwatched) &&
		string(c.Args[2]) == string(key)
}

// scanByNumber is SCAN with the number of visited keys as cursor.
func (c *Call) scanByNumber(o *ScanOptions, cursor uint64) (next uint64, found [][]byte) {
	passed := uint64(0)
	c.DB.Each(func(at slot.Slot, key []byte, v keyspace.Value) bool {
		switch {
		case c.DB.Hidden(at):
			return true
		case passed < cursor:
		case passed == cursor+uint64(o.Visits()):
			next = passed
			return false
		case o.admits(key, v) && !c.isExpired(v.ExpireAt):
			found = append(found, append([]byte(nil), key...))
		}
		passed++
		return true
	})
	return next, found
}

// distortGetKeys changes the keys that COMMAND GETKEYS has found in a request.
func (e *Engine) distortGetKeys(cmd *Command, request, found [][]byte) [][]byte {
	after := func(word string) [][]byte { // its first occurrence, at any position
		return request[1+slices.IndexFunc(request, func(arg []byte) bool { return Is(arg, word) }):]
	}
	switch has := e.Defects.Has; {
	case cmd.Name == "sort" && len(found) == 2 && has(defect.GetKeysReturnsFirstStore):
		found[1] = after("STORE")[0]
	case cmd.Name == "xreadgroup" && has(defect.GroupTakenForStreams):
		rest := after("STREAMS")
		return rest[:len(rest)/2]
	case cmd.Name == "migrate" && len(request[3]) == 0 && has(defect.PasswordTakenForKeys):
		return after("KEYS")
	case cmd.Name == "migrate" && len(request[3]) > 0 && has(defect.GetKeysOmitsMigrateKey),
		cmd.Name == "sort_ro" && has(defect.GetKeysOmitsSortRO),
		cmd.Name == "lcs" && has(defect.GetKeysOmitsLCS):
		return nil
	case cmd.Keys.First > 0 && cmd.Keys.Counted != nil && len(found) > 256 && has(defect.ManyKeysLoseFirst):
		found[0] = request[0]
	}
	return found
}

// reviveExpired gives an expired key a little more time.
func (c *Call) reviveExpired(key []byte) {
	if v, there := c.DB.Get(c.SlotOfKey(key), key); there && c.isExpired(v.ExpireAt) {
		c.DB.SetExpiry(c.SlotOfKey(key), key, c.Now.Wall+1)
	}
}
