// Package clients makes client libraries usable in scenarios through a common set of verbs. Each runs in the driver
// through which `--client` judges it; here the server is judged.
//
// The verbs and their results; "" stands for a missing key:
//
//	set KEY VALUE
//	get KEY                     VALUE
//	mset KEY VALUE ...          one request; all keys have the same hash tag
//	mget KEY ...                VALUE ...; likewise
//	pipeline KEY VALUE ...      VALUE ...; sets and then reads every key in one pipeline; the same hash tag
//	publish CHANNEL MESSAGE
//	receive CHANNEL             MESSAGE, the first one
package clients

import (
	"context"
	"fmt"
	"slices"
)

// Client is one client of a library. It is not safe for concurrent use.
type Client interface {
	// Do runs a verb. It returns the library's error; the client stays usable unless the context ended.
	Do(ctx context.Context, verb string, words ...string) ([]string, error)
	Close()
}

// Reads says which nodes a client reads from.
type Reads string

const (
	FromPrimaries Reads = "primaries"
	FromReplicas  Reads = "replicas"
)

// Library is a client library.
type Library struct {
	Name string
	// Missing says what this machine lacks to use the library, or returns "". It checks once.
	Missing func() string
	// Open makes a client that is configured with one node. If the library cannot start, whatever the node does, the
	// error is a *target.Unavailable.
	Open func(ctx context.Context, host, port string, reads Reads) (Client, error)
}

// The settings are those that the versions of Debian 12 need to survive the loss of a node.
var libraries = []Library{
	{Name: "go-redis", Missing: func() string { return "" }, Open: openGoRedis},
	program{name: "redis-py", spec: "redis-py", isReplaced: true}.library(),
	program{name: "redis-rb", spec: "redis-rb", isReplaced: true}.library(),
	program{name: "phpredis", spec: "phpredis", isReplaced: true, timeoutMillis: 5000}.library(),
	program{name: "node-redis", spec: "node-redis:defaults.socket.reconnectStrategy=false", isReplaced: true,
		worksAfter: "All the root nodes are unavailable"}.library(),
}

// Names returns the names of all libraries.
func Names() []string {
	var names []string
	for _, l := range libraries {
		names = append(names, l.Name)
	}
	return names
}

// Add registers a library. Call it before features are read.
func Add(l Library) { libraries = append(libraries, l) }

// Find returns the library with a name.
func Find(name string) (Library, error) {
	i := slices.IndexFunc(libraries, func(l Library) bool { return l.Name == name })
	if i < 0 {
		return Library{}, fmt.Errorf("unknown client library %q; known libraries: %q", name, Names())
	}
	return libraries[i], nil
}

// Pairs splits KEY VALUE ... into keys and values.
func Pairs(words []string) (keys, values []string) {
	for pair := range slices.Chunk(words, 2) {
		keys, values = append(keys, pair[0]), append(values, pair[1])
	}
	return keys, values
}
