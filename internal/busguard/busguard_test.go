package busguard

import "testing"

func TestRefused(t *testing.T) {
	const fatal = "\n*** FATAL CONFIG FILE ERROR (Redis 8.12.0) ***\n"
	for output, want := range map[string]bool{
		fatal + Option + " is enabled but tls-cluster is disabled":    true,
		fatal + ">>> 'nonsense 1'":                                    false,
		"WARNING: see " + Option + "\nbind: Address already in use\n": false,
	} {
		if Refused(output) != want {
			t.Errorf("%q: want %t", output, want)
		}
	}
}

func TestApplies(t *testing.T) {
	for option, want := range map[string]bool{"cluster-enabled": true, "tls-cluster": false, Option: false} {
		if Applies(map[string]string{option: "yes"}) != want {
			t.Errorf("with %s: want %t", option, want)
		}
	}
}

func TestIsLoopback(t *testing.T) {
	for bind, want := range map[string]bool{
		"127.0.0.1": true, "127.0.0.2 -::1": true, "localhost": true,
		"": false, "*": false, "0.0.0.0": false, "127.0.0.1 192.0.2.1": false, "127.0.0.1 -::*": false,
	} {
		if IsLoopback(bind) != want {
			t.Errorf("%q: want %t", bind, want)
		}
	}
}
