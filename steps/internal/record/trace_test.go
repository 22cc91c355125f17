package record

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func exchange(request string, reply int64) wire.Exchange {
	return wire.Exchange{At: time.Now(), Request: strings.Fields(request),
		Reply: wire.Value{Kind: wire.Integer, Text: fmt.Sprint(reply)}}
}

// TestTraceLeavesOutPolling expects that repeated exchanges are kept once while a step polls, and all of them
// otherwise.
func TestTraceLeavesOutPolling(t *testing.T) {
	var tr Trace
	tr.Add("A", exchange("GET x", 1))
	tr.Add("A", exchange("GET x", 1))
	over := tr.Polling()
	for i := range 10 {
		tr.Add("A", exchange("GET x", int64(i/5)))
		tr.Add("B", exchange("GET x", 7))
	}
	over()
	tr.Add("B", exchange("GET x", 7))
	all, dropped := tr.Since(time.Now())
	var got []string
	for _, e := range all {
		got = append(got, e.Node+e.Reply)
	}
	if want := "Ainteger 1 Ainteger 1 Ainteger 0 Binteger 7 Ainteger 1 Binteger 7"; strings.Join(got, " ") != want ||
		dropped != 0 {
		t.Errorf("got %q and %d dropped, want %q", got, dropped, want)
	}
}

func TestTraceKeepsBothEnds(t *testing.T) {
	var tr Trace
	const many = traceFirst + traceLast + 5
	for i := range many {
		tr.Add("A", exchange("INCR x", int64(i)))
	}
	all, dropped := tr.Since(time.Now())
	if len(all) != traceFirst+traceLast || dropped != 5 || all[0].Reply != "integer 0" ||
		all[len(all)-1].Reply != fmt.Sprintf("integer %d", many-1) {
		t.Errorf("%d kept, %d dropped, from %s to %s", len(all), dropped, all[0].Reply, all[len(all)-1].Reply)
	}
}
