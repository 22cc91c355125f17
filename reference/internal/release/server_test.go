package release

import "testing"

func TestCompatibilityOfServers(t *testing.T) {
	for info, want := range map[string]string{
		"redis_version:7.0.15": "default", "redis_version:7.2.4": "redis-7.2", "redis_version:8.0.5": "redis-8.0",
		"redis_version:8.3.240": "redis-8.2", "redis_version:8.10.0": "redis-8.8", "": "default",
		"redis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:8.1.1": "valkey-8.1",
	} {
		if got := OfInfo("# Server\r\n" + info + "\r\n").Compatibility(); got != want {
			t.Errorf("%q: %s, want %s", info, got, want)
		}
	}
}
