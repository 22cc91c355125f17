package config

import "testing"

func TestOnlyKnownOptionsAreChanged(t *testing.T) {
	for name, want := range map[string]bool{
		"timeout": true, "tls-protocols": true, "set-max-intset-entries": true, "port": false,
		"tiny.size": false, "search-timeout": false, "bf-error-rate": false, "ts-num-threads": false,
		"cluster-bus-port-protected-mode": false, "backupdirname": false, "priority-subnets": false,
	} {
		if got := isChanged(name); got != want {
			t.Errorf("%s is changed: %v, want %v", name, got, want)
		}
	}
}
