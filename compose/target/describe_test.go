package target

import "testing"

func TestDescribed(t *testing.T) {
	for _, c := range []struct {
		info map[string]string
		want Description
	}{
		{map[string]string{"redis_version": "7.0.15", "executable": "/usr/bin/redis-server"},
			Description{Server: "redis", Version: "7.0.15", Level: "7.0.15"}},
		{map[string]string{"redis_version": "7.2.4", "server_name": "valkey", "valkey_version": "9.1.0"},
			Description{Server: "valkey", Version: "9.1.0", Level: "7.2.4"}},
		{map[string]string{"redis_version": "6.3.4", "executable": "/opt/keydb-server"},
			Description{Server: "keydb", Version: "6.3.4", Level: "6.3.4"}},
		{map[string]string{"redis_version": "4.0.0", "gcc_version": "12.2.0", "kvrocks_version": "2.9.0"},
			Description{Server: "kvrocks", Version: "2.9.0", Level: "4.0.0"}},
		{map[string]string{"redis_version": "4.0.0", "gcc_version": "12.2.0", "version": "2.3.0"},
			Description{Version: "2.3.0", Level: "4.0.0"}},
		{map[string]string{"redis_version": "7.2.5", "server_name": "Garnet", "garnet_version": "1.0.5"},
			Description{Server: "Garnet", Version: "1.0.5", Level: "7.2.5"}},
		{map[string]string{"redis_version": "7.0.15", "gcc_version": "12.2.0", "clusterspec_version": "1"},
			Description{Server: "redis", Version: "7.0.15", Level: "7.0.15"}},
		{nil, Description{Server: "redis"}},
	} {
		if got := described(c.info); got != c.want {
			t.Errorf("%v: %+v, want %+v", c.info, got, c.want)
		}
	}
}
