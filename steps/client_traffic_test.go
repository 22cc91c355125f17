package steps

import (
	"errors"
	"testing"
	"time"
)

// unservedOnce is a client whose first write finds its slot unserved.
type unservedOnce struct {
	writes int
	value  string
}

func (h *unservedOnce) set(_, value string) error {
	if h.writes++; h.writes == 1 {
		return errors.New("CLUSTERDOWN Hash slot not served")
	}
	h.value = value
	return nil
}
func (h *unservedOnce) get(string) (string, error) { return h.value, nil }
func (h *unservedOnce) close()                     {}

func TestRetryPolicy(t *testing.T) {
	for patience, want := range map[retryPolicy]bool{retryNever: false, retryUnserved: true, retryAlways: true} {
		traffic := startTraffic(func() {}, []string{"hello"}, []keyValueClient{&unservedOnce{}}, patience)
		time.Sleep(4 * pollInterval)
		traffic.end()
		if c := traffic.clients[0]; (c.writes > 0) != want || (c.err == nil) != want {
			t.Errorf("patience %d: %d writes, then %v", patience, c.writes, c.err)
		}
	}
	if retryUnserved.allows(errors.New("CLUSTERDOWN The cluster is down")) {
		t.Error("it retries while the whole cluster is down")
	}
}

// notifying is an unservedOnce that reports its error on a channel.
type notifying struct {
	unservedOnce
	happened chan struct{}
}

func (c *notifying) set(key, value string) error {
	err := c.unservedOnce.set(key, value)
	if err != nil {
		close(c.happened)
	}
	return err
}

func TestRetryBeforeStop(t *testing.T) {
	client := &notifying{happened: make(chan struct{})}
	traffic := startTraffic(func() {}, []string{"hello"}, []keyValueClient{client}, retryUnserved)
	<-client.happened
	traffic.end()
	if c := traffic.clients[0]; c.writes == 0 || c.err != nil {
		t.Errorf("%d writes, then %v", c.writes, c.err)
	}
}
