package engine

import (
	"math/bits"
	"math/rand/v2"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Engine executes commands on the data of one node. Set the exported fields, then call Start once.
type Engine struct {
	// Now is the time of the current turn. The node sets it before any other call.
	Now clock.Instant

	DB      *keyspace.DB        // the selected database (database.go), at first 0
	Cluster *cluster.Machine    // nil without cluster-enabled
	Source  *replication.Source // nil: no replication
	Config  *config.Config
	Host    Host
	Rand    *rand.Rand
	Defects defect.Set
	Process Process
	// RewriteConfig rewrites the configuration file, for CONFIG REWRITE.
	RewriteConfig func() error
	// UsersFile is the ACL file. It is needed with the option aclfile.
	UsersFile UsersFile
	// Secret fills a buffer with secure random bytes, for ACL GENPASS; nil: use Rand.
	Secret func([]byte)
	// ReloadFile replaces all keys by those of the append-only file; nil without persistence.
	ReloadFile func() error
	// ReloadFileInParts replaces ReloadFile if it is set. It reports the result once long scripts have ended.
	ReloadFileInParts func(done func(error))
	// ReadDump reads the RDB file; nil without persistence.
	ReadDump func() ([]byte, error)
	// NewSpool returns room for a snapshot that replicas have not got yet; nil: memory.
	NewSpool func() replication.Spool
	// FollowPrimary makes the node a replica of host:port or, if host is empty, a primary. It is required in standalone
	// mode.
	FollowPrimary func(host string, port uint16)
	// HandOverTo makes the node a replica of one of its own replicas, which takes over (FAILOVER). The node then calls
	// FailoverDone or FailoverFailed. TakeOver promotes a replica at once. Both are nil in a cluster.
	HandOverTo func(host string, port uint16)
	TakeOver   func()
	// Stopwatch reads a clock that only measures the duration of commands; no decision depends on it. If it is nil,
	// INFO has no durations.
	Stopwatch func() clock.Micros
	// Traffic has the network counters, updated by the node.
	Traffic Traffic

	started clock.Instant
	host    CallingHost // Host, with defaults for optional methods
	// replica is set between BecomeReplica and BecomePrimary. Writes then come from our primary only, unless
	// replica-read-only is off.
	replica bool
	role    asReplica

	databases     []database // databases in use, sorted
	selected      int        // number of DB
	sessions      map[uint64]*Session
	upstream      Session // session for Apply
	replaysAlone  bool    // it runs a single command of the append-only file, which may be paused
	arriving      Session // session for keys received by an atomic migration
	moves         slotMoves
	dropping      slot.Set     // slots that were given up and still have keys
	drops         bool         // dropping is not empty
	unpropagated  slot.Set     // those whose deletion was not propagated yet
	gaveUpAt      clock.Millis // time of the last change of dropping (mono)
	trims         trims
	replicas      []*Session
	blocked       []*Session
	parked        []*Session
	waits         keyWaits
	pauses        pauses
	frozen        map[string]int // keys that are being migrated, with the number of jobs
	watched       map[string][]*Session
	caches        caches
	listed        map[slot.Slot][][]byte // for the defect MigratedStayListed
	sharedFlags   sharedFlags            // for the defects AskingForAll and ReadOnlyForAll
	countedTwice  int                    // for the defect AtomicCountsTwice
	lastQueue     *queue                 // queue of the last transaction, whose memory is reused
	caller        *Session               // session of the running request; nil between requests
	messages      messages
	notifications notifications
	compressor    rdb.Compressor
	silenced      resp.Writer // receives the replies that CLIENT REPLY suppresses
	outgoing      outgoing
	topology      topology
	slotCosts     []slotCosts // by slot; nil without cluster-slot-stats-enabled
	endpoints     endpointType
	view          clientView          // see the method clientView
	dialect       *dialect            // the emulated release; nil: none
	scanLayout    string              // see layout
	slotTags      *[slot.Count]string // see tagOf
	users         *acl.Users
	password      string // requirepass
	aclLog        aclLogEntries

	scripts   knownScripts
	libraries libraries

	wrongSlot func([]byte) slot.Slot // replaces slot.Of if a defect needs it; else nil

	vectorSets uint64 // number of vector sets created

	eviction    eviction
	minReplicas minReplicas

	saver        saver
	file         appendOnly
	loading      *loading // nil unless a file is being loaded
	loaded       loaded
	shuttingDown *pendingShutdown // nil unless the node is shutting down

	failover pendingFailover

	injections []*Injection
	relays     []*Relay

	nextExpireCycle clock.Millis // mono
	noExpireCycle   bool         // DEBUG SET-ACTIVE-EXPIRE
	debugging       debugging

	names *commandTable // table, changed by rename-command

	call    [3]Call // the running command, the one it runs for EXEC, and the one that a script runs
	depth   int
	Scratch []byte // buffer for new values
	stats   stats

	asked     int64        // size of the running request; 0: unknown
	more      bool         // further requests of the same pipeline follow
	untimed   []*counters  // quick commands since lap that are not timed yet
	lap       clock.Micros // end of the last timed command, or start of the current work
	asleep    clock.Micros // total DEBUG SLEEP of the requests since BeginWork
	measuring measuring
	slowlog   slowlog

	largeRequests, largeReplies sizeLog
	hotkeys                     *hotkeys // nil: no data since the last reset
	importing                   bool     // import-mode
	spikes                      map[string]*spikes
	monitors                    []*Session // MONITOR
}

// core and coreCall have the methods of Engine and Call that are the cluster's: dispatch, routing, key access,
// replication and the cluster commands. They know nothing of deliberate errors, which are edits in defects.edits.
// internal/twin generates the methods of Engine and Call from both.
type (
	core     struct{ *Engine }
	coreCall struct{ *Call }
)

// Process describes the process for INFO. Zero fields are omitted.
type Process struct {
	ID         int    // process_id
	RunID      string // run_id: 40 hexadecimal digits
	OS         string // name, release and machine
	ArchBits   int
	Executable string
	ConfigFile string
	Version    string // of clusterspec

	SystemBytes int          // physical memory
	Usage       func() Usage // resource usage so far; nil: unknown
}

// Usage is the resource usage of a process.
type Usage struct {
	User, System                 clock.Micros
	ChildrenUser, ChildrenSystem clock.Micros
	ResidentBytes                int
}

// Host is the interface to the node, which has connections, files and the log. It must not call the engine during a
// call from it.
type Host interface {
	// Dirty reports that s.Reply has new data outside of a request of s: a message, a late reply, or the replication
	// stream.
	Dirty(s *Session)
	// Resume continues to execute the requests of s, which was Parked or Blocked.
	Resume(s *Session)
	// Disconnect closes s after s.Reply was sent.
	Disconnect(s *Session)
	// Migrate starts a job. The node calls Engine.Migrated at its end.
	Migrate(job *migration.Job)
	// SaveClusterConfig saves nodes.conf durably and calls Engine.ConfigSaved(s, err).
	SaveClusterConfig(s *Session)
	// Sleep blocks the node after this turn, before replies are sent.
	Sleep(clock.Micros)
	// Shutdown stops the node after this turn.
	Shutdown()
	// Dump carries out a step of saving a snapshot and calls Engine.Dumped.
	Dump(DumpStep)
	// Notice logs a line.
	Notice(line string)
	// Warn logs a warning.
	Warn(line string)
	// PrimaryLink returns the link to our primary, for ROLE and INFO; on a primary the zero value.
	PrimaryLink() PrimaryLink
	// LinkBuffer returns the allocated and used size of the send buffer of a cluster bus link.
	LinkBuffer(cluster.LinkID) (allocated, used int)
	// Buffers returns the buffer sizes of a client's connection, for CLIENT LIST and INFO.
	Buffers(s *Session) Buffers
	// Unapplied reports that a command from our primary failed here, so that the data sets differ.
	Unapplied(command, reply string)
	// CutPrimaryLink closes the link to our primary, after which the node resumes with a partial synchronization. It
	// reports whether there was a link.
	CutPrimaryLink() bool
}

// PrimaryLink is the state of a replica's link to its primary.
type PrimaryLink struct {
	Addr      string // host:port
	State     string // as in ROLE: connect, connecting, sync, connected
	IdleSince clock.Millis
	DownSince clock.Millis
	Error     string // why we closed the last link
	Held      int    // received bytes of the stream that are not applied yet
}

// Status is the result of executing a request.
type Status uint8

const (
	// Done: the reply, if any, is in Session.Reply.
	Done Status = iota
	// Parked: the request was not executed, because of a pause or a migration of its keys. Execute it again after
	// Host.Resume.
	Parked
	// Blocked: the reply comes later. Execute no further request of the session before Host.Resume.
	Blocked
	// Closing: send the reply, then close the connection.
	Closing
)

// Start initialises the engine after its exported fields were set.
func (e *Engine) Start() {
	e.started, e.host = e.Now, calling(e.Host)
	e.databases = []database{{keys: e.DB}}
	e.outgoing.selected, e.file.selected = noDatabase, noDatabase
	e.useNames()
	e.wrongSlot = wrongSlot(e.Defects)
	e.sessions = make(map[uint64]*Session)
	e.frozen = make(map[string]int)
	e.watched = make(map[string][]*Session)
	e.waits.sessions = make(map[string][]*Session)
	e.messages.start()
	e.stats.start()
	e.upstream.Primary, e.arriving.Primary = true, true
	e.startUsers()
	e.startSaver()
	e.scripts.start()
	e.setScriptRelease()
	e.configure("")
	e.Config.Subscribe(e.configure)
	e.Config.Subscribe(e.switchFile)
}

// configure caches the options that every request needs.
func (e *Engine) configure(name string) {
	e.configureUsers()
	e.notifications.events, e.notifications.as = e.Config.KeyEvents(), ""
	e.saver.points = savePoints(e.Config.String("save"))
	e.file.fsync = fsyncPolicyOf(e.Config.String("appendfsync"))
	scriptMillis := e.Config.Int("busy-reply-threshold")
	if scriptMillis == 0 { // without a time limit, an endless script must still be stoppable
		scriptMillis = 60 * 60 * 1000
	}
	e.scripts.instructions = scriptInstructions(scriptMillis)
	e.scripts.allowDeprecated(e.Config.Bool("lua-enable-insecure-api"))
	limits := keyspace.Limits{
		HashEntries:   int(e.Config.Int("hash-max-listpack-entries")),
		HashBytes:     int(e.Config.Int("hash-max-listpack-value")),
		Integers:      int(e.Config.Int("set-max-intset-entries")),
		ZSetEntries:   int(e.Config.Int("zset-max-listpack-entries")),
		ZSetBytes:     int(e.Config.Int("zset-max-listpack-value")),
		StreamEntries: int(e.Config.Int("stream-node-max-entries")),
		StreamBytes:   int(e.Config.Int("stream-node-max-bytes")),

		ArraySlice:     1 << (bits.Len64(uint64(e.Config.Int("array-slice-size"))) - 1),
		ArraySparseMax: int(e.Config.Int("array-sparse-kmax")),
		ArraySparseMin: int(e.Config.Int("array-sparse-kmin")),
	}
	if e.Differs(release.CompactListsAndSets) {
		limits.SetEntries = int(e.Config.Int("set-max-listpack-entries"))
		limits.SetBytes = int(e.Config.Int("set-max-listpack-value"))
		limits.ListEntries, limits.ListBytes = compactLists(int(e.Config.Int("list-max-listpack-size")))
	}
	for range e.each {
		e.DB.SetLimits(limits)
	}
	if !e.Defects.Has(defect.EndpointIgnored) &&
		!(name == "cluster-preferred-endpoint-type" && e.Defects.Has(defect.EndpointReadOnce)) {
		e.endpoints = endpointTypeOf(e.Config.String("cluster-preferred-endpoint-type"))
	}
	e.countSlotCosts()
	e.measuring = measuring{
		slow:       clock.Micros(e.Config.Int("slowlog-log-slower-than")),
		spike:      e.Config.Millis("latency-monitor-threshold"),
		histograms: e.Config.Bool("latency-tracking"),
	}
	e.slowlog.configure(int64(e.measuring.slow), e.Config.Int("slowlog-max-len"))
	e.configureSizeLogs()
	e.importing = e.Config.Bool("import-mode")
	e.limitMemory(name)
	e.secureWrites()
	e.role.configure(e)
}

// Open starts a client's session. Its ID, addresses and Since must be set.
func (e *Engine) Open(s *Session) {
	e.begin(s)
	s.direct, s.ipv6 = e.directOf(s), cameByIPv6(s)
	s.lastActive = e.Now
	s.Reply.Shortest = e.Differs(release.ShortestNumbers)
	e.sessions[s.ID] = s
	e.stats.connections++
}

// Close ends a session and removes all references to it.
func (e *Engine) Close(s *Session) {
	if s.debugging {
		e.killScript()
	}
	e.eviction.besides -= s.counted
	e.unwatch(s)
	e.endMessages(s)
	if !e.Defects.Has(defect.GoneClientsTake) {
		e.endKeyWait(s)
	}
	e.forgetReplica(s)
	e.forgetSaver(s)
	if s.move != nil {
		e.lostMove(s)
	}
	if e.shuttingDown != nil {
		remove(&e.shuttingDown.waiting, s)
	}
	remove(&e.blocked, s)
	remove(&e.parked, s)
	delete(e.sessions, s.ID)
}

// sends reports that a session has something to send although it is not its turn.
func (e *Engine) sends(s *Session) {
	s.lastActive = e.Now
	e.Host.Dirty(s)
}

// endMessages ends the messages that a session gets without a request. If it is about to be closed, nothing may follow
// its last reply (CLIENT_CLOSE_AFTER_REPLY).
func (e *Engine) endMessages(s *Session) {
	e.untrack(s)
	e.unsubscribeAll(s)
	e.unmonitor(s)
}

// remove deletes s from a list and keeps the order.
func remove(list *[]*Session, s *Session) {
	for i, other := range *list {
		if other == s {
			*list = append((*list)[:i], (*list)[i+1:]...)
			return
		}
	}
}

// Tick does the periodic work: it ends pauses, times out blocked clients and deletes expired keys.
func (e *Engine) Tick(now clock.Instant) {
	e.Now = now
	if e.scripts.running != nil {
		e.continueScript()
		return // a script is running, and nothing else may change data
	}
	e.stats.sample(now.Mono, e.Traffic)
	e.notePeak(e.stored())
	e.endPauses()
	e.tickFailover()
	e.tickMoves()
	e.tickDropping()
	e.expireBlocked()
	e.redirectWaits()
	e.expireCycle()
	e.expireFields()
	if e.eviction.unfinished {
		e.evict()
	}
	e.serveWaits()
	e.limitCaches()
	e.broadcastInvalidations()
	e.startFullSyncs()
	e.tickShutdown()
	e.tickSaver()
}

// Deadline returns when Tick is due (mono).
func (e *Engine) Deadline() clock.Millis {
	if e.scripts.running != nil {
		return e.scriptDeadline()
	}
	return min(e.pauses.deadline(), e.blockedDeadline(), e.waitDeadline(), e.expireDeadline(), e.fieldDeadline(),
		e.broadcastDeadline(), e.movesDeadline(), e.droppingDeadline(), e.fullSyncDeadline(),
		e.saverDeadline(), e.fileDeadline(), e.shutdownDeadline(), e.failoverDeadline(),
		e.evictionDeadline())
}

// Never is a Deadline that is never reached.
const Never = clock.Millis(1<<63 - 1)

// BecomeReplica unblocks clients and stops the expiry of keys, which is the primary's task now.
func (e *Engine) BecomeReplica() {
	e.finishDropping()
	e.replica = true
	e.abandonMoves()
	e.unblockAll()
}

// ChangePrimary unblocks clients, because the keys that they wait for will be those of another primary.
func (e *Engine) ChangePrimary() { e.unblockAll() }

// BecomePrimary starts to accept writes and to expire keys.
func (e *Engine) BecomePrimary() {
	e.replica = false
	e.outgoing.selected = noDatabase // our replicas have the selected database of the old primary's stream
	if !e.Defects.Has(defect.InheritedImportStays) {
		e.endWatched("A failover occurred during slot import")
	}
	if e.Defects.Has(defect.PromotionUnblocks) {
		for _, s := range append([]*Session(nil), e.blocked...) {
			e.dismiss(s)
		}
	}
	e.role.expiring, e.role.noted = nil, nil // they are ordinary keys now
	e.dropLost()
	if e.Defects.Has(defect.PromotedNeverExpires) {
		e.noExpireCycle = true
	}
}
