package zset

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// geoCommands store positions in sorted sets. The score of a member is a geohash of 52 bits, with interleaved bits of
// longitude and latitude (geo.c, geohash.c).
var geoCommands = []engine.Command{
	{
		Name: "geoadd", Arity: -5, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "geo", Since: "3.2.0", Complexity: "O(log N) for each member",
		Summary: "Adds members with their longitude and latitude, or moves existing ones", Run: geoadd,
	},
	{
		Name: "geodist", Arity: -4, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "geo", Since: "3.2.0", Complexity: "O(1)", Summary: "Returns the distance between two members",
		Run: geodist,
	},
	{
		Name: "geohash", Arity: -2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "geo", Since: "3.2.0", Complexity: "O(1) for each member",
		Summary: "Returns the positions of members as geohashes with 11 characters", Run: geohashes,
	},
	{
		Name: "geopos", Arity: -2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "geo", Since: "3.2.0", Complexity: "O(1) for each member",
		Summary: "Returns the longitude and latitude of members", Run: geopos,
	},
}

// place is a point on the earth, in degrees.
type place struct{ longitude, latitude float64 }

// The valid range of coordinates in degrees, and the radius of the earth in metres, as in Redis.
const (
	longitudeMax = 180
	latitudeMax  = 85.05112878
	earthRadius  = 6372797.560856
)

const (
	geoSteps = 26 // bits per coordinate
	geoScale = 1 << geoSteps
	geoBits  = geoSteps + 1 // the largest coordinate needs one more
)

// geoHash interleaves two coordinates, with latitudes from -most to most.
func geoHash(p place, most float64) uint64 {
	x := uint32((p.longitude + longitudeMax) / (2 * longitudeMax) * geoScale)
	y := uint32((p.latitude + most) / (2 * most) * geoScale)
	var hash uint64
	for bit := range geoBits {
		hash |= uint64(y>>bit&1)<<(2*bit) | uint64(x>>bit&1)<<(2*bit+1)
	}
	return hash
}

// placeOf returns the centre of the cell that a score represents.
func placeOf(score float64) place {
	hash := uint64(score)
	var x, y uint32
	for bit := range geoBits {
		y |= uint32(hash>>(2*bit)&1) << bit
		x |= uint32(hash>>(2*bit+1)&1) << bit
	}
	middle := func(n uint32, most float64) float64 {
		low := -most + float64(n)/geoScale*(2*most)
		high := -most + (float64(n)+1)/geoScale*(2*most)
		return min(max((low+high)/2, -most), most)
	}
	return place{middle(x, longitudeMax), middle(y, latitudeMax)}
}

func radians(degrees float64) float64 { return degrees * (math.Pi / 180) }

func degrees(radians float64) float64 { return radians / (math.Pi / 180) }

// distance returns the great-circle distance in metres.
func distance(p, q place) float64 {
	v := math.Sin((radians(q.longitude) - radians(p.longitude)) / 2)
	if v == 0 {
		return latitudeDistance(p.latitude, q.latitude)
	}
	lat1, lat2 := radians(p.latitude), radians(q.latitude)
	u := math.Sin((lat2 - lat1) / 2)
	return 2 * earthRadius * math.Asin(math.Sqrt(u*u+math.Cos(lat1)*math.Cos(lat2)*v*v))
}

func latitudeDistance(a, b float64) float64 { return earthRadius * math.Abs(radians(b)-radians(a)) }

// placeArg parses longitude and latitude.
func placeArg(c *engine.Call, i int) (p place, ok bool) {
	if p.longitude, ok = c.ScoreArg(i, engine.ErrNotFloat); !ok {
		return p, false
	}
	if p.latitude, ok = c.ScoreArg(i+1, engine.ErrNotFloat); !ok {
		return p, false
	}
	if math.Abs(p.longitude) > longitudeMax || math.Abs(p.latitude) > latitudeMax {
		pair := fmt.Sprintf("%f,%f", p.longitude, p.latitude)
		c.Error("ERR invalid longitude,latitude pair " + strings.NewReplacer("+Inf", "inf", "Inf", "inf").Replace(pair))
		return p, false
	}
	return p, true
}

// unitMetresArg parses a unit of length and returns its metres.
func unitMetresArg(c *engine.Call, i int) (float64, bool) {
	for unit, metres := range map[string]float64{"m": 1, "km": 1000, "ft": 0.3048, "mi": 1609.34} {
		if engine.Is(c.Args[i], unit) {
			return metres, true
		}
	}
	c.Error("ERR unsupported unit provided. please use M, KM, FT, MI")
	return 0, false
}

// geoadd runs and propagates ZADD.
func geoadd(c *engine.Call) {
	first, onlyNew, onlyOld := 2, false, false
	for ; first < len(c.Args); first++ {
		if engine.Is(c.Args[first], "NX") {
			onlyNew = true
		} else if engine.Is(c.Args[first], "XX") {
			onlyOld = true
		} else if !engine.Is(c.Args[first], "CH") {
			break
		}
	}
	if (len(c.Args)-first)%3 != 0 || onlyNew && onlyOld {
		c.Error(engine.ErrSyntax)
		return
	}
	asZAdd := append([][]byte{[]byte("zadd")}, c.Args[1:first]...)
	for i := first; i < len(c.Args); i += 3 {
		p, ok := placeArg(c, i)
		if !ok {
			return
		}
		asZAdd = append(asZAdd, strconv.AppendUint(nil, geoHash(p, latitudeMax), 10), c.Args[i+2])
	}
	args := c.Args
	c.Args = asZAdd
	addScores(c, zaddOptions{})
	c.Args = args
	if c.Changes > 0 && !c.Rewritten {
		c.Rewrite(asZAdd...)
	}
}

// scoreIn returns the score of a member, if it exists.
func scoreIn(z *keyspace.ZSet, member []byte) (float64, bool) {
	if z == nil {
		return 0, false
	}
	return z.Score(member)
}

func geodist(c *engine.Call) {
	metres := 1.0
	switch len(c.Args) {
	case 4:
	case 5:
		var ok bool
		if metres, ok = unitMetresArg(c, 4); !ok {
			return
		}
	default:
		c.Error(engine.ErrSyntax)
		return
	}
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	if !ok {
		return
	}
	from, found := scoreIn(z, c.Args[2])
	to, foundToo := scoreIn(z, c.Args[3])
	if !found || !foundToo {
		c.Reply.Null()
		return
	}
	replyDistance(c, distance(placeOf(from), placeOf(to))/metres)
}

func replyDistance(c *engine.Call, d float64) { c.Reply.BulkString(strconv.FormatFloat(d, 'f', 4, 64)) }

// replyPlace writes coordinates with up to 17 decimals, without trailing zeros.
func replyPlace(c *engine.Call, p place) {
	c.Reply.Array(2)
	for _, degrees := range []float64{p.longitude, p.latitude} {
		text := strings.TrimSuffix(strings.TrimRight(strconv.FormatFloat(degrees, 'f', 17, 64), "0"), ".")
		if c.Differs(release.ShortestCoordinates) {
			text = string(resp.AppendShortest(nil, degrees))
		}
		if c.Reply.Proto == 3 {
			c.Reply.Buf = append(append(append(c.Reply.Buf, ','), text...), "\r\n"...)
		} else {
			c.Reply.BulkString(text)
		}
	}
}

func geopos(c *engine.Call) {
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	if !ok {
		return
	}
	c.Reply.Array(len(c.Args) - 2)
	for _, member := range c.Args[2:] {
		if score, found := scoreIn(z, member); found {
			replyPlace(c, placeOf(score))
		} else {
			c.Reply.NullArray()
		}
	}
}

// geohashes replies with standard geohashes, in which latitudes go from -90 to 90. The last character is 0, as there
// are not enough bits for it.
func geohashes(c *engine.Call) {
	const letters, standardLatitudeMax = "0123456789bcdefghjkmnpqrstuvwxyz", 90
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	if !ok {
		return
	}
	c.Reply.Array(len(c.Args) - 2)
	for _, member := range c.Args[2:] {
		score, found := scoreIn(z, member)
		if !found {
			c.Reply.Null()
			continue
		}
		hash := geoHash(placeOf(score), standardLatitudeMax)
		text := []byte("00000000000")
		for i := range len(text) - 1 {
			text[i] = letters[hash>>(2*geoSteps-(i+1)*5)&31]
		}
		c.Reply.Bulk(text)
	}
}
