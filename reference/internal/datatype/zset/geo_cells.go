package zset

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// mercatorHalf is half the width of the Mercator projection in metres, as in Redis.
const mercatorHalf = 20037726.37

// geoCell is a cell of the geohash grid, which has 2^bits columns and rows. The scores in a cell are consecutive.
type geoCell struct {
	x, y uint64
	bits int
}

func cellAround(p place, bits int) geoCell {
	scale := float64(uint64(1) << bits)
	return geoCell{
		x: uint64((p.longitude + longitudeMax) / (2 * longitudeMax) * scale), bits: bits,
		y: uint64((p.latitude + latitudeMax) / (2 * latitudeMax) * scale),
	}
}

// beside returns the cell some columns and rows away. The grid wraps around.
func (c geoCell) beside(columns, rows int) geoCell {
	mask := uint64(1)<<c.bits - 1
	if columns != 0 {
		c.x = (c.x + uint64(columns)) & mask
	}
	if rows != 0 {
		c.y = (c.y + uint64(rows)) & mask
	}
	return c
}

// corners returns the south-west and north-east corners.
func (c geoCell) corners() (low, high place) {
	scale := float64(uint64(1) << c.bits)
	corner := func(x, y uint64) place {
		return place{float64(x)/scale*2*longitudeMax - longitudeMax, float64(y)/scale*2*latitudeMax - latitudeMax}
	}
	return corner(c.x, c.y), corner(c.x+1, c.y+1)
}

// scores returns the range of scores in the cell.
func (c geoCell) scores() keyspace.ScoreRange {
	var hash uint64
	for bit := range geoBits {
		hash |= c.y>>bit&1<<(2*bit) | c.x>>bit&1<<(2*bit+1)
	}
	shift := 2 * (geoSteps - c.bits)
	return keyspace.ScoreRange{Min: float64(hash << shift), Max: float64((hash + 1) << shift), MaxExcluded: true}
}

// bounds returns the bounding box of the search area.
func (g *geoSearch) bounds() (low, high place) {
	if g.polygon != nil {
		return g.polygon.bounds()
	}
	width, height := g.radius*g.metres, g.radius*g.metres
	if g.byBox {
		width, height = g.width*g.metres/2, g.height*g.metres/2
	}
	rows := degrees(height / earthRadius)
	widest := g.center.latitude + rows // latitude at which the width spans the most degrees
	if g.center.latitude < 0 {
		widest = g.center.latitude - rows
	}
	columns := degrees(width / earthRadius / math.Cos(radians(widest)))
	return place{g.center.longitude - columns, g.center.latitude - rows},
		place{g.center.longitude + columns, g.center.latitude + rows}
}

// cellBits returns the size of cells such that one cell and its neighbours cover the search area.
func (g *geoSearch) cellBits() int {
	reach := g.radius * g.metres
	if g.byBox {
		reach = math.Hypot(g.width/2, g.height/2) * g.metres
	}
	if g.polygon != nil {
		reach = g.polygon.reach()
	}
	if reach == 0 {
		return geoSteps
	}
	bits := -1
	for ; reach < mercatorHalf; reach *= 2 {
		bits++
	}
	for _, latitude := range []float64{66, 80} { // cells are narrower near the poles
		if math.Abs(g.center.latitude) > latitude {
			bits--
		}
	}
	return min(max(bits, 1), geoSteps)
}

// cells returns the cells that cover the search area, in Redis's order, which is visible in unsorted replies.
func (g *geoSearch) cells() []geoCell {
	low, high := g.bounds()
	middle := cellAround(g.center, g.cellBits())
	_, north := middle.beside(0, 1).corners()
	south, _ := middle.beside(0, -1).corners()
	_, east := middle.beside(1, 0).corners()
	west, _ := middle.beside(-1, 0).corners()
	tooSmall := north.latitude < high.latitude || south.latitude > low.latitude ||
		east.longitude < high.longitude || west.longitude > low.longitude
	if tooSmall && middle.bits > 1 {
		middle = cellAround(g.center, middle.bits-1)
	}
	cells := []geoCell{middle}
	from, to := middle.corners()
	last := geoCell{}
	for _, way := range [][2]int{{0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}} {
		columns, rows := way[0], way[1]
		needless := rows < 0 && from.latitude < low.latitude || rows > 0 && to.latitude > high.latitude ||
			columns < 0 && from.longitude < low.longitude || columns > 0 && to.longitude > high.longitude
		cell := middle.beside(columns, rows)
		if middle.bits >= 2 && needless || cell == last { // in a coarse grid, both neighbours are the same cell
			continue
		}
		cells = append(cells, cell)
		last = cell
	}
	return cells
}
