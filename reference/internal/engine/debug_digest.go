package engine

import (
	"crypto/sha1"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// debugDigest replies with a digest of the data set, equal to that of redis-server (computeDatasetDigest).
func debugDigest(c *Call) {
	var all digest
	form := c.digestForm()
	for number := range c.each {
		if c.DB.Len() > 0 {
			all.mix(binary.BigEndian.AppendUint32(nil, uint32(number)))
		}
		c.DB.Each(func(_ slot.Slot, key []byte, v keyspace.Value) bool {
			var d digest
			d.mix(key)
			d.value(v, form)
			all.xor(d[:])
			return true
		})
	}
	c.Reply.Simple(hex.EncodeToString(all[:]))
}

// debugDigestValue replies with digests of values and their expiry, equal to those of redis-server.
func debugDigestValue(c *Call) {
	c.Reply.Array(len(c.Args) - 2)
	for _, key := range c.Args[2:] {
		var d digest
		if v, found := c.LookupRead(key); found {
			d.value(v, c.digestForm())
		}
		c.Reply.Simple(hex.EncodeToString(d[:]))
	}
}

// digest is Redis's hash of a value (xorObjectDigest).
type digest [sha1.Size]byte

// xor adds data independently of the order.
func (d *digest) xor(data []byte) {
	for i, b := range sha1.Sum(data) {
		d[i] ^= b
	}
}

// mix adds data depending on the order.
func (d *digest) mix(data []byte) {
	d.xor(data)
	*d = sha1.Sum(d[:])
}

// The numbers of types in a digest.
var digestTypes = map[keyspace.Type]byte{
	keyspace.String: 0, keyspace.ListType: 1, keyspace.SetType: 2, keyspace.ZSetType: 3, keyspace.HashType: 4,
	keyspace.VectorSetType: 5, keyspace.StreamType: 6, keyspace.ArrayType: 7,
}

// digestForm has the differences between releases.
type digestForm struct {
	shortScores   bool // scores are written with the fewest digits needed (since 7.2), not 17
	quietExpiries bool // the expiry of hash fields is left out (Valkey)
}

// digestForm returns the form of the emulated release, by default that of Redis 7.0 with field expiry.
func (e *Engine) digestForm() digestForm {
	return digestForm{e.Differs(release.DigestWithShortScores), e.Differs(release.DigestWithoutFieldExpiry)}
}

// value adds a value and whether it expires.
func (d *digest) value(v keyspace.Value, form digestForm) {
	d.mix([]byte{0, 0, 0, digestTypes[v.Kind]})
	switch o := v.Object.(type) {
	case nil:
		d.mix(v.Str)
	case *keyspace.List:
		for element := range o.All() {
			d.mix(element)
		}
	case *keyspace.Set:
		for member := range o.All() {
			d.xor(member)
		}
	case *keyspace.Hash:
		for field, value := range o.All() {
			d.field(field, value, o.Expiry(field) != 0 && !form.quietExpiries)
		}
	case *keyspace.ZSet:
		for member, score := range o.All() {
			d.pair(member, ScoreText(score, form.shortScores))
		}
	case *keyspace.Stream:
		for id, words := range o.Range(keyspace.StreamID{}, keyspace.StreamIDMax, false) {
			d.mix(fmt.Appendf(nil, "%d.%d", id.Millis, id.Seq))
			for _, word := range words {
				d.mix(word)
			}
		}
	case *keyspace.Array:
		d.array(o)
	case *keyspace.VectorSet:
		d.vectors(o)
	}
	if v.ExpireAt != 0 {
		d.xor([]byte("!!expire!!"))
	}
}

// holesMax limits the consecutive indexes without an element. Redis iterates over all of them, which can take forever.
const holesMax = 1 << 22

// array adds the elements of an array in their order, with its gaps.
func (d *digest) array(a *keyspace.Array) {
	next := uint64(0)
	for index, value := range a.All() {
		for range min(index-next, holesMax) {
			d.mix([]byte("(null)"))
		}
		d.mix(value)
		next = index + 1
	}
}

// vectors adds the elements of a vector set in any order.
func (d *digest) vectors(s *keyspace.VectorSet) {
	var all, part digest
	part.mix(strconv.AppendInt(nil, int64(s.Len()), 10))
	part.mix(strconv.AppendInt(nil, int64(s.Dim), 10))
	all.xor(part[:])
	for n := range s.Nodes() {
		part = digest{}
		part.mix(n.Vector.AppendBytes(nil))
		part.mix(n.Name)
		if n.Attribute != nil {
			part.mix(n.Attribute)
		}
		all.xor(part[:])
	}
	d.xor(all[:])
}

// pair adds two elements that belong together.
func (d *digest) pair(first, second []byte) { d.field(first, second, false) }

// field adds a hash field with its value and whether it expires.
func (d *digest) field(name, value []byte, expires bool) {
	var f digest
	f.mix(name)
	f.mix(value)
	if expires {
		f.xor([]byte("!!hexpire!!"))
	}
	d.xor(f[:])
}

// ScoreText formats a score as %.17g, or with the fewest digits needed.
func ScoreText(score float64, short bool) []byte {
	switch {
	case math.IsInf(score, 1):
		return []byte("inf")
	case math.IsInf(score, -1):
		return []byte("-inf")
	case short:
		return resp.AppendDecimal(nil, score)
	}
	return strconv.AppendFloat(nil, score, 'g', 17, 64)
}
