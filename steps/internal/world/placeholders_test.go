package world

import (
	"context"
	"strconv"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

func TestNamesUnusedPort(t *testing.T) {
	w := New(context.Background(), Options{Pool: &cluster.Pool{}})
	text, err := w.Resolve("<unused.port>")
	if err != nil {
		t.Fatal(err)
	}
	port, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	if !target.PortIsReserved(port) {
		t.Errorf("port %d: another run could take it, or the bus port %d", port, port+target.BusPortOffset)
	}
	w.Close()
	if target.PortIsReserved(port) {
		t.Errorf("port %d is still taken after the scenario", port)
	}
}
