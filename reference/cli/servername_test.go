package cli

import "testing"

func TestRunAsServer(t *testing.T) {
	for _, c := range []struct {
		commandLine []string
		code        int
		ran         bool
	}{
		{[]string{"/usr/bin/redis-server", "--version"}, 0, true},
		{[]string{"valkey-server", "--port", "none"}, 1, true},
		{[]string{"clusterspec", "--version"}, 0, false},
	} {
		if code, ran := RunAsServer(c.commandLine); code != c.code || ran != c.ran {
			t.Errorf("%v: exit code %d, ran %t", c.commandLine, code, ran)
		}
	}
}
