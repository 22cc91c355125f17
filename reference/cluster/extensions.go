package cluster

import (
	"crypto/subtle"
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// setExtensions adds the ping extensions of Redis 7.2: hostname and nodename if set, forgotten nodes, and the shard id
// (writePingExt). A node before 7.0 drops a frame with any extension, so the last two wait until the receiver has shown
// that it reads them. Names cannot wait: Redis 7.0 reads them without showing it. See FRAME-10.
func (m protocol) setExtensions(l *link, f *bus.Frame) {
	f.Ext.Present = true
	f.Ext.Hostname, f.Ext.HasHostname = m.self.Hostname, m.self.Hostname != ""
	f.Ext.Nodename, f.Ext.HasNodename = m.self.Nodename, m.self.Nodename != ""
	f.Ext.Client, f.Ext.Zone = m.self.Client, m.self.Zone
	if !l.extensible && (l.peer == nil || !l.peer.extensible) {
		return
	}
	f.Ext.ShardID = m.self.ShardID
	for _, e := range m.blacklist.current(m.now.Mono) {
		ttl := uint64((e.until - m.now.Mono) / 1000)
		f.Ext.Forgotten = append(f.Ext.Forgotten, bus.Forgotten{ID: e.id, TTLSeconds: ttl})
	}
}

// learnExtensions applies the extensions of a known sender. A missing name clears the name we have
// (clusterProcessPingExtensions). See ADDRESS-2, ADDRESS-4, CONF-10.
func (m protocol) learnExtensions(sender *Peer, f *bus.Frame) {
	hostname, nodename, zone := plainText(f.Ext.Hostname), plainText(f.Ext.Nodename), plainText(f.Ext.Zone)
	client := f.Ext.Client
	client.IPv4, client.IPv6 = plainText(client.IPv4), plainText(client.IPv6)
	if sender.Hostname != hostname || sender.Nodename != nodename || sender.Zone != zone || sender.Client != client {
		sender.Hostname, sender.Nodename, sender.Zone, sender.Client = hostname, nodename, zone, client
		m.changed()
		m.save(false)
	}
	switch {
	case sender.IsReplica() && sender.Primary != nil:
		// Ignore the sender's own value: a primary of 7.0 announces no shard id, so every node has made up another one
		// for it.
		m.setShardID(sender, sender.Primary.ShardID)
	case f.Ext.ShardID.Valid():
		m.setShardID(sender, f.Ext.ShardID)
	}
	if !f.Ext.Secret.IsZero() {
		sender.secret = f.Ext.Secret
	}
	for _, e := range f.Ext.Forgotten {
		p := m.byID.find(&e.ID)
		if p == m.self {
			sender.unconfirmed = false // it has known us
		}
		if p == nil || p == m.self || p == sender || p == m.self.Primary {
			continue
		}
		ttl := clock.Millis(min(e.TTLSeconds, maxForgottenSeconds)) * 1000
		m.blacklist.add(p.ID, m.now.Mono+ttl)
		m.forget(p)
	}
}

// Secret is the internal secret that Redis nodes authenticate to each other with: the smallest of all, which they will
// agree on, or empty. We do not generate one. A secret that no node sends any more does not count: a restarted node has
// a new one, and we could not tell it the old one.
func (m protocol) Secret() string {
	var smallest bus.NodeID
	for _, p := range m.peers {
		if !p.secret.IsZero() && (smallest.IsZero() || p.secret.Compare(smallest) < 0) {
			smallest = p.secret
		}
	}
	return secretText(smallest)
}

// SecretFor is the secret that a node accepts: the one in its last ping, or, if it has none of its own, any.
func (m protocol) SecretFor(p *Peer) string {
	if p.secret.IsZero() {
		return m.Secret()
	}
	return secretText(p.secret)
}

// AcceptsSecret reports whether a secret is that of a known node.
func (m protocol) AcceptsSecret(secret []byte) bool {
	accepted := 0
	for _, p := range m.peers {
		if !p.secret.IsZero() {
			accepted |= subtle.ConstantTimeCompare([]byte(p.secret.String()), secret)
		}
	}
	return accepted == 1
}

func secretText(secret bus.NodeID) string {
	if secret.IsZero() {
		return ""
	}
	return secret.String()
}

// maxForgottenSeconds bounds the time in a FORGOTTEN_NODE extension.
const maxForgottenSeconds = 24 * 60 * 60

// blacklist holds the ids that gossip must not add (cluster_nodes_black_list).
type blacklist []blacklisted

type blacklisted struct {
	id    bus.NodeID
	until clock.Millis // on the monotonic clock
}

// add inserts an id or extends its entry.
func (b *blacklist) add(id bus.NodeID, until clock.Millis) {
	if i := b.index(id); i >= 0 {
		(*b)[i].until = until
		return
	}
	*b = append(*b, blacklisted{id, until})
}

// has reports whether an id is blacklisted.
func (b *blacklist) has(id bus.NodeID, now clock.Millis) bool {
	b.current(now)
	return b.index(id) >= 0
}

// current returns the entries that have not expired.
func (b *blacklist) current(now clock.Millis) []blacklisted {
	*b = slices.DeleteFunc(*b, func(e blacklisted) bool { return e.until <= now })
	return *b
}

func (b *blacklist) index(id bus.NodeID) int {
	return slices.IndexFunc(*b, func(e blacklisted) bool { return e.id == id })
}
