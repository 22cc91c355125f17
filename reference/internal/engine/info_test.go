package engine

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// infoFields parses a reply to INFO.
func infoFields(t *testing.T, reply []byte) map[string]string {
	t.Helper()
	fields := make(map[string]string)
	for _, line := range strings.Split(parseReply(t, reply).(string), "\r\n") {
		if name, value, ok := strings.Cut(line, ":"); ok {
			fields[name] = value
		}
	}
	return fields
}

// TestInfoNamesAreRedis: all fields exist in redis-server, except for a few that identify this server.
func TestInfoNamesAreRedis(t *testing.T) {
	b := newBench(t, testSetup{})
	b.Process = Process{ID: 1, RunID: "x", OS: "y", ArchBits: 64, Executable: "z", ConfigFile: "c", Version: "v"}
	b.put("k", "v", 0)
	ours := infoFields(t, []byte(b.do(b.client(), "INFO")))
	conn := redistest.Connect(t, redistest.Start(t))
	conn.Do("SET", "k", "v")
	theirs := infoFields(t, conn.Do("INFO"))
	for name := range ours {
		if _, known := theirs[name]; !known && !slices.Contains([]string{
			// fields since 7.2
			"clusterspec_version", "server_name", "total_blocking_keys", "acl_access_denied_auth",
			"acl_access_denied_cmd", "acl_access_denied_key", "acl_access_denied_channel", "acl_access_denied_db",
			"total_blocking_keys_on_nokey", "pubsub_clients", "watching_clients", "total_watched_keys",
			"expired_keys_active", "expired_subkeys", "expired_subkeys_active",
			"client_query_buffer_limit_disconnections", "client_output_buffer_limit_disconnections",
		}, name) {
			t.Errorf("redis-server has no field %s", name)
		}
	}
	for _, name := range []string{"redis_version", "redis_git_sha1", "redis_mode", "role", "cluster_enabled", "db0",
		"used_memory", "connected_clients", "run_id", "process_id"} {
		if ours[name] == "" {
			t.Errorf("%s is missing: tools read it", name)
		}
	}
}

// TestMemoryIsAccountedFor: used_memory is the sum of its parts, and the peak never decreases.
func TestMemoryIsAccountedFor(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.Source.Open(replication.ID{1})
	figure := func(name string) int {
		n, err := strconv.Atoi(infoFields(t, []byte(b.do(s, "INFO", "memory")))[name])
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		return n
	}
	b.do(s, "SET", "key", "value")
	b.do(s, "DEL", "key")
	empty := figure("used_memory")
	if backlog := figure("mem_replication_backlog"); backlog == 0 || empty < backlog {
		t.Errorf("%d bytes are used without a key, %d of them for the backlog", empty, backlog)
	}
	b.do(s, "SET", "key", strings.Repeat("x", 100_000))
	full := figure("used_memory")
	if full < empty+100_000 || full != figure("used_memory_dataset")+figure("used_memory_overhead") {
		t.Errorf("%d bytes are used with a key of 100000, %d of them for keys", full, figure("used_memory_dataset"))
	}
	b.do(s, "DEL", "key")
	if now, peak := figure("used_memory"), figure("used_memory_peak"); now >= full || peak < full {
		t.Errorf("%d bytes are used without the key, %d at the peak", now, peak)
	}
}

// TestBacklogCountsForReplicas: what the backlog needs beyond its size is memory of the replicas, as long as there are
// any.
func TestBacklogCountsForReplicas(t *testing.T) {
	b := newBench(t, testSetup{})
	s, replica := b.client(), b.client()
	b.Source.Open(replication.ID{1})
	b.Source.Resize(1000) // a block of the backlog is larger
	b.do(s, "SET", "key", strings.Repeat("x", 5000))
	for _, replicas := range []bool{true, false} {
		replica.Replica = nil
		if replicas {
			replica.Replica = &ReplicaLink{Online: true}
		}
		fields := infoFields(t, []byte(b.do(s, "INFO", "memory")))
		if counted := fields["mem_clients_slaves"] != "0"; counted != replicas {
			t.Errorf("replicas: %t, their memory: %s, the backlog: %s", replicas, fields["mem_clients_slaves"],
				fields["mem_replication_backlog"])
		}
	}
}

// TestCountersAgreeWithRedis compares the counters in INFO after the same requests.
func TestCountersAgreeWithRedis(t *testing.T) {
	o := redistest.Start(t)
	b := newBench(t, testSetup{like: o, options: map[string]string{"enable-debug-command": "yes"}})
	s, conn := b.client(), redistest.Connect(t, o)
	for _, request := range []string{
		"CONFIG RESETSTAT", "SET k v", "GET k", "GET nosuch", "GET", "NOSUCH", "INCR k", "MGET a b", "CLUSTER NOSUCH",
		"CLUSTER ADDSLOTS x",
		"CLUSTER KEYSLOT k", "MULTI", "SET k", "EXEC", "MULTI", "INCR k", "SET k 2", "EXEC", "AUTH x", "HELLO 9",
		"EXISTS k nosuch",
		"EXPIRE k x", "TTL k", "SELECT 1", "DEL k nosuch", "SUBSCRIBE ch", "GET k", "RESET", "DEBUG SLEEP 0 0",
		"PING a b", "PFADD h a b", "PFADD h a c", "XADD x 1-1 f v", "XREAD STREAMS x nosuch 0 0",
	} {
		b.do(s, strings.Fields(request)...)
		conn.Do(strings.Fields(request)...)
	}
	usec := regexp.MustCompile(`,usec=[0-9]+,usec_per_call=[0-9.]+`)
	for _, section := range []string{"commandstats", "errorstats"} {
		ours := infoFields(t, []byte(b.do(s, "INFO", section)))
		theirs := infoFields(t, conn.Do("INFO", section))
		for name, value := range theirs {
			theirs[name] = usec.ReplaceAllString(value, "")
		}
		if fmt.Sprint(ours) != fmt.Sprint(theirs) {
			t.Errorf("INFO %s\n here  %v\n redis %v", section, ours, theirs)
		}
	}
	ours := infoFields(t, []byte(b.do(s, "INFO", "stats", "persistence")))
	theirs := infoFields(t, conn.Do("INFO", "stats", "persistence"))
	for _, name := range []string{"total_commands_processed", "keyspace_hits", "keyspace_misses", "total_error_replies",
		"expired_keys", "rdb_changes_since_last_save"} {
		if ours[name] != theirs[name] {
			t.Errorf("%s is %s here, %s in redis", name, ours[name], theirs[name])
		}
	}
}
