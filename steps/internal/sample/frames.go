package sample

import "github.com/clusterspec/clusterspec/compose/wire/bus"

// StrangerFrame returns a frame from a node that the cluster does not know.
func StrangerFrame(t bus.Type) bus.Frame {
	return bus.Frame{Version: bus.Version, Type: t, Sender: bus.NewID(), Port: 1, BusPort: 1,
		Flags: bus.FlagPrimary | bus.FlagMyself}
}

// StrangerPing returns the bytes of a PING from a node that the cluster does not know.
func StrangerPing() []byte {
	f := StrangerFrame(bus.Ping)
	return f.Bytes()
}
