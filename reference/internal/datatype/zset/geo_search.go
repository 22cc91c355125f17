package zset

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// geoSearchCommands search the members of a sorted set by position.
var geoSearchCommands = []engine.Command{
	{
		Name: "geosearch", Arity: -7, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "geo", Since: "6.2.0", Complexity: "O(N) in the number of members",
		Summary: "Returns the members within a circle, a rectangle or a polygon", Run: geosearch,
	},
	{
		Name: "geosearchstore", Arity: -8, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.TwoKeys(engine.OverwriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "geo", Since: "6.2.0", Complexity: "O(N) in the number of members",
		Summary: "Stores the members within a circle, a rectangle or a polygon as a new sorted set", Run: geosearch,
	},
	{
		Name: "georadius", Arity: -6, Flags: engine.Write | engine.DenyOOM | engine.MovableKeys, Keys: radiusKeys(6),
		Group: "geo", Since: "3.2.0",
		Complexity: "O(N) in the number of members",
		Summary:    "Returns or stores the members within a circle", Run: func(c *engine.Call) { georadius(c, false) },
	},
	{
		Name: "georadius_ro", Arity: -6, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "geo", Since: "3.2.10",
		Complexity: "O(N) in the number of members",
		Summary:    "Returns the members within a circle", Run: func(c *engine.Call) { georadius(c, false) },
	},
	{
		Name: "georadiusbymember", Arity: -5, Flags: engine.Write | engine.DenyOOM | engine.MovableKeys,
		Keys:  radiusKeys(5),
		Group: "geo", Since: "3.2.0",
		Complexity: "O(N) in the number of members",
		Summary:    "Returns or stores the members within a circle around a member",
		Run:        func(c *engine.Call) { georadius(c, true) },
	},
	{
		Name: "georadiusbymember_ro", Arity: -5, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "geo", Since: "3.2.10",
		Complexity: "O(N) in the number of members",
		Summary:    "Returns the members within a circle around a member",
		Run:        func(c *engine.Call) { georadius(c, true) },
	},
}

// radiusKeys returns the key of GEORADIUS and those after STORE and STOREDIST.
func radiusKeys(options int) engine.Keys {
	store := &engine.StoreKey{Words: []string{"STORE", "STOREDIST"}, From: options,
		Access: engine.OverwriteKey | engine.UpdatesValue}
	return engine.Keys{First: 1, Last: 1, Step: 1, Access: []engine.Access{engine.ReadKey | engine.ReturnsValue},
		Store: store,
		Find: func(args [][]byte) ([]int, error) {
			found := []int{1}
			for _, word := range store.Words {
				for i := options; i+1 < len(args); i++ {
					if engine.Is(args[i], word) {
						found = append(found, i+1)
						break
					}
				}
			}
			return found, nil
		}}
}

// geoForm is the variant of a search command, which determines its options.
type geoForm uint8

const (
	geoSearches       geoForm = iota
	geoSearchStores           // GEOSEARCHSTORE
	geoRadiusReads            // GEORADIUS_RO
	geoRadiusMayStore         // GEORADIUS
)

// geoSearch has the options of a search.
type geoSearch struct {
	store                      []byte // key for the result; nil: reply with it
	center                     place
	fromMember, fromPlace      bool
	byRadius, byBox            bool
	radius, width, height      float64 // in the given unit
	polygon                    polygon // nil: search in a circle or a rectangle
	metres                     float64 // metres per unit
	count                      int64   // 0: no limit
	any, ascending, descending bool
	withDistance, withHash     bool
	withPlace, storeDistance   bool
}

// geoFound is a member in the search area.
type geoFound struct {
	member   []byte
	score    float64
	place    place
	distance float64 // in metres
}

// parse parses the options from the i-th argument on, or replies with an error.
func (g *geoSearch) parse(c *engine.Call, z *keyspace.ZSet, i int, form geoForm) (ok bool) {
	searches := form == geoSearches || form == geoSearchStores
	for ; i < len(c.Args); i++ {
		more := len(c.Args) - i - 1
		switch word := c.Args[i]; {
		case engine.Is(word, "WITHDIST"):
			g.withDistance = true
		case engine.Is(word, "WITHHASH"):
			g.withHash = true
		case engine.Is(word, "WITHCOORD"):
			g.withPlace = true
		case engine.Is(word, "ANY"):
			g.any = true
		case engine.Is(word, "ASC"):
			g.ascending, g.descending = true, false
		case engine.Is(word, "DESC"):
			g.ascending, g.descending = false, true
		case engine.Is(word, "COUNT") && more >= 1:
			i++
			if g.count, ok = c.IntArg(i); !ok {
				return false
			}
			if g.count <= 0 {
				c.Error("ERR COUNT must be > 0")
				return false
			}
		case engine.Is(word, "STOREDIST") && form == geoSearchStores:
			g.storeDistance = true
		case (engine.Is(word, "STORE") || engine.Is(word, "STOREDIST")) && more >= 1 && form == geoRadiusMayStore:
			i++
			g.store, g.storeDistance = c.Args[i], engine.Is(word, "STOREDIST")
		case engine.Is(word, "FROMMEMBER") && more >= 1 && searches && !g.fromPlace && g.polygon == nil:
			i++
			g.fromMember = true
			if z != nil && !g.startAt(c, z, c.Args[i]) {
				return false
			}
		case engine.Is(word, "FROMLONLAT") && more >= 2 && searches && !g.fromMember && g.polygon == nil:
			if g.center, ok = placeArg(c, i+1); !ok {
				return false
			}
			g.fromPlace = true
			i += 2
		case engine.Is(word, "BYRADIUS") && more >= 2 && searches && !g.byBox && g.polygon == nil:
			if !g.radiusArg(c, i+1) {
				return false
			}
			i += 2
		case engine.Is(word, "BYBOX") && more >= 3 && searches && !g.byRadius && g.polygon == nil:
			if !g.boxArg(c, i+1) {
				return false
			}
			i += 3
		case engine.Is(word, "BYPOLYGON") && more >= 2 && searches && !g.isPlaced() && !c.Lacks(release.GeoByPolygon):
			if !g.polygonArg(c, i+1) {
				return false
			}
			i += 1 + 2*len(g.polygon)
		default:
			c.Error(engine.ErrSyntax)
			return false
		}
	}
	name := engine.CString(c.Args[0], math.MaxInt)
	switch {
	case g.store != nil && (g.withDistance || g.withHash || g.withPlace):
		what := "STORE option in GEORADIUS"
		if searches {
			what = "GEOSEARCHSTORE"
		}
		c.Error("ERR " + what + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options")
	case searches && !g.fromMember && !g.fromPlace && g.polygon == nil:
		c.Error(fmt.Sprintf("ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for %s", name))
	case searches && !g.byRadius && !g.byBox && g.polygon == nil:
		shapes := "BYRADIUS and BYBOX"
		if c.Differs(release.GeoByPolygon) {
			shapes = "BYRADIUS, BYBOX and BYPOLYGON"
		}
		c.Error(fmt.Sprintf("ERR exactly one of %s can be specified for %s", shapes, name))
	case g.any && g.count == 0:
		c.Error("ERR the ANY argument requires COUNT argument")
	default:
		return true
	}
	return false
}

// isPlaced reports whether the centre of the search is set.
func (g *geoSearch) isPlaced() bool {
	return g.fromMember || g.fromPlace || g.byRadius || g.byBox || g.polygon != nil
}

// startAt makes a member the centre of the search, or replies with an error.
func (g *geoSearch) startAt(c *engine.Call, z *keyspace.ZSet, member []byte) bool {
	score, found := z.Score(member)
	if !found && c.Differs(release.GeoNamesMember) {
		c.Error(fmt.Sprintf("ERR member %s does not exist", engine.CString(member, engine.ErrorWordBytes)))
		return false
	}
	if !found {
		c.Error("ERR could not decode requested zset member")
		return false
	}
	g.center = placeOf(score)
	return true
}

// radiusArg parses a radius and its unit, or replies with an error.
func (g *geoSearch) radiusArg(c *engine.Call, i int) (ok bool) {
	if g.radius, ok = c.ScoreArg(i, "ERR need numeric radius"); !ok {
		return false
	}
	if g.radius < 0 {
		c.Error("ERR radius cannot be negative")
		return false
	}
	g.byRadius = true
	g.metres, ok = unitMetresArg(c, i+1)
	return ok
}

// boxArg parses width, height and their unit, or replies with an error.
func (g *geoSearch) boxArg(c *engine.Call, i int) (ok bool) {
	if g.width, ok = c.ScoreArg(i, "ERR need numeric width"); !ok {
		return false
	}
	if g.height, ok = c.ScoreArg(i+1, "ERR need numeric height"); !ok {
		return false
	}
	if g.width < 0 || g.height < 0 {
		c.Error("ERR height or width cannot be negative")
		return false
	}
	g.byBox = true
	g.metres, ok = unitMetresArg(c, i+2)
	return ok
}

// find returns the members in the search area.
func (g *geoSearch) find(z *keyspace.ZSet) (found []geoFound) {
	for _, cell := range g.cells() {
		from, to := z.RanksByScore(cell.scores())
		for member, score := range z.ByRank(from, to, false) {
			if g.any && int64(len(found)) == g.count {
				break
			}
			if p := placeOf(score); g.reaches(p) {
				found = append(found, geoFound{member, score, p, distance(g.center, p)})
			}
		}
	}
	nearest := func(a, b geoFound) int { return cmp.Compare(a.distance, b.distance) }
	switch {
	case g.descending:
		slices.SortStableFunc(found, func(a, b geoFound) int { return nearest(b, a) })
	case g.ascending, g.count > 0 && !g.any: // the nearest are needed
		slices.SortStableFunc(found, nearest)
	}
	if g.count > 0 && int64(len(found)) > g.count {
		found = found[:g.count]
	}
	return found
}

// reaches reports whether a position is in the search area.
func (g *geoSearch) reaches(p place) bool {
	if g.polygon != nil {
		return g.polygon.holds(p)
	}
	if g.byRadius {
		return distance(g.center, p) <= g.radius*g.metres
	}
	return latitudeDistance(p.latitude, g.center.latitude) <= g.height*g.metres/2 &&
		distance(p, place{g.center.longitude, p.latitude}) <= g.width*g.metres/2
}

func geosearch(c *engine.Call) {
	g, form, from := geoSearch{}, geoSearches, 1
	if c.Cmd.Flags.Has(engine.Write) {
		g.store, form, from = c.Args[1], geoSearchStores, 2
	}
	if z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[from]); ok && g.parse(c, z, from+1, form) {
		g.answer(c, z)
	}
}

// georadius is the older form of GEOSEARCH: a circle, with centre and radius before the options.
func georadius(c *engine.Call, byMember bool) {
	g, form := geoSearch{}, geoRadiusReads
	if c.Cmd.Flags.Has(engine.Write) {
		form = geoRadiusMayStore
	}
	z, ok := engine.ReadObject[keyspace.ZSet](c, c.Args[1])
	if !ok {
		return
	}
	options := 6
	switch {
	case byMember:
		options = 5
		// if there is no key, Redis does not check the radius
		ok = z == nil || g.startAt(c, z, c.Args[2]) && g.radiusArg(c, 3)
	default:
		if g.center, ok = placeArg(c, 2); ok {
			ok = g.radiusArg(c, 4)
		}
	}
	if ok && g.parse(c, z, options, form) {
		g.answer(c, z)
	}
}

// answer runs the search, and replies with the result or stores it.
func (g *geoSearch) answer(c *engine.Call, z *keyspace.ZSet) {
	var found []geoFound
	if z != nil {
		found = g.find(z)
	}
	if g.store != nil {
		storePlaces(c, g, found)
		return
	}
	options := engine.CountTrue(g.withDistance, g.withHash, g.withPlace)
	c.Reply.Array(len(found))
	for _, one := range found {
		if options > 0 {
			c.Reply.Array(1 + options)
		}
		c.Reply.Bulk(one.member)
		if g.withDistance {
			replyDistance(c, one.distance/g.metres)
		}
		if g.withHash {
			c.Reply.Int(int64(one.score))
		}
		if g.withPlace {
			replyPlace(c, one.place)
		}
	}
}

// storePlaces stores the result of a search.
func storePlaces(c *engine.Call, g *geoSearch, found []geoFound) {
	z := keyspace.NewZSet()
	for _, one := range found {
		score := one.score
		if g.storeDistance {
			score = exactDistance(g.center, one.place) / g.metres
		}
		z.Set(one.member, score)
	}
	if c.StoreObject(g.store, z) {
		c.Changed(max(len(found), 1))
		if g.storeDistance && len(found) > 0 {
			rewriteAsZAdd(c, g.store, z)
		}
	}
	c.Reply.Int(int64(len(found)))
}

// rewriteAsZAdd propagates the scores themselves: another server may compute a distance with another last digit.
func rewriteAsZAdd(c *engine.Call, key []byte, z *keyspace.ZSet) {
	args := [][]byte{[]byte("ZADD"), key}
	for member, score := range z.All() {
		args = append(args, strconv.AppendFloat(nil, score, 'g', -1, 64), member)
	}
	c.Rewrite([]byte("DEL"), key)
	c.Rewrite(args...)
}
