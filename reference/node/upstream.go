package node

import (
	"errors"
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// upstream is a replica's link to its primary, including reconnects.
type upstream struct {
	n      *Node
	port   uint16 // our client port
	active bool   // this node is a replica

	tlsPort uint16 // our client port for TLS; 0: none

	addr   string // the primary's address; empty: unknown
	shown  string // the same for ROLE and INFO, where IPv6 addresses have no brackets
	conn   *Conn  // nil between two attempts
	sink   *replication.Sink
	stream stream
	held   []byte // received while CLIENT PAUSE was active

	retryAt   clock.Millis // time of the next attempt while there is no conn (mono)
	dialledAt clock.Millis // when conn was opened (mono)
	downSince clock.Millis // when the link went down (mono); longAgo: it was never up

	id     replication.ID // replication id of the snapshot that is being received
	offset int64
	empty  bool // our data is not from the source's history: request a full synchronization

	otherShard bool // our data is that of another shard, until the link is up

	takesOver bool // the primary is our replica until it answers PSYNC

	rejects bool      // clients get LOADING while the snapshot arrives
	slow    *slowLoad // nil: no delayed snapshot

	arriving arrival           // the snapshot that is being received
	spool    replication.Spool // its data

	closeReason string       // why we closed the last link; empty once there is a new one
	pause       clock.Millis // until the next attempt after a failed command; 0: none has failed
	upSince     clock.Millis // time of the last full synchronization (mono)
}

const (
	// retryMillis is the time between two attempts, as in Redis.
	retryMillis clock.Millis = 1000
	// pauseMillisMax is the longest pause after a command that failed here. The pause begins with retryMillis and
	// doubles each time, because every attempt needs a full synchronization.
	pauseMillisMax clock.Millis = 64 * retryMillis
	// longAgo is the data age of a replica whose link was never up: too old for an election.
	longAgo clock.Millis = math.MinInt64 / 4
)

func (u *upstream) start(n *Node, port, tlsPort uint16) {
	u.n, u.port, u.tlsPort, u.spool = n, port, tlsPort, n.pager.NewSpool()
	u.stream.start(n)
}

// activate starts replication.
func (u *upstream) activate() { u.active, u.downSince = true, longAgo }

// deactivate ends replication: this node is a primary now.
func (u *upstream) deactivate() {
	u.disconnect()
	u.active, u.addr, u.shown = false, "", ""
	u.closeReason, u.pause, u.takesOver, u.otherShard = "", 0, false, false
}

// follow sets the primary, or its new address. The next tick connects to it.
func (u *upstream) follow(e cluster.Follow) {
	u.disconnect()
	u.n.engine.ChangePrimary()
	u.otherShard = u.otherShard || e.OtherShard
	port := strconv.Itoa(int(e.Port))
	u.addr, u.shown = joinHostPort(e.IP, port), e.IP+":"+port
	u.retryAt = u.n.now.Mono
}

// dial connects to the primary.
func (u *upstream) dial() {
	u.conn = &Conn{Kind: Primary, Addr: u.addr}
	u.dialledAt = u.n.now.Mono
	u.n.log(Notice, "Connecting to MASTER %s", u.addr)
	u.n.dial(u.conn)
}

// connected starts the handshake.
func (u *upstream) connected() {
	o := u.n.options
	cfg := replication.SinkConfig{
		Have: u.n.source.ID(), HaveOffset: u.n.source.Offset(), ListeningPort: u.port,
		AnnounceIP: o.String("replica-announce-ip"), User: o.String("masteruser"), Password: o.String("masterauth"),
		TimeoutMillis: u.timeoutMillis(), TakesOver: u.takesOver,
		TakesSlots: command.ShardSlots(o),
	}
	if o.Bool("tls-replication") && u.tlsPort != 0 {
		cfg.ListeningPort = u.tlsPort
	}
	if port := o.Int("replica-announce-port"); port != 0 {
		cfg.ListeningPort = uint16(port)
	}
	if u.n.machine != nil {
		cfg.NodeID = u.n.machine.Myself().ID.String()
	}
	if u.empty {
		cfg.Have = replication.ID{}
	}
	u.sink = replication.NewSink(cfg, u.n.now.Mono)
	u.flush()
}

// receive handles data from the primary.
func (u *upstream) receive(data []byte) {
	err := u.sink.Receive(u.n.now.Mono, data, u)
	u.slowDown()
	u.flush()
	if err != nil {
		refused := u.takesOver && !errors.Is(err, replication.ErrTryLater)
		u.fail(err)
		if refused {
			u.takesOver = false
			u.n.engine.FailoverFailed("Failover target rejected psync request")
		}
	}
	u.n.carryOut()
}

// tookOver records that our former replica has become our primary.
func (u *upstream) tookOver() {
	if u.takesOver {
		u.takesOver = false
		u.n.engine.FailoverDone()
	}
}

// tick sends acknowledgements, and handles timeouts. See REPL-12.
func (u coreUpstream) tick() {
	now := u.n.now.Mono
	switch {
	case !u.active || u.addr == "" || u.n.loading != nil:
	case u.conn == nil:
		if now >= u.retryAt {
			u.dial()
		}
	case u.sink == nil:
		if now-u.dialledAt > u.timeoutMillis() {
			u.fail(fmt.Errorf("Timeout connecting to the MASTER %s", u.addr)) //lint:ignore ST1005 Redis's text
		}
	case u.slow != nil:
		u.release()
	default:
		u.slowDown() // CONFIG SET may have changed the delay
		u.sink.SetTimeout(u.timeoutMillis())
		u.sink.OnDisk = u.n.engine.OffsetOnDisk()
		err := u.sink.Tick(now, u.n.source.Offset())
		if err == nil && !u.n.engine.HoldsPrimary() {
			err = u.catchUp()
		}
		u.flush()
		if err != nil {
			u.fail(err)
		}
	}
}

// deadline is when tick has something to do (mono).
func (u *upstream) deadline() clock.Millis {
	switch {
	case !u.active || u.addr == "":
		return command.Never
	case u.conn == nil:
		return u.retryAt
	case u.sink == nil:
		return u.dialledAt + u.timeoutMillis() + 1
	case u.slow != nil:
		return u.n.now.Mono + slowLoadStep
	case u.conn.ReadAt > u.n.now.Mono:
		return u.n.now.Mono + slowLoadStep
	case len(u.held) > 0 && !u.n.engine.HoldsPrimary():
		return u.n.now.Mono
	}
	return u.sink.Deadline()
}

// timeoutMillis is repl-timeout.
func (u coreUpstream) timeoutMillis() clock.Millis {
	return 1000 * u.n.options.Millis("repl-timeout")
}

// closed handles the end of a connection, or a failure to connect. If the stream was up, the next attempt follows at
// once, while the primary's backlog still has what is missing; otherwise after a pause.
func (u *upstream) closed(reason string) {
	switch {
	case u.streaming():
		u.n.log(Warning, "Connection with master lost: %s", reason)
	case u.sink != nil && u.sink.State() == replication.Syncing:
		u.n.log(Warning, "MASTER <-> REPLICA sync: Internal error in RDB: the link ended before all of it was here: %s",
			reason)
	default:
		u.n.log(Warning, "Error condition on socket for SYNC: %s", reason)
	}
	u.drop()
}

// fail closes a connection because of an error. The next attempt follows after a pause.
func (u *upstream) fail(err error) {
	mark := ""
	if errors.Is(err, errRefused) {
		mark = "== CRITICAL == " // a mark that people search logs for: our data differ from the primary's
	}
	u.n.log(Warning, "%sclosing the link to the primary at %s: %v", mark, u.addr, err)
	u.closeReason = err.Error()
	u.disconnect()
	u.retryAt = u.n.now.Mono + retryMillis
	if errors.Is(err, errRefused) {
		u.startOver()
	}
}

// startOver makes the next attempt request a full synchronization. Our data differ from the primary's, and the stream
// would contain the failed command again.
func (u *upstream) startOver() {
	u.empty = true
	if u.n.now.Mono-u.upSince > pauseMillisMax {
		u.pause = 0
	}
	u.pause = min(max(2*u.pause, retryMillis), pauseMillisMax)
	u.retryAt = u.n.now.Mono + u.pause
}

// cut closes the link on request of a client, and reports whether there was one.
func (u *upstream) cut() bool {
	if !u.streaming() {
		return false
	}
	u.n.log(Notice, "the link to the primary at %s was cut by a client", u.addr)
	u.disconnect()
	return true
}

// disconnect closes the connection, if there is one.
func (u *upstream) disconnect() {
	if u.conn != nil {
		u.n.hangUp(u.conn)
		u.drop()
	}
}

// drop removes the connection.
func (u coreUpstream) drop() {
	u.retryAt = u.n.now.Mono + retryMillis
	if u.streaming() {
		u.downSince, u.retryAt, u.otherShard = u.n.now.Mono, u.n.now.Mono, false
	}
	u.conn, u.sink = nil, nil
	u.acceptClients()
	u.forgetSlow()
	u.spool.Reset()
	u.held = nil
	u.stream.clear()
}

// flush queues the data that the sink wants to send.
func (u *upstream) flush() {
	if len(u.sink.Out) > 0 {
		u.conn.out = append(u.conn.out, u.sink.Out...)
		u.sink.Out = u.sink.Out[:0]
		u.n.write(u.conn)
	}
}

// streaming reports whether the node is up to date, or only needs the stream to get there.
func (u *upstream) streaming() bool {
	return u.sink != nil && u.slow == nil && u.sink.State() == replication.Connected
}

// linkState returns what the cluster machine needs to check the age of our data.
func (u *upstream) linkState() (up bool, since clock.Millis) {
	if u.streaming() {
		return true, u.sink.LastIO()
	}
	if u.otherShard {
		return false, longAgo
	}
	return false, u.downSince
}

// describe returns the fields for ROLE and INFO.
func (u *upstream) describe() command.PrimaryLink {
	link := command.PrimaryLink{Addr: u.shown, State: "connect", DownSince: u.downSince, Error: u.closeReason}
	if u.conn != nil {
		link.State = replication.Connecting.String()
	}
	if u.sink != nil {
		link.State, link.IdleSince = u.sink.State().String(), u.sink.LastIO()
	}
	if u.slow != nil {
		link.State = replication.Syncing.String()
	}
	link.Held = len(u.held)
	return link
}
