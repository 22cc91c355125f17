package cli

import (
	"strings"
	"testing"
)

// The option is only set for a cluster that announces a local address but listens on others.
func TestDirectClients(t *testing.T) {
	for _, test := range []struct{ bind, announced string }{
		{"127.0.0.1", ""}, {"127.0.0.1 -::1", "127.0.0.1"}, {"0.0.0.0", "192.0.2.1"}, {"", ""},
		{"0.0.0.0", "redis.example"},
	} {
		if got := directClients(test.bind, test.announced); got != "" {
			t.Errorf("%+v: %s", test, got)
		}
	}
	if got := directClients("0.0.0.0", "127.0.0.1"); !strings.HasPrefix(got, "0.0.0.0/0 ::/0") {
		t.Errorf("a cluster in a container: %q", got)
	}
}
