package record

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// TestBusEvents expects that repeated pings and pongs are left out, and all other frames are kept.
func TestBusEvents(t *testing.T) {
	h := NewBusEvents(func(id string) string { return strings.ToUpper(id) })
	says := func(kind bus.Type, change func(*bus.Frame)) bus.Seen {
		f := &bus.Frame{Type: kind, CurrentEpoch: 3, ConfigEpoch: 1, Slots: []wire.SlotRange{{From: 0, To: 5460}}}
		if change != nil {
			change(f)
		}
		return bus.Seen{From: "a", To: "b", Frame: f}
	}
	doubts := func(flags bus.Flags) func(*bus.Frame) {
		return func(f *bus.Frame) { f.Gossip = []bus.Gossip{{ID: "c", Flags: flags | bus.FlagPrimary}, {ID: "d"}} }
	}
	lost := func(s bus.Seen) bus.Seen { s.Dropped = true; return s }
	for i, c := range []struct {
		seen bus.Seen
		want string // "" for no news
	}{
		{says(bus.Ping, nil), "epoch 3, config epoch 1, slots 0-5460"},
		{says(bus.Pong, nil), ""},
		{says(bus.Ping, doubts(bus.FlagPFail)), "C may be failing"},
		{says(bus.Ping, nil), ""}, // gossip is about a few nodes at a time, so silence changes nothing
		{says(bus.Ping, doubts(bus.FlagPFail)), ""},
		{says(bus.Ping, doubts(bus.FlagFail)), "C has failed"},
		{says(bus.Ping, doubts(0)), "C is well"},
		{says(bus.Ping, func(f *bus.Frame) { f.Primary, f.Down = "c", true }),
			"epoch 3, config epoch 1, replica of C, the cluster is down"},
		{says(bus.Fail, func(f *bus.Frame) { f.About = "c" }), "C has failed"},
		{says(bus.Fail, func(f *bus.Frame) { f.About = "c" }), "C has failed"},
		{says(bus.VoteRequest, func(f *bus.Frame) { f.Message = bus.MessageForce }),
			"asks for a vote in epoch 3, though its primary is up"},
		{says(bus.Update, func(f *bus.Frame) { f.About, f.Claim = "c", bus.Claim{ConfigEpoch: 9} }),
			"C has config epoch 9, no slots"},
		{says(bus.Publish, func(f *bus.Frame) { f.Channel, f.Payload = "news", []byte("hello") }), `5 bytes to "news"`},
	} {
		if text, isNews := h.Next(&c.seen); isNews != (c.want != "") || text != c.want {
			t.Errorf("frame %d: %q, %v; want %q", i, text, isNews, c.want)
		}
	}
	one, two := lost(says(bus.Ping, func(f *bus.Frame) { f.Primary, f.Down = "c", true })),
		lost(says(bus.Ping, func(f *bus.Frame) { f.Primary, f.Down = "c", true }))
	_, first := h.Next(&one)
	_, second := h.Next(&two)
	if !first || second {
		t.Errorf("the first ping that is lost is worth keeping (%v), the next is not (%v)", first, second)
	}
}
