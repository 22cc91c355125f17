package keyspace

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// changeAny applies a random change to a collection.
func changeAny(r *rand.Rand, o Object) {
	name := fmt.Appendf(nil, "e%d", r.IntN(60))
	switch o := o.(type) {
	case *List:
		switch n := r.IntN(20); {
		case n < 5:
			o.PushBack(name)
		case n < 10:
			o.PushFront(name)
		case o.Len() < 2:
		case n < 13:
			o.PopFront()
		case n < 16:
			o.PopBack()
		case n < 17:
			o.Set(r.IntN(o.Len()), name)
		case n < 18:
			o.Insert(r.IntN(o.Len()), name)
		case n < 19:
			o.Remove(r.IntN(o.Len()-1), 1)
		case o.Len() > 10:
			o.RemoveEqual(name, 0)
		}
	case *Set:
		o.Add(name)
		if r.IntN(2) == 0 && o.Len() > 1 {
			o.Remove(o.At(r.IntN(o.Len())))
		}
	case *Hash:
		o.Set(name, fmt.Append(nil, r.IntN(100)))
		if r.IntN(2) == 0 && o.Len() > 1 {
			field, _ := o.At(r.IntN(o.Len()))
			o.Delete(field)
		}
	case *ZSet:
		o.Set(name, float64(r.IntN(100)))
		if r.IntN(2) == 0 && o.Len() > 1 {
			member, _ := o.At(r.IntN(o.Len()))
			o.Remove(member)
		}
	}
}

// partsOf collects the data of a Snapshot.
type partsOf struct {
	t     *testing.T
	got   map[string]string
	copy  Object // the collection being read, so far
	parts int
}

func (p *partsOf) Key(key []byte, v Value) {
	if _, twice := p.got[string(key)]; twice || p.copy != nil {
		p.t.Fatalf("%s comes twice, or between the parts of another", key)
	}
	p.got[string(key)] = elementsOf(v.Object)
}

func (p *partsOf) Part(r *Reading, enough func() bool) (complete bool) {
	p.parts++
	if r.Done == 0 {
		p.copy = map[Type]Object{ListType: NewList(), SetType: NewSet(), HashType: NewHash(),
			ZSetType: NewZSet()}[r.Kind]
	}
	for more := true; more && r.Done < r.Len; more = !enough() {
		e := r.Next()
		switch o := p.copy.(type) {
		case *List:
			o.PushBack(e.Text)
		case *Set:
			o.Add(e.Text)
		case *Hash:
			o.Set(e.Text, e.Value)
		case *ZSet:
			o.Set(e.Text, e.Score)
		}
	}
	if r.Done < r.Len {
		return false
	}
	whole := ObjectValue(p.copy)
	p.copy = nil
	p.Key(r.Key, whole)
	return true
}

// TestLargeCollectionsAreOfOneMoment changes, renames and deletes collections while two snapshots read them in steps.
func TestLargeCollectionsAreOfOneMoment(t *testing.T) {
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 1))
		db := NewSeeded(seed)
		db.SetLimits(Limits{})
		db.wholeBytes = 2000
		at := func(key string) slot.Slot { return slot.Slot(key[0]) % 3 }
		keys := []string{"a", "b", "c", "d", "e", "f"}
		makeOne := []func() Object{
			func() Object { return NewList() }, func() Object { return NewSet() }, func() Object { return NewHash() },
			func() Object { return NewZSet() },
		}
		touch := func(key string) {
			v, found := db.Get(at(key), []byte(key))
			switch n := r.IntN(100); {
			case !found || n == 0:
				o := makeOne[r.IntN(len(makeOne))]()
				for o.Len() == 0 || r.IntN(40) > 0 {
					changeAny(r, o)
				}
				db.Set(at(key), []byte(key), ObjectValue(o))
			case n == 1:
				db.Delete(at(key), []byte(key))
			case n == 2:
				other := keys[r.IntN(len(keys))]
				if other != key {
					db.Set(at(other), []byte(other), v)
					db.Delete(at(key), []byte(key))
				}
			case n == 3 && r.IntN(5) == 0:
				db.Flush()
			default:
				db.Changing(at(key))
				changeAny(r, v.Object)
			}
		}
		for range 200 {
			touch(keys[r.IntN(len(keys))])
		}
		type run struct {
			*Snapshot
			*partsOf
			want string
		}
		var runs []run
		parts := 0
		for range 3000 {
			touch(keys[r.IntN(len(keys))])
			if len(runs) < 2 && r.IntN(20) == 0 {
				want := make(map[string]string)
				db.Each(func(_ slot.Slot, key []byte, v Value) bool {
					want[string(key)] = elementsOf(v.Object)
					return true
				})
				p := &partsOf{t: t, got: make(map[string]string)}
				runs = append(runs, run{db.SnapshotTo(p), p, fmt.Sprint(want)})
			}
			if len(runs) > 0 && r.IntN(3) == 0 {
				i, left := r.IntN(len(runs)), r.IntN(20)
				if !runs[i].Continue(func() bool { left--; return left <= 0 }) {
					continue
				}
				if got := fmt.Sprint(runs[i].got); got != runs[i].want {
					t.Fatalf("seed %d: the snapshot has\n%s\nwant\n%s", seed, got, runs[i].want)
				}
				parts += runs[i].parts
				runs = slices.Delete(runs, i, i+1)
			}
		}
		if parts == 0 {
			t.Fatal("nothing was read in parts")
		}
		for _, left := range runs {
			left.Stop()
		}
		db.Each(func(_ slot.Slot, key []byte, v Value) bool {
			if l, ok := v.Object.(*List); ok && l.readings != nil {
				t.Fatalf("a reading of %s is left behind", key)
			}
			return true
		})
	}
}

// TestRenewedSetIsRead: a set that becomes an intset while it is read still has all its members for the reader.
func TestRenewedSetIsRead(t *testing.T) {
	s := NewSet()
	for i := range 2000 {
		s.Add(fmt.Append(nil, i))
	}
	r := readInParts([]byte("s"), ObjectValue(s), 0)
	seen := map[string]bool{string(r.Next().Text): true}
	for i := range 1990 {
		s.Remove(fmt.Append(nil, i))
	}
	s.Renew()
	if s.Encoding() != "intset" || !s.Has([]byte("1995")) {
		t.Errorf("it is a %s after all but %d members were removed", s.Encoding(), s.Len())
	}
	s.Add([]byte("text"))
	for r.Done < r.Len {
		seen[string(r.Next().Text)] = true
	}
	if len(seen) != 2000 {
		t.Errorf("%d members were read, want 2000", len(seen))
	}
}
