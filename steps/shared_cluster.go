package steps

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// guestPrefix begins every key that the suite writes to a cluster that others use.
const guestPrefix = "clusterspec:"

// guestExpiry is the lifetime of these keys in seconds, in case the run ends before it deletes them.
const guestExpiry = "300"

// guest lets a scenario run on a cluster of any shape that others use. Some of the cluster's primaries take the roles
// of the scenario's. Each slot of the scenario is mapped to one that the same node owns here, and each key to a key of
// the suite in that slot, so the scenario's steps hold without changes.
type guest struct {
	c       *cluster
	id      string // part of the scenario's keys
	allowed permission
	trusted bool // the scenario is tagged as harmless: its requests are refused or change nothing

	serves  [][]int // the real slots of each primary of the scenario
	mutex   sync.Mutex
	theirs  map[int]int // scenario slot to real slot
	ours    map[int]int // real slot to scenario slot
	written map[string]bool
}

// adoptAsGuest assigns the scenario's names to nodes of the cluster. It fails if the cluster has too few.
func adoptAsGuest(
	ctx context.Context, started target.Cluster, s catalogue.Shape, allowed permission, trusted bool,
) (*cluster, error) {
	c := &cluster{Cluster: started, shape: s}
	byID := map[string]*member{}
	var lines []wire.NodeLine
	for _, n := range started.Nodes() {
		m := &member{Node: n, name: n.Name(), way: access.Of(ctx)}
		if err := m.identify(ctx); err != nil {
			return nil, err
		}
		if lines == nil || m.id == "" {
			v, err := c.view(ctx, m)
			if err != nil {
				return nil, err
			}
			lines = v.lines
		}
		byID[m.id] = m
	}
	var shards [][]wire.NodeLine // primaries with their replicas
	for _, l := range lines {
		if l.HasFlag("master") && l.SlotCount() > 0 && byID[l.ID] != nil {
			shard := []wire.NodeLine{l}
			for _, r := range lines {
				if r.PrimaryID == l.ID && byID[r.ID] != nil {
					shard = append(shard, r)
				}
			}
			shards = append(shards, shard)
		}
	}
	most := 0
	for _, shard := range shards {
		most = max(most, len(shard)-1)
	}
	fitting := slices.DeleteFunc(slices.Clone(shards),
		func(shard []wire.NodeLine) bool { return len(shard) <= s.Replicas })
	if len(fitting) < s.Primaries {
		return nil, &lacking{otherShape,
			&unsupported{fmt.Sprintf(
				"the scenario needs %d primaries with slots and %d replicas each; the cluster has %d primaries with "+
					"slots, and %d of them have so many",
				s.Primaries, s.Replicas, len(shards), len(fitting))}}
	}
	slices.SortFunc(fitting, func(a, b []wire.NodeLine) int { return a[0].Slots[0].From - b[0].Slots[0].From })
	for r := range 1 + s.Replicas {
		for i := range s.Primaries {
			m := byID[fitting[i][r].ID]
			m.name = s.Names()[len(c.members)]
			c.members = append(c.members, m)
		}
	}
	c.guest = &guest{c: c, id: strings.ToLower(rand.Text()[:8]), allowed: allowed, trusted: trusted,
		theirs: map[int]int{}, ours: map[int]int{}, written: map[string]bool{}}
	for i := range s.Primaries {
		c.guest.serves = append(c.guest.serves, slotsIn(fitting[i][0].Slots))
	}
	return c, nil
}

func slotsIn(ranges []wire.SlotRange) (all []int) {
	for _, r := range ranges {
		for slot := r.From; slot <= r.To; slot++ {
			all = append(all, slot)
		}
	}
	slices.Sort(all)
	return all
}

// slot returns the real slot for a slot of the scenario. Different slots stay different as long as the node has enough.
func (g *guest) slot(of int) int {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if here, known := g.theirs[of]; known {
		return here
	}
	primary := 0
	for i := range g.c.shape.Primaries {
		if r := g.c.shape.Slots(i); r.From <= of && of <= r.To {
			primary = i
		}
	}
	own := g.serves[primary]
	first := of % len(own)
	here := own[first]
	for i := range own {
		if next := own[(first+i)%len(own)]; !g.taken(next) {
			here = next
			break
		}
	}
	g.theirs[of], g.ours[here] = here, of
	return here
}

func (g *guest) taken(here int) bool { _, is := g.ours[here]; return is }

// key returns the real key for a key of the scenario.
func (g *guest) key(name string) string {
	return guestPrefix + g.id + ":{" + tags()[g.slot(wire.SlotOf(name))] + "}" + name
}

// ownName matches what a real key has before the scenario's.
var ownName = regexp.MustCompile(regexp.QuoteMeta(guestPrefix) + `[a-z0-9]{8}:(\{\w+\})?`)

// tags has a short hash tag for each slot.
var tags = sync.OnceValue(func() *[wire.Slots]string {
	var all [wire.Slots]string
	for i, left := 0, wire.Slots; left > 0; i++ {
		tag := strconv.FormatInt(int64(i), 36)
		if slot := wire.SlotOf(tag); all[slot] == "" {
			all[slot] = tag
			left--
		}
	}
	return &all
})

// lens returns the translation for one connection.
func (g *guest) lens() wire.Lens { return &guestLens{guest: g} }

// guestLens translates the requests and replies of one connection.
type guestLens struct {
	*guest
	queueing bool     // between MULTI and EXEC
	queued   []string // keys that EXEC may write
}

// Request implements wire.Lens: it maps keys, and adds an expiry to those that are written.
func (l *guestLens) Request(args []string) (sent []string, behind [][]string, err error) {
	name := commandName(args)
	if needed := permissionFor(args); needed > l.allowed && !l.trusted {
		return nil, nil,
			&unsupported{fmt.Sprintf("%s is not sent to a cluster that others use; %s", name, needed.flag())}
	}
	kind := requestKinds[name]
	sent = slices.Clone(args)
	var keys []string
	if kind.keys != nil {
		for _, place := range kind.keys(args) {
			sent[place] = l.key(args[place])
			keys = append(keys, sent[place])
		}
	}
	switch name {
	case "MULTI":
		l.queueing, l.queued = true, nil
		return sent, nil, nil
	case "EXEC":
		keys, l.queueing, l.queued = l.queued, false, nil
		return sent, l.expire(keys), nil
	case "DISCARD":
		l.queueing, l.queued = false, nil
		return sent, nil, nil
	case "RESET":
		l.queueing, l.queued = false, nil
		if login := l.c.members[0].way.Login(); login != nil { // the scenario does not log in itself
			return sent, [][]string{login}, nil
		}
		return sent, nil, nil
	case "SPUBLISH", "SSUBSCRIBE", "SUNSUBSCRIBE":
		return sent, nil, nil // channels need no expiry
	}
	if !kind.writes {
		return sent, nil, nil
	}
	if l.queueing {
		l.queued = append(l.queued, keys...)
		return sent, nil, nil
	}
	ends := l.expire(keys)
	if expiresEarlier(args) {
		return sent, nil, nil // keep the scenario's own expiry
	}
	return sent, ends, nil
}

// expiresEarlier reports whether a SET has an expiry of its own that is not after the suite's.
func expiresEarlier(args []string) bool {
	const firstOption = 3 // SET key value
	if commandName(args) != "SET" {
		return false
	}
	for i := firstOption; i+1 < len(args); i++ {
		life := number(args[i+1])
		switch strings.ToUpper(args[i]) {
		case "EX":
			return 0 < life && life <= number(guestExpiry)
		case "PX":
			return 0 < life && life <= 1000*number(guestExpiry)
		}
	}
	return false
}

// expire returns commands that let keys expire even if the run is killed.
func (l *guestLens) expire(keys []string) (all [][]string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, key := range keys {
		l.written[key] = true
		all = append(all, []string{"EXPIRE", key, guestExpiry})
	}
	return all
}

// Raw implements wire.Lens for requests that a scenario writes as bytes. They keep their form. The expiry for written
// keys is appended; its reply stays unread, since such a connection is used once.
func (l *guestLens) Raw(b []byte) ([]byte, error) {
	requests, whole := rawRequests(b)
	if !whole {
		if l.trusted {
			return b, nil
		}
		return nil, &unsupported{"these bytes are not sent to a cluster that others use"}
	}
	var ends []byte
	for _, args := range requests {
		sent, behind, err := l.Request(args)
		if err != nil {
			return nil, err
		}
		for i, word := range args {
			if sent[i] != word {
				b = bytes.Replace(b, wire.AppendCommand(nil, word)[len("*1\r\n"):],
					wire.AppendCommand(nil, sent[i])[len("*1\r\n"):], 1)
				if !bytes.Contains(b, []byte("*")) { // an inline command
					b = bytes.Replace(b, []byte(word), []byte(sent[i]), 1)
				}
			}
		}
		for _, more := range behind {
			ends = wire.AppendCommand(ends, more...)
		}
	}
	return append(b, ends...), nil
}

// redirected matches a redirection and its slot.
var redirected = regexp.MustCompile(`^(MOVED|ASK) (\d+) `)

// Reply implements wire.Lens: it maps keys and slots back to the scenario's. A redirection without a host means the
// host of the node that answered; such a cluster has all its nodes there.
func (l *guestLens) Reply(v wire.Value) wire.Value {
	if m := redirected.FindStringSubmatch(v.Text); v.IsError() && m != nil {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		if ours, known := l.ours[number(m[2])]; known {
			to := v.Text[len(m[0]):]
			if strings.HasPrefix(to, ":") {
				to = l.c.members[0].host() + to
			}
			v.Text = m[1] + " " + itoa(ours) + " " + to
		}
		return v
	}
	return v.With(func(text string) string {
		if !strings.Contains(text, guestPrefix) {
			return text
		}
		return ownName.ReplaceAllString(text, "")
	})
}

// deleteKeys deletes the scenario's keys. Those that it cannot delete expire.
func (g *guest) deleteKeys(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	byPrimary := map[*member][][]string{}
	for key := range g.written {
		for i, own := range g.serves {
			if _, is := slices.BinarySearch(own, wire.SlotOf(key)); is {
				byPrimary[g.c.members[i]] = append(byPrimary[g.c.members[i]], []string{"DEL", key})
			}
		}
	}
	for m, commands := range byPrimary {
		if conn, err := wire.Dial(access.With(wire.Through(ctx, nil), m.way), m.Addr()); err == nil {
			conn.Pipeline(ctx, commands...)
			conn.Close()
		}
	}
}
