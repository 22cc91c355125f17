package workload

import (
	"errors"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// unservedOnce is a client whose first write finds its slot unserved.
type unservedOnce struct {
	writes int
	value  string
}

func (h *unservedOnce) Set(_, value string) error {
	if h.writes++; h.writes == 1 {
		return errors.New("CLUSTERDOWN Hash slot not served")
	}
	h.value = value
	return nil
}
func (h *unservedOnce) Get(string) (string, error) { return h.value, nil }
func (h *unservedOnce) Close()                     {}

func TestRetryPolicy(t *testing.T) {
	for patience, want := range map[RetryPolicy]bool{RetryNever: false, RetryUnserved: true, RetryAlways: true} {
		traffic := StartTraffic(func() {}, []string{"hello"}, []KeyValueClient{&unservedOnce{}}, patience)
		time.Sleep(4 * cluster.PollInterval)
		traffic.End()
		if c := traffic.Clients[0]; (c.Writes > 0) != want || (c.Err == nil) != want {
			t.Errorf("patience %d: %d writes, then %v", patience, c.Writes, c.Err)
		}
	}
	if RetryUnserved.allows(errors.New("CLUSTERDOWN The cluster is down")) {
		t.Error("it retries while the whole cluster is down")
	}
}

// notifying is an unservedOnce that reports its error on a channel.
type notifying struct {
	unservedOnce
	happened chan struct{}
}

func (c *notifying) Set(key, value string) error {
	err := c.unservedOnce.Set(key, value)
	if err != nil {
		close(c.happened)
	}
	return err
}

func TestRetryBeforeStop(t *testing.T) {
	client := &notifying{happened: make(chan struct{})}
	traffic := StartTraffic(func() {}, []string{"hello"}, []KeyValueClient{client}, RetryUnserved)
	<-client.happened
	traffic.End()
	if c := traffic.Clients[0]; c.Writes == 0 || c.Err != nil {
		t.Errorf("%d writes, then %v", c.Writes, c.Err)
	}
}
