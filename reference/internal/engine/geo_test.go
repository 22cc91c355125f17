package engine

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
)

// TestGeoSearchesAsRedis compares searches among random positions with redis-server, including the order of unsorted
// results.
func TestGeoSearchesAsRedis(t *testing.T) {
	o := startOracle(t)
	conn := connect(t, o)
	b := newBench(t, testSetup{like: o})
	client := b.client()
	r := rand.New(rand.NewPCG(1, 2))
	same := func(args ...string) {
		t.Helper()
		here := b.do(client, args...)
		if redis := conn.do(args...); !bytes.Equal([]byte(here), redis) {
			t.Fatalf("%q\n here  %q\n redis %q", args, here, redis)
		}
	}
	place := func() (longitude, latitude string) {
		at := func(most float64) string {
			switch r.IntN(8) {
			case 0:
				return strconv.FormatFloat(most, 'f', -1, 64)
			case 1:
				return strconv.FormatFloat(-most, 'f', -1, 64)
			case 2:
				return "0"
			}
			return strconv.FormatFloat((2*r.Float64()-1)*most, 'f', 5, 64)
		}
		return at(180), at(85.05112878)
	}
	for i := range 400 {
		longitude, latitude := place()
		same("GEOADD", "places", longitude, latitude, fmt.Sprint("p", i))
	}
	for range 3000 {
		longitude, latitude := place()
		length := func() string {
			return strconv.FormatFloat(25000/float64(int(1)<<r.IntN(14))*r.Float64(), 'f', 3,
				64)
		}
		args := []string{"GEOSEARCH", "places", "FROMLONLAT", longitude, latitude}
		if r.IntN(2) == 0 {
			args = append(args, "BYRADIUS", length(), "km")
		} else {
			args = append(args, "BYBOX", length(), length(), "km")
		}
		if r.IntN(4) == 0 {
			args = append(args, "COUNT", strconv.Itoa(1+r.IntN(5)), "ANY")
		}
		same(args...)
	}
}
