package keyspace

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// TestArrayIsLikeAMap compares arrays with maps, with indexes close together, across slices, and far apart.
func TestArrayIsLikeAMap(t *testing.T) {
	for seed := range uint64(28) {
		r := rand.New(rand.NewPCG(seed, 0))
		db := New()
		l := defaultLimits
		if seed%2 == 1 {
			l.ArraySlice, l.ArraySparseMax, l.ArraySparseMin = 256, int(seed%5), int(seed%3)
		}
		db.SetLimits(l)
		a, model := db.NewArray(), map[uint64]string{}
		index := func() uint64 {
			bases := []uint64{0, 4090, 8190, 1 << 23, 1<<23 + 1<<12, 1 << 40, ArrayIndexMax - 40}
			return bases[r.IntN(1+int(seed)%len(bases))] + uint64(r.IntN(40))
		}
		for step := range 400 {
			switch from, to := index(), index(); r.IntN(8) {
			case 0:
				deleted := 0
				for i := range model {
					if min(from, to) <= i && i <= max(from, to) {
						delete(model, i)
						deleted++
					}
				}
				if got := a.DeleteRange(min(from, to), max(from, to)); got != deleted {
					t.Fatalf("seed %d, step %d: %d were deleted, want %d", seed, step, got, deleted)
				}
			case 1, 2:
				_, there := model[from]
				delete(model, from)
				if a.Delete(from) != there {
					t.Fatalf("seed %d, step %d: deleting %d, which was there: %v", seed, step, from, there)
				}
			default:
				last := from + uint64(r.IntN(4)*r.IntN(20))
				if last > ArrayIndexMax || last < from {
					last = from
				}
				a.Expect(from, last)
				for i := from; i <= last; i++ {
					_, there := model[i]
					model[i] = strconv.Itoa(step)
					if a.Set(i, []byte(model[i])) == there {
						t.Fatalf("seed %d, step %d: setting %d, which was there: %v", seed, step, i, there)
					}
				}
			}
			checkArray(t, a, model, index(), index())
		}
		checkArray(t, a.Clone().(*Array), model, 0, ArrayIndexMax)
		a.hold()
		checkArray(t, a, model, ArrayIndexMax, 0)
		a.DeleteRange(0, ArrayIndexMax)
		if a.acc.bytes != 0 || a.blocks != 0 {
			t.Errorf("seed %d: an empty array takes %d bytes, in %d blocks", seed, a.acc.bytes, a.blocks)
		}
	}
}

func checkArray(t *testing.T, a *Array, model map[uint64]string, from, to uint64) {
	t.Helper()
	indexes := slices.Sorted(maps.Keys(model))
	if a.Len() != len(model) || len(model) > 0 && a.Span() != indexes[len(indexes)-1]+1 {
		t.Fatalf("%d values up to %d, want %d: %v", a.Len(), a.Span(), len(model), indexes)
	}
	indexes = slices.DeleteFunc(indexes, func(i uint64) bool { return i < min(from, to) || i > max(from, to) })
	if from > to {
		slices.Reverse(indexes)
	}
	for index, value := range a.Range(from, to) {
		if len(indexes) == 0 || indexes[0] != index || model[index] != string(value) ||
			!bytes.Equal(a.Get(index), value) {
			t.Fatalf("from %d to %d: %d: %q, want %v", from, to, index, value, indexes)
		}
		indexes = indexes[1:]
	}
	if len(indexes) > 0 {
		t.Fatalf("from %d to %d: %v are missing", from, to, indexes)
	}
}
