package zset

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// polygon is the area of GEOSEARCH BYPOLYGON (Valkey 9): its vertices, in order.
type polygon []place

// polygonArg parses the number of vertices and the vertices, or replies with an error.
func (g *geoSearch) polygonArg(c *engine.Call, i int) bool {
	corners, ok := c.RangeArg(i, math.MinInt32, math.MaxInt32, "ERR invalid number of vertices")
	if !ok {
		return false
	}
	if corners < 3 || corners > int64(len(c.Args)-i-1)/2 {
		c.Error("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices")
		return false
	}
	for n := range int(corners) {
		corner, ok := placeArg(c, i+1+2*n)
		if !ok {
			return false
		}
		g.polygon = append(g.polygon, corner)
	}
	g.center, g.metres = g.polygon.middle(), 1
	return true
}

// middle returns the mean of the vertices, projected on the earth's surface.
func (p polygon) middle() place {
	var x, y, z float64
	for _, corner := range p {
		longitude, latitude := radians(corner.longitude), radians(corner.latitude)
		x += math.Cos(latitude) * math.Cos(longitude)
		y += math.Cos(latitude) * math.Sin(longitude)
		z += math.Sin(latitude)
	}
	return place{degrees(math.Atan2(y, x)), degrees(math.Atan2(z, math.Hypot(x, y)))}
}

// bounds returns the bounding box of the vertices.
func (p polygon) bounds() (low, high place) {
	low, high = p[0], p[0]
	for _, corner := range p[1:] {
		low = place{min(low.longitude, corner.longitude), min(low.latitude, corner.latitude)}
		high = place{max(high.longitude, corner.longitude), max(high.latitude, corner.latitude)}
	}
	return low, high
}

// reach returns the largest distance from the middle to a corner of the bounding box, in metres.
func (p polygon) reach() float64 {
	low, high := p.bounds()
	middle, farthest := p.middle(), 0.0
	for _, corner := range []place{low, high, {low.longitude, high.latitude}, {high.longitude, low.latitude}} {
		farthest = max(farthest, distance(middle, corner))
	}
	return farthest
}

// holds reports whether a position is inside: a ray to the east then crosses an odd number of edges.
func (p polygon) holds(at place) bool {
	inside := false
	from := p[len(p)-1]
	for _, to := range p {
		if (from.latitude > at.latitude) != (to.latitude > at.latitude) {
			share := (at.latitude - to.latitude) / (from.latitude - to.latitude)
			if at.longitude < to.longitude+share*(from.longitude-to.longitude) {
				inside = !inside
			}
		}
		from = to
	}
	return inside
}
