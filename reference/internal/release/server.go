package release

import (
	"fmt"
	"strings"
)

// Server is the release of a real server, with which tests compare the reference.
type Server struct {
	Valkey bool
	Number int // 704 is 7.4
	Patch  int
}

// OfInfo returns the release that a reply to INFO names.
func OfInfo(info string) Server {
	_, version, valkey := strings.Cut(info, "valkey_version:")
	if !valkey {
		_, version, _ = strings.Cut(info, "redis_version:")
	}
	var major, minor, patch int
	_, _ = fmt.Sscanf(version, "%d.%d.%d", &major, &minor, &patch) // without a version, it has no features
	return Server{valkey, 100*major + minor, patch}
}

// Has reports whether the server has a feature.
func (s Server) Has(f Feature) bool { return f.IsIn(s.Valkey, s.Number) }

// emulated are the values of the option compatibility, newest first.
var emulated = []struct {
	since Feature
	value string
}{
	{Valkey91, "valkey-9.1"}, {Valkey90, "valkey-9.0"}, {Valkey81, "valkey-8.1"}, {Valkey80, "valkey-8.0"},
	{Valkey72, "valkey-7.2"}, {Redis88, "redis-8.8"}, {Redis86, "redis-8.6"}, {Redis84, "redis-8.4"},
	{Redis82, "redis-8.2"}, {Redis80, "redis-8.0"}, {Redis74, "redis-7.4"}, {Redis72, "redis-7.2"},
}

// Compatibility returns the value of that option with which a node replies like the server: the newest release that is
// not newer. For Redis 7.0 it is the default, which has its replies.
func (s Server) Compatibility() string {
	for _, e := range emulated {
		if s.Has(e.since) {
			return e.value
		}
	}
	return "default"
}
