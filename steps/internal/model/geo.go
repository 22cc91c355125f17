package model

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
)

// Place is a member of a geo set.
type Place struct {
	Name     string
	Lon, Lat float64 // degrees
}

// distance is in meters, with the radius of the earth that Redis uses.
func (a Place) distance(b Place) float64 {
	const radius, degree = 6372797.560856, math.Pi / 180
	u, v := math.Sin((b.Lat-a.Lat)*degree/2), math.Sin((b.Lon-a.Lon)*degree/2)
	return 2 * radius * math.Asin(math.Sqrt(u*u+math.Cos(a.Lat*degree)*math.Cos(b.Lat*degree)*v*v))
}

// SearchPlaces returns a random GEOSEARCH and the members that it finds, in order.
func SearchPlaces(r *rand.Rand, key string, places []Place) ([]string, string) {
	center := OneOf(r, places...)
	request := Argv("GEOSEARCH", key, "FROMMEMBER", center.Name)
	if r.IntN(2) == 0 {
		center.Lon, center.Lat = center.Lon+r.Float64()/100, center.Lat-r.Float64()/100
		request = Argv("GEOSEARCH", key, "FROMLONLAT", center.Lon, center.Lat)
	}
	far := func(p Place) float64 { return center.distance(p) }
	var within func(p Place) bool
	if r.IntN(2) == 0 {
		radius := randomBoundary(r, places, far)
		request = append(request, Argv("BYRADIUS", radius, "m")...)
		within = func(p Place) bool { return far(p) <= radius }
	} else {
		wide := func(p Place) float64 { return Place{"", center.Lon, p.Lat}.distance(p) }
		high := func(p Place) float64 { return Place{"", p.Lon, center.Lat}.distance(p) }
		width, height := randomBoundary(r, places, wide), randomBoundary(r, places, high)
		request = append(request, Argv("BYBOX", 2*width, 2*height, "m")...)
		within = func(p Place) bool { return wide(p) <= width && high(p) <= height }
	}
	found := slices.DeleteFunc(slices.Clone(places), func(p Place) bool { return !within(p) })
	slices.SortFunc(found, func(a, b Place) int { return cmp.Compare(far(a), far(b)) })
	if r.IntN(2) == 0 {
		request = append(request, "DESC")
		slices.Reverse(found)
	} else {
		request = append(request, "ASC")
	}
	if r.IntN(3) == 0 {
		most := IntIn(r, 1, 9)
		request, found = append(request, Argv("COUNT", most)...), found[:min(most, len(found))]
	}
	var names []string
	for _, p := range found {
		names = append(names, p.Name)
	}
	return request, replyTexts(names)
}

// randomBoundary returns a random distance that is not close to that of any place.
func randomBoundary(r *rand.Rand, places []Place, of func(Place) float64) float64 {
	var all []float64
	for _, p := range places {
		all = append(all, of(p))
	}
	slices.Sort(all)
	for {
		i := r.IntN(len(all) - 1)
		if all[i+1]-all[i] > 1 {
			return math.Floor(all[i]*10+(all[i+1]-all[i])*5) / 10
		}
	}
}
