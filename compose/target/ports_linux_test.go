package target

import (
	"os/exec"
	"sync"
	"testing"
)

func TestAReservedPortIsFreeWhileProcessesStart(t *testing.T) {
	var starting sync.WaitGroup
	t.Cleanup(starting.Wait)
	for range 2 {
		starting.Go(func() {
			for t.Context().Err() == nil {
				exec.Command("true").Run()
			}
		})
	}
	for range 1000 {
		port, err := ReservePort()
		if err != nil {
			t.Fatal(err)
		}
		isFree := port.Free()
		port.Release()
		if !isFree {
			t.Fatalf("port %d or its bus port is in use just after it was reserved", port.Number)
		}
	}
}
