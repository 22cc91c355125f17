package random

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/model"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// findsPlaces adds places around a point, and compares random searches with distances computed from GEOPOS. No place
// lies at the limit of a search.
func (t *topic) findsPlaces(count int, name string) error {
	m, tag, err := t.NodeWithTag(name)
	if err != nil {
		return err
	}
	r := t.Random()
	for _, region := range []model.Place{{Name: "", Lon: 13.4, Lat: 38.1}, {Name: "", Lon: -70, Lat: -33},
		{Name: "", Lon: 0.01, Lat: 0.01}, {Name: "", Lon: 20, Lat: 70}} {
		key := fmt.Sprintf("{%s}%v", tag, region.Lon)
		places, err := t.addPlaces(r, m, key, region)
		if err != nil {
			return err
		}
		requests, want := make([][]string, count/4), make([]string, count/4)
		for i := range requests {
			requests[i], want[i] = model.SearchPlaces(r, key, places)
		}
		replies, err := t.Client("first").Pipeline(m, requests...)
		if err != nil {
			return err
		}
		for i, reply := range replies {
			if err := t.CheckEqual(name, model.ReplyText(reply, false), want[i]); err != nil {
				return verdict.InRow(requests[i], err)
			}
		}
	}
	return nil
}

// addPlaces returns the places with the coordinates that the node has rounded.
func (t *topic) addPlaces(
	r *rand.Rand, m *cluster.Member, key string, region model.Place,
) (places []model.Place, err error) {
	add, ask := model.Argv("GEOADD", key), model.Argv("GEOPOS", key)
	for i := range 60 {
		spread := math.Pow(10, -float64(i%5)) * 3
		lon, lat := region.Lon+spread*(r.Float64()-0.5), region.Lat+spread*(r.Float64()-0.5)
		add = append(add, model.Argv(lon, lat, "p"+strconv.Itoa(i))...)
		ask = append(ask, "p"+strconv.Itoa(i))
	}
	replies, err := t.Client("first").Pipeline(m, add, ask)
	if err != nil {
		return nil, err
	}
	for i, at := range replies[1].Items {
		if err := t.Check(m.Name, len(at.Items) == 2, at.String(), "the position of "+ask[2+i]); err != nil {
			return nil, err
		}
		lon, _ := strconv.ParseFloat(at.Items[0].Text, 64)
		lat, _ := strconv.ParseFloat(at.Items[1].Text, 64)
		places = append(places, model.Place{Name: "p" + strconv.Itoa(i), Lon: lon, Lat: lat})
	}
	return places, nil
}
