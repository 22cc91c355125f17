package command

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// misrouted reports whether a defect makes the node run a command for any slot.
func (e *Engine) misrouted(cmd *Command) bool {
	switch {
	case cmd.Flags.Has(RunsScript):
		named := cmd.Name != "eval" && cmd.Name != "eval_ro"
		return e.Defects.Has(defect.ScriptAnywhere) || named && e.Defects.Has(defect.FunctionsAnywhere)
	case cmd.Keys.Counted != nil:
		return e.Defects.Has(defect.CountedKeysAnywhere)
	case cmd.Keys.Keyword != nil:
		return e.Defects.Has(defect.KeywordKeysAnywhere)
	case cmd.Name == "watch":
		return e.Defects.Has(defect.WatchAnywhere)
	case cmd.Name == "geopos", cmd.Name == "geohash", cmd.Name == "geodist":
		return e.Defects.Has(defect.GeoReadsAnywhere)
	}
	return e.Defects.Has(defect.SubcommandsAnywhere) && strings.Contains(cmd.Name, "|") ||
		e.Defects.Has(defect.MemoryUsageAnywhere) && cmd.Name == "memory|usage" ||
		e.Defects.Has(defect.RestoresAnywhere) && cmd.Flags.Has(AsksItself)
}

// redirectsFirst reports whether a defect redirects a request that its user may not send.
func (e *Engine) redirectsFirst(r *Request) bool {
	return e.Defects.Has(defect.RightsAfterRedirection) && e.Cluster != nil && r.key != nil && !e.Cluster.Owns(r.slot)
}

// takesForWrite reports whether a defect makes the node treat a command as a write.
func (e *Engine) takesForWrite(cmd *Command) bool {
	return e.Defects.Has(defect.ReadsTakenForWrites) && (strings.HasSuffix(cmd.Name, "_ro") || cmd.Name == "pfcount") ||
		e.Defects.Has(defect.ScriptsAreWrites) && cmd.Flags.Has(RunsScript) ||
		e.Defects.Has(defect.ExecIsWrite) && cmd.Name == "exec"
}

// mistakesValues reports whether a defect takes the values of MSET for keys in other slots.
func (e *Engine) mistakesValues(c *Call) bool {
	return c.Cmd.Name == "mset" && e.Defects.Has(defect.ValuesAreKeys) &&
		slices.ContainsFunc(c.Args[2:], func(word []byte) bool { return e.SlotOf(word) != c.firstSlot })
}

// isThere reports whether a key of an open slot is on this node.
func (e *Engine) isThere(at slot.Slot, key []byte) bool {
	if e.Defects.Has(defect.ExpiredIsThere) {
		_, there := e.DB.Get(at, key)
		return there
	}
	return e.exists(at, key)
}

// overlooks reports whether a defect makes the node ignore a further key of a request.
func (e *Engine) overlooks(c *Call, key []byte) bool {
	option := "STOREDIST"
	switch {
	case c.Cmd.Name == "brpop":
		return e.Defects.Has(defect.BrpopChecksFirst)
	case c.Cmd.Name == "sort" && e.Defects.Has(defect.SortStoresAnywhere):
		option = "STORE"
	case !e.Defects.Has(defect.StoreDistAnywhere):
		return false
	}
	at := slices.IndexFunc(c.Args, func(word []byte) bool { return len(word) > 0 && &word[0] == &key[0] })
	return at > 0 && is(c.Args[at-1], option)
}

// InOneSlot implements the defect that treats all keys of a transaction in the append-only file as keys of the first
// one's slot, until undo is called.
func (e *Engine) InOneSlot(transaction [][][]byte) (undo func()) {
	before := e.wrongSlot
	if len(transaction) > 1 && e.Defects.Has(defect.FileInOneSlot) {
		for _, args := range transaction {
			var keys keyWalk
			if cmd, _ := e.names.lookup(args); cmd != nil {
				keys.enter(cmd, args)
			}
			if first, ok := keys.next(); ok {
				e.wrongSlot = func([]byte) slot.Slot { return slot.Of(first) }
				break
			}
		}
	}
	return func() { e.wrongSlot = before }
}
