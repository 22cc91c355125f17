package engine

import (
	"bytes"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// sharedFlags are the last ASKING and READONLY of any client, for the defects that apply them to all clients.
type sharedFlags struct{ asking, readOnly bool }

// gatherDistorted is gather for a node with defects: it collects the true facts, and then applies the defects to them.
func (e *Engine) gatherDistorted(c *Call, f *facts) {
	var keys keyWalk
	keys.begin(c)
	first, ok := keys.next()
	if e.misrouted(c.Cmd) {
		return // as if there were no keys
	}
	shared := e.sharedFlags
	e.sharedFlags.asking = false
	if ok && len(first) == 0 && e.Defects.Has(defect.EmptyKeyAnywhere) {
		return
	}
	if ok && c.Cmd.Flags.Has(ShardChannel) && e.Defects.Has(defect.ChannelTagsIgnored) {
		c.first, c.firstSlot = first, slot.Slot(slot.CRC16(first)%slot.Count) // gather does not hash c.first again
	}
	readOnly := c.Session.ReadOnly
	c.Session.ReadOnly = readOnly || shared.readOnly
	e.gather(c, f)
	c.Session.ReadOnly = readOnly
	f.asking = f.asking || shared.asking
	if !f.hasKeys {
		return
	}
	f.hasKeys = f.owner != nil || !e.Defects.Has(defect.NoOwnerNoError)
	if f.owner != nil || e.Differs(release.CrossSlotFirst) {
		e.distortKeys(c, f)
	}
	e.distortState(c, f)
	e.distortOwner(c, f)
}

// distortKeys applies the defects about the keys of a request.
func (e *Engine) distortKeys(c *Call, f *facts) {
	has := e.Defects.Has
	if f.crossed {
		return
	}
	if f.importing && !c.Cmd.Flags.Has(AsksItself) && has(defect.OneKeyTriesAgain) {
		f.several, f.missing = true, f.missing || !e.seemsToExist(c.firstSlot, c.first)
	}
	f.crossed = e.mistakesValues(c)
	e.distortOpenSlot(f)
}

// distortOpenSlot applies the defects that ignore or confuse the state of a slot.
func (e *Engine) distortOpenSlot(f *facts) {
	has := e.Defects.Has
	if has(defect.NoTryAgain) {
		f.present, f.several = f.present && !f.missing, false
	}
	if f.importing && has(defect.ImportedStays) {
		f.migrates = false
	}
	switch {
	case !f.migrating:
	case f.channels:
		f.missing = has(defect.ShardChannelsAsk)
	case has(defect.NoAsk), f.queued != nil && has(defect.ExecIgnoresOpen):
		f.missing = false
	case !f.missing && has(defect.AskForPresent):
		f.missing, f.present = true, false
	case f.present && f.writes && has(defect.MigratingRefusesWrites):
		f.missing = true // answered by TRYAGAIN
	}
}

// distortState applies the defects about ASKING and about a cluster that is down.
func (e *Engine) distortState(c *Call, f *facts) {
	has := e.Defects.Has
	if has(defect.AskingIgnored) {
		f.asking = c.Cmd.Flags.Has(AsksItself)
	}
	if has(defect.ImportWithoutAsking) {
		f.asking = true
	}
	switch {
	case e.Cluster.Up(), has(defect.DownServes):
		f.down = false
	case f.channels:
		f.down = f.down || has(defect.ShardChannelsDown)
	case e.replica && has(defect.DownReplicaReads), f.queued != nil && has(defect.ExecWhileDown):
		f.down = false
	case has(defect.DownBeforeCrossSlot):
		f.crossed = false
	}
	if has(defect.DownReadsRefused) || e.replica && has(defect.ReplicasDownRefuse) {
		f.readsWhenDown = false
	}
}

// distortOwner applies the defects about which nodes serve a slot.
func (e *Engine) distortOwner(c *Call, f *facts) {
	has, s, name := e.Defects.Has, c.Session, c.Cmd.Name
	if name == "spublish" && has(defect.ReplicaSendsChannelsOn) {
		f.channels = false
	}
	switch {
	case e.replica && has(defect.OrphansRedirect) && e.Host.PrimaryLink().State != replication.Connected.String():
		f.readOnly = false
	case has(defect.ReadsUnasked):
		f.readOnly = true
	case has(defect.ReadOnlyIgnored):
		f.readOnly = false
	}
	switch {
	case c.InScript && has(defect.ScriptsWriteOnReplica):
		f.anyWrites = false
	case name == "xread" && has(defect.ReplicaReadsNoStreams):
		f.anyWrites = true
	case s.ReadOnly && has(defect.ReadOnlyWrites):
		f.anyWrites = false
	case e.takesForWrite(c.Cmd):
		f.anyWrites = true
	case has(defect.ExecWritesOnReplica):
		f.anyWrites = f.writes
	}
	if e.Cluster.Myself().Primary != nil && has(defect.ReadOnlyAnywhere) {
		f.replicaOfOwner = true
	}
	if has(defect.RedirectsNothing) || name == "exec" && has(defect.ExecStays) ||
		f.channels && has(defect.ShardSubscribeAnywhere) || s.held && has(defect.HeldWritesStay) {
		f.ours = true
	}
}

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

// seemsToExist is exists with the defect that counts expired keys.
func (e *Engine) seemsToExist(at slot.Slot, key []byte) bool {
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
	case len(key) == 0: // it has no address by which to find it
		return false
	case c.Cmd.Name == "sort" && e.Defects.Has(defect.SortStoresAnywhere):
		option = "STORE"
	case !e.Defects.Has(defect.StoreDistAnywhere):
		return false
	}
	at := slices.IndexFunc(c.Args, func(word []byte) bool { return len(word) > 0 && &word[0] == &key[0] })
	return at > 0 && Is(c.Args[at-1], option)
}

// endsInError reports whether the last reply is an error.
func endsInError(replies []byte) bool {
	line := bytes.TrimSuffix(replies, []byte("\r\n"))
	return bytes.HasPrefix(line[bytes.LastIndexByte(line, '\n')+1:], []byte{'-'})
}

// redirectOtherSlots implements the defect that unblocks clients of other slots too.
func (e *Engine) redirectOtherSlots(gone *slot.Set) {
	if !e.Defects.Has(defect.AllWaitersGo) {
		return
	}
	for _, s := range append([]*Session(nil), e.blocked...) {
		if s.wait.keys != nil && !gone.Has(e.SlotOf(s.wait.keys.keys[0])) {
			s.lateReply().Error(errUnblocked)
			e.Unblock(s)
		}
	}
}
