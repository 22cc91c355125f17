package command

import (
	"fmt"
	"math"
	"net/netip"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// replicationCommands are the commands between replicas and primaries, and WAIT.
var replicationCommands = []Command{
	{
		Name: "psync", Arity: -3, Flags: Admin | NoScript | NoAsyncLoading | NoMulti | Dangerous,
		Group: "server", Since: "2.8.0",
		Summary: "Starts replication to this connection, from the replica's offset if possible", Run: psync,
	},
	{
		Name: "sync", Arity: 1, Flags: Admin | NoScript | NoAsyncLoading | NoMulti | Dangerous,
		Group: "server", Since: "1.0.0",
		Summary: "Starts replication to this connection with a snapshot", Run: sync,
	},
	{
		Name: "replconf", Arity: -1, Flags: Admin | NoScript | Loading | Stale | AllowBusy | Dangerous,
		Group: "server", Since: "3.0.0",
		Complexity: "O(1)", Summary: "Exchanges settings and offsets between a replica and its primary", Run: replconf,
	},
	{
		Name: "wait", Arity: 3, Flags: NoScript | Connection, Group: "generic", Since: "3.0.0", Complexity: "O(1)",
		Summary: "Waits until enough replicas have acknowledged the writes of this connection",
		Tips:    []string{"request_policy:all_shards", "response_policy:agg_min"}, Run: waitForReplicas,
	},
	{
		Name: "role", Arity: 1, Flags: NoScript | Loading | Stale | Fast | AdminCategory | Dangerous,
		Group: "server", Since: "2.8.12",
		Complexity: "O(1)", Summary: "Returns the replication role of this node with its state", Run: role,
	},
	{
		Name: "replicaof", Arity: 3, Flags: Admin | NoScript | Stale | NoAsyncLoading | Dangerous,
		Group: "server", Since: "5.0.0",
		Complexity: "O(1)", Summary: "Makes this node a replica of another one, or a primary; not in a cluster",
		Run: replicaOf,
	},
	{
		Name: "slaveof", Arity: 3, Flags: Admin | NoScript | Stale | NoAsyncLoading | Dangerous,
		Group: "server", Since: "1.0.0",
		Complexity: "O(1)",
		Summary:    "Makes this node a replica of another one, or a primary; the old name of REPLICAOF",
		Run:        replicaOf,
	},
	{
		Name: "failover", Arity: -1, Flags: Admin | NoScript | Stale | Dangerous, Group: "server", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Swaps the roles of this primary and a replica; not in a cluster",
		Run: failOver,
	},
}

// ReplicaLink is a replica as its primary sees it.
type ReplicaLink struct {
	ListeningPort string
	IP            string // replica-announce-ip; empty: not announced
	Online        bool   // it receives the stream
	AckOffset     int64
	FileOffset    int64        // its fsynced append-only file offset (REPLCONF ACK ... FACK); 0: not reported
	AckAt         clock.Millis // mono
	CapaEOF       bool
	CapaPSYNC2    bool
	SlotsByBus    bool   // it gets open slots from the cluster bus only, as our replicas do
	TakesSlots    bool   // it wants SETSLOT propagated (cluster_openslots.go)
	Silent        bool   // it used SYNC, and may never send an ACK
	NodeID        string // its cluster node id, if announced
	SnapshotOnly  bool   // it does not want the stream
	Reads         rdb.Family
	Parts         snapshotParts

	waits clock.Millis // since when it waits for a snapshot to begin (mono); 0: it does not
	full  *fullSync    // nil unless a full synchronization is in progress
	taken int          // how much it got of the file of full

	source *replication.Source
	next   int64 // offset from which on it still needs the stream
	lostAt int64 // where the stream stops, with defect.CopyLosesWrites; 0: nowhere
}

// following is the replication state of a session.
type following struct {
	announced ReplicaLink // from REPLCONF, before PSYNC
	written   int64       // replication offset after the session's last request
	direct    int64       // the same after its last write outside of scripts and transactions, for a defect
	askedAt   int64       // replication offset when it asked for a snapshot, for a defect
	wants     int         // for WAIT: number of replicas
	upTo      int64       // for WAIT: their offset
	waiting   bool        // blocked in WAIT or WAITAOF
	// then replies in place of WAIT, with the number of replicas that have reached upTo; nil: it is WAIT or WAITAOF
	then func(s *Session, reached int)

	recorded   int64 // position in the append-only file after the session's last request
	forFile    bool  // blocked in WAITAOF
	wantsLocal bool  // for WAITAOF: also wait for the local fsync of upToLocal
	upToLocal  int64
}

func psync(c *Call) {
	offset, ok := resp.ParseInt(c.Args[2])
	if len(c.Args) > 3 && is(c.Args[3], "FAILOVER") && c.Session.Replica == nil && !c.takeOver() {
		return
	}
	if !c.mayFollow() {
		return
	}
	if !ok {
		c.crashWith(defect.BadOffsetCrashes)
		c.Host.Warn(fmt.Sprintf("Replica %s asks for synchronization but with a wrong offset", c.Session.replicaName()))
		c.Error(errNotInteger)
		return
	}
	id, named := replication.ParseID(c.Args[1])
	if id == c.Source.ID2() && offset > c.Source.SecondOffset() && c.Defects.Has(defect.DivergedGoesOn) {
		offset = c.Source.SecondOffset()
	}
	if id == c.Source.ID() && offset < c.Source.BacklogFirst() && c.Defects.Has(defect.ShortBacklogContinues) {
		offset = c.Source.Offset() + 1
	}
	refused := offset == c.Source.Offset()+1 && c.Defects.Has(defect.IdleBreaksCopyAll)
	if !named || !c.Source.CanContinue(id, offset) || refused {
		if named {
			c.stats.refusedPartialSyncs++
		}
		c.askFullSync()
		return
	}
	c.stats.partialSyncs++
	if c.Session.following.announced.CapaPSYNC2 {
		c.Reply.Simple("CONTINUE " + c.Source.ID().String())
	} else {
		c.Reply.Simple("CONTINUE")
	}
	c.becomeLink(false)
	c.Session.Replica.next = offset
	c.feed(c.Session, c.Source.Offset())
	c.keepStream()
}

func sync(c *Call) {
	if !c.mayFollow() {
		return
	}
	c.Session.following.announced.Silent = true
	c.askFullSync()
}

// mayFollow reports whether the session may become the link of a replica, or replies with an error.
func (c *Call) mayFollow() bool {
	switch {
	case c.Session.Replica != nil:
		return false // requests on a replica's link get no reply
	case c.replica && c.Host.PrimaryLink().State != replication.Connected.String():
		c.Error("NOMASTERLINK Can't SYNC while not connected with my master")
		return false
	case len(c.Reply.Buf) > 0:
		c.Error("ERR SYNC and PSYNC are invalid with pending output")
		return false
	case c.Session.following.announced.Parts != allParts && !c.Session.following.announced.CapaEOF:
		c.Error("ERR Filtered replica requires EOF capability")
		return false
	}
	return true
}

// becomeLink makes the session the link of a replica.
func (c *Call) becomeLink(full bool) {
	link := c.Session.following.announced
	link.Online = true
	link.AckAt = c.Now.Mono
	if !full && c.Defects.Has(defect.WaitCountsReturned) {
		link.AckOffset = math.MaxInt64
	}
	c.Session.Replica = &link
	c.Follow(c.Session, full)
}

func replconf(c *Call) {
	if len(c.Args)%2 == 0 {
		c.Error(errSyntax)
		return
	}
	announced := &c.Session.following.announced
	for i := 1; i < len(c.Args); i += 2 {
		option, value := c.Args[i], c.Args[i+1]
		switch {
		case is(option, "listening-port"):
			if _, ok := c.intArg(i + 1); !ok {
				return
			}
			announced.ListeningPort = string(value)
		case is(option, "ip-address"):
			if len(value) >= maxHostBytes {
				c.Error(fmt.Sprintf("ERR REPLCONF ip-address provided by replica instance is too long: %d bytes",
					len(value)))
				return
			}
			announced.IP = string(value)
		case is(option, "capa"):
			announced.CapaEOF = announced.CapaEOF || is(value, "eof")
			announced.CapaPSYNC2 = announced.CapaPSYNC2 || is(value, "psync2")
			announced.SlotsByBus = announced.SlotsByBus || is(value, "slots-by-bus")
		case is(option, "rdb-only"):
			n, ok := c.intArg(i + 1)
			if !ok {
				return
			}
			if n != 0 && n != 1 {
				c.Error("ERR value is out of range, value must between 0 and 1")
				return
			}
			announced.SnapshotOnly = n == 1
		case is(option, "version"):
			if !announced.SlotsByBus { // our replicas read both, and those of Valkey lack the settings of XADD IDMP
				announced.Reads = familyOf(value)
			}
			announced.TakesSlots = majorOf(value) >= 8 && !announced.SlotsByBus
		case is(option, "rdb-filter-only"):
			if !c.snapshotParts(value, &announced.Parts) {
				return
			}
		case is(option, "set-cluster-node-id"):
			switch {
			case c.Cluster == nil:
				c.Error(errClusterDisabled)
				return
			case c.Cluster.Lookup(string(value)) == nil:
				c.Error(fmt.Sprintf("ERR Unknown node %s", cString(value, len(value))))
				return
			}
			announced.NodeID = string(value)
		case is(option, "ack"):
			if i+3 < len(c.Args) && is(c.Args[i+2], "fack") {
				c.acknowledgedFile(c.Args[i+3])
			}
			c.acknowledged(value)
			return
		case is(option, "getack"):
			return // GETACK is only valid from our primary, and the node replies to it
		default:
			c.Error(fmt.Sprintf("ERR Unrecognized REPLCONF option: %s", cString(option, len(option))))
			return
		}
	}
	c.OK()
}

// familyOf returns the family whose snapshots a replica can read. Replicas of Valkey announce their version.
func familyOf(version []byte) rdb.Family {
	if majorOf(version) >= 9 {
		return rdb.Valkey
	}
	return rdb.Redis
}

// majorOf returns the major version, or 0.
func majorOf(version []byte) int {
	major, _, _ := strings.Cut(string(version), ".")
	n, _ := strconv.Atoi(major)
	return n
}

// snapshotParts are the parts of the data set that a replica wants.
type snapshotParts uint8

const (
	allParts snapshotParts = iota
	functionsOnly
	emptySnapshot
)

// snapshotParts parses the value of rdb-filter-only, or replies with an error.
func (c *Call) snapshotParts(value []byte, parts *snapshotParts) bool {
	words, ok := resp.SplitArgs(value)
	if !ok {
		c.Error("ERR Missing rdb-filter-only values")
		return false
	}
	*parts = emptySnapshot
	for _, word := range words {
		if !is(word, "functions") {
			c.Error("ERR Unsupported rdb-filter-only option: " + string(cString(word, len(word))))
			return false
		}
		*parts = functionsOnly
	}
	return true
}

// maxHostBytes is the longest announced address, as in Redis.
const maxHostBytes = 256

// acknowledgedFile stores the fsynced offset of a replica's append-only file.
func (c *Call) acknowledgedFile(offset []byte) {
	if n, ok := resp.ParseInt(offset); ok && c.Session.Replica != nil {
		c.Session.Replica.FileOffset = max(c.Session.Replica.FileOffset, n)
	}
}

// acknowledged stores the offset of a replica. There is no reply.
func (c *Call) acknowledged(offset []byte) {
	link := c.Session.Replica
	n, ok := resp.ParseInt(offset)
	if link == nil || !ok {
		return
	}
	link.AckAt = c.Now.Mono
	switch {
	case link.waits != 0, link.WantsSnapshot():
		return
	case link.full != nil:
		c.endFullSync(c.Session)
	}
	link.AckOffset = max(link.AckOffset, n)
	c.endWaits()
}

func waitForReplicas(c *Call) {
	if c.replica && !c.Defects.Has(defect.ReplicaWaits) {
		c.Error("ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica " +
			"is configured " +
			"to be writable (which is not the default) writes to replicas are just local and are not propagated.")
		return
	}
	wants, ok := c.intArg(1)
	if !ok {
		return
	}
	deadline, ok := c.timeoutArg(2)
	if !ok {
		return
	}
	f := &c.Session.following
	upTo := f.written
	if c.Defects.Has(defect.WaitSkipsScripts) {
		upTo = f.direct
	}
	if have := c.replicasWith(upTo); int64(have) >= wants || c.inTransaction ||
		c.Defects.Has(defect.WaitEndsEarly) {
		c.Reply.Int(int64(have))
		return
	}
	f.wants, f.upTo, f.waiting = int(wants), upTo, true
	// while writes are paused the offset must not grow; replicas send an ACK each second anyway
	if !c.pauses.stopWrites() {
		c.tellReplicas([]byte("REPLCONF"), []byte("GETACK"), []byte("*"))
	}
	c.Block(deadline, c.endWait)
}

// endWait replies to WAIT or WAITAOF.
func (e *Engine) endWait(s *Session) {
	if then := s.following.then; then != nil {
		s.following.waiting, s.following.then = false, nil
		then(s, e.replicasWith(s.following.upTo))
		return
	}
	forFile := s.following.forFile
	s.following.waiting, s.following.forFile = false, false
	if forFile {
		e.answerFileWait(s.lateReply(), s)
		return
	}
	s.lateReply().Int(int64(e.replicasWith(s.following.upTo)))
}

// endWaits replies to the clients for which enough replicas have acknowledged.
func (e *Engine) endWaits() {
	for _, s := range append([]*Session(nil), e.blocked...) {
		f := &s.following
		switch {
		case !f.waiting:
		case f.forFile && f.wantsLocal && e.file.phase == fileOff:
			f.waiting, f.forFile = false, false
			s.lateReply().Error(errNoFileToWaitFor)
			e.Unblock(s)
		case f.forFile && e.fileHasReached(f), !f.forFile && e.replicasWith(f.upTo) >= f.wants:
			e.endWait(s)
			e.Unblock(s)
		}
	}
}

// replicasWith counts the replicas that have reached an offset.
func (e *Engine) replicasWith(offset int64) (n int) {
	for _, s := range e.replicas {
		if s.Replica.Online && (s.Replica.AckOffset >= offset || e.Defects.Has(defect.WaitLies)) {
			n++
		}
	}
	return n
}

// RequestDone stores the offsets that the session's next WAIT or WAITAOF refers to. The node calls it after each
// request. A WAIT that blocks changes nothing: its own REPLCONF GETACK is no write.
func (e *Engine) RequestDone(s *Session) {
	if s.following.waiting {
		return
	}
	s.following.written = e.Source.Offset()
	if e.file.recording {
		s.following.recorded = e.reached().recorded
	}
}

func role(c *Call) {
	if link, ok := c.primaryLink(); ok {
		roleOfReplica(c, link)
		return
	}
	c.Reply.Array(3)
	c.Reply.BulkString("master")
	c.Reply.Int(c.Source.Offset())
	c.Reply.Array(len(c.replicas))
	for _, s := range c.replicas {
		c.Reply.Array(3)
		c.Reply.BulkString(s.replicaIP())
		c.Reply.BulkString(s.Replica.ListeningPort)
		c.Reply.BulkString(strconv.FormatInt(s.Replica.AckOffset, 10))
	}
}

// primaryLink returns the link to our primary, if we are a replica. After REPLICAOF in the same transaction it returns
// the new one, though the role changes only at the end of the turn.
func (e *Engine) primaryLink() (link PrimaryLink, ok bool) {
	if e.replica {
		return e.Host.PrimaryLink(), true
	}
	host, port := e.Config.ReplicaOf()
	if e.Cluster != nil || host == "" {
		return PrimaryLink{}, false
	}
	return PrimaryLink{Addr: fmt.Sprintf("%s:%d", host, port), State: "connect", DownSince: -1}, true
}

func roleOfReplica(c *Call, link PrimaryLink) {
	host, port, _ := cutPort(link.Addr)
	number, _ := strconv.Atoi(port) // 0 while the address is unknown
	offset := int64(-1)
	if link.State == replication.Connected.String() {
		offset = c.Source.Offset()
	}
	c.Reply.Array(5)
	c.Reply.BulkString("slave")
	c.Reply.BulkString(host)
	c.Reply.Int(int64(number))
	c.Reply.BulkString(link.State)
	c.Reply.Int(offset)
}

// replicaIP returns the announced address of a replica, or else that of its connection.
func (s *Session) replicaIP() string {
	if s.Replica.IP != "" {
		return s.Replica.IP
	}
	addr, err := netip.ParseAddrPort(s.Addr)
	if err != nil {
		return s.Addr
	}
	return addr.Addr().Unmap().String()
}

// replicaName returns the name of a replica in logs (replicationGetSlaveName).
func (s *Session) replicaName() string {
	announced := &s.following.announced
	if announced.ListeningPort == "" {
		return s.Addr
	}
	if announced.IP != "" {
		return announced.IP + ":" + announced.ListeningPort
	}
	host, _, _ := cutPort(s.Addr)
	return host + ":" + announced.ListeningPort
}

// Relay sends a part of our primary's stream, unchanged, to our replicas after it was applied.
func (e *Engine) Relay(stream []byte) { e.send(stream) }

// Replicas returns the sessions of our replicas. The list is valid until one is added or removed.
func (e *Engine) Replicas() []*Session { return e.replicas }

// Following returns the number of our replicas.
func (e *Engine) Following() int { return len(e.replicas) }

// PingReplicas sends PING to replicas. It does nothing on a replica, which relays its primary's pings, and while writes
// are paused, as the offset must not grow.
func (e *Engine) PingReplicas() {
	if !e.replica && len(e.replicas) > 0 && (!e.pauses.stopWrites() || e.Defects.Has(defect.PingsInHandover)) {
		e.tellReplicas([]byte("ping"))
	}
}

// DropReplicas closes the links of all replicas, because our replication history has changed. They have to send PSYNC
// again.
func (e *Engine) DropReplicas() {
	for _, s := range append([]*Session(nil), e.replicas...) {
		e.disconnect(s)
	}
}

// DropSilentReplicas closes the links of replicas without an ACK within timeout (repl-timeout).
func (e *Engine) DropSilentReplicas(timeout clock.Millis) {
	for _, s := range append([]*Session(nil), e.replicas...) {
		if s.Replica.awaitsSnapshot() || s.Replica.WantsSnapshot() && e.bufferOf(s) == 0 {
			s.Replica.AckAt = e.Now.Mono // it is our turn
		}
		if !s.Replica.Silent && e.Now.Mono-s.Replica.AckAt > timeout {
			doing := "streaming sync"
			if s.Replica.full != nil {
				doing = "full sync"
			}
			e.Host.Warn(fmt.Sprintf("Disconnecting timedout replica (%s): %s", doing, s.replicaName()))
			e.disconnect(s)
		}
	}
}
