package zset_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
)

// TestGeoSearchesAsRedis compares searches among random positions with redis-server, including the order of unsorted
// results.
func TestGeoSearchesAsRedis(t *testing.T) {
	o := redistest.Start(t)
	conn := redistest.Connect(t, o)
	node := enginetest.Like(t, o)
	client := node.Client()
	r := rand.New(rand.NewPCG(1, 2))
	same := func(args ...string) {
		t.Helper()
		here := node.Do(client, args...)
		if redis := conn.Do(args...); !bytes.Equal([]byte(here), redis) {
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

// The distances are what GEOSEARCHSTORE with STOREDIST keeps on redis-server 7.0.15, in metres.
func TestStoredDistancesHaveTheDigitsOfRedis(t *testing.T) {
	node := enginetest.New(t)
	s := node.Client()
	node.Do(s, "GEOADD", "{g}", "13.361389", "38.115556", "Palermo", "15.087269", "37.502669", "Catania")
	node.Do(s, "GEOSEARCHSTORE", "d{g}", "{g}", "FROMLONLAT", "15", "37", "BYRADIUS", "200", "km", "STOREDIST")
	node.Want(s, "*4\r\n$7\r\nCatania\r\n$18\r\n56.441257870158204\r\n$7\r\nPalermo\r\n$18\r\n190.44242984775784\r\n",
		"ZRANGE", "d{g}", "0", "-1", "WITHSCORES")
}
