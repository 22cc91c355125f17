package steps

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
)

// place is a member of a geo set.
type place struct {
	name     string
	lon, lat float64 // degrees
}

// distance is in meters, with the radius of the earth that Redis uses.
func (a place) distance(b place) float64 {
	const radius, degree = 6372797.560856, math.Pi / 180
	u, v := math.Sin((b.lat-a.lat)*degree/2), math.Sin((b.lon-a.lon)*degree/2)
	return 2 * radius * math.Asin(math.Sqrt(u*u+math.Cos(a.lat*degree)*math.Cos(b.lat*degree)*v*v))
}

// findsPlaces adds places around a point, and compares random searches with distances computed from GEOPOS. No place
// lies at the limit of a search.
func (w *World) findsPlaces(count int, name string) error {
	m, tag, err := w.nodeWithTag(name)
	if err != nil {
		return err
	}
	r := w.random()
	for _, region := range []place{{"", 13.4, 38.1}, {"", -70, -33}, {"", 0.01, 0.01}, {"", 20, 70}} {
		key := fmt.Sprintf("{%s}%v", tag, region.lon)
		places, err := w.addPlaces(r, m, key, region)
		if err != nil {
			return err
		}
		requests, want := make([][]string, count/4), make([]string, count/4)
		for i := range requests {
			requests[i], want[i] = searchPlaces(r, key, places)
		}
		replies, err := w.client("first").pipeline(m, requests...)
		if err != nil {
			return err
		}
		for i, reply := range replies {
			if err := w.checkEqual(name, replyText(reply, false), want[i]); err != nil {
				return inRow(requests[i], err)
			}
		}
	}
	return nil
}

// addPlaces returns the places with the coordinates that the node has rounded.
func (w *World) addPlaces(r *rand.Rand, m *member, key string, region place) (places []place, err error) {
	add, ask := argv("GEOADD", key), argv("GEOPOS", key)
	for i := range 60 {
		spread := math.Pow(10, -float64(i%5)) * 3
		lon, lat := region.lon+spread*(r.Float64()-0.5), region.lat+spread*(r.Float64()-0.5)
		add = append(add, argv(lon, lat, "p"+itoa(i))...)
		ask = append(ask, "p"+itoa(i))
	}
	replies, err := w.client("first").pipeline(m, add, ask)
	if err != nil {
		return nil, err
	}
	for i, at := range replies[1].Items {
		if err := w.check(m.name, len(at.Items) == 2, at.String(), "the position of "+ask[2+i]); err != nil {
			return nil, err
		}
		lon, _ := strconv.ParseFloat(at.Items[0].Text, 64)
		lat, _ := strconv.ParseFloat(at.Items[1].Text, 64)
		places = append(places, place{"p" + itoa(i), lon, lat})
	}
	return places, nil
}

// searchPlaces returns a random GEOSEARCH and the members that it finds, in order.
func searchPlaces(r *rand.Rand, key string, places []place) ([]string, string) {
	center := oneOf(r, places...)
	request := argv("GEOSEARCH", key, "FROMMEMBER", center.name)
	if r.IntN(2) == 0 {
		center.lon, center.lat = center.lon+r.Float64()/100, center.lat-r.Float64()/100
		request = argv("GEOSEARCH", key, "FROMLONLAT", center.lon, center.lat)
	}
	far := func(p place) float64 { return center.distance(p) }
	var within func(p place) bool
	if r.IntN(2) == 0 {
		radius := randomBoundary(r, places, far)
		request = append(request, argv("BYRADIUS", radius, "m")...)
		within = func(p place) bool { return far(p) <= radius }
	} else {
		wide := func(p place) float64 { return place{"", center.lon, p.lat}.distance(p) }
		high := func(p place) float64 { return place{"", p.lon, center.lat}.distance(p) }
		width, height := randomBoundary(r, places, wide), randomBoundary(r, places, high)
		request = append(request, argv("BYBOX", 2*width, 2*height, "m")...)
		within = func(p place) bool { return wide(p) <= width && high(p) <= height }
	}
	found := slices.DeleteFunc(slices.Clone(places), func(p place) bool { return !within(p) })
	slices.SortFunc(found, func(a, b place) int { return cmp.Compare(far(a), far(b)) })
	if r.IntN(2) == 0 {
		request = append(request, "DESC")
		slices.Reverse(found)
	} else {
		request = append(request, "ASC")
	}
	if r.IntN(3) == 0 {
		most := intIn(r, 1, 9)
		request, found = append(request, argv("COUNT", most)...), found[:min(most, len(found))]
	}
	var names []string
	for _, p := range found {
		names = append(names, p.name)
	}
	return request, replyTexts(names)
}

// randomBoundary returns a random distance that is not close to that of any place.
func randomBoundary(r *rand.Rand, places []place, of func(place) float64) float64 {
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
