package datatype

import (
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// ChoosePlaces returns n distinct random indexes below size or, if n is negative, -n indexes with repetition. It
// replies with an error if there are too many. The indexes end early if the reply exceeds the client's output limit,
// after which the node closes the connection.
func ChoosePlaces(c *engine.Call, n int64, size int) (count int, places iter.Seq[int], ok bool) {
	if n >= 0 {
		distinct := distinctPlaces(c.Rand, n, size)
		return len(distinct), slices.Values(distinct), true
	}
	most := c.ReplyMax()
	if n < -choicesMax && most == 0 {
		c.Error(engine.ErrOutOfRange)
		return 0, nil, false
	}
	return int(-n), func(yield func(int) bool) {
		for i := n; i < 0 && (most == 0 || len(c.Reply.Buf) <= most) && yield(c.Rand.IntN(size)); i++ {
		}
	}, true
}

// choicesMax limits the number of elements chosen with repetition for a client without an output limit, as the reply is
// built in memory. Redis has no limit.
const choicesMax = 1 << 24

// distinctPlaces returns all indexes below size, or n distinct random ones by a partial shuffle that stores only the
// displaced ones.
func distinctPlaces(r *rand.Rand, n int64, size int) []int {
	if n >= int64(size) {
		places := make([]int, size)
		for i := range places {
			places[i] = i
		}
		return places
	}
	moved := make(map[int]int, n)
	at := func(i int) int {
		if place, ok := moved[i]; ok {
			return place
		}
		return i
	}
	places := make([]int, n)
	for i := range places {
		j := i + r.IntN(size-i)
		places[i] = at(j)
		moved[j] = at(i)
	}
	return places
}
