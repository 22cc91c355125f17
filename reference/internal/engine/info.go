package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// infoCommands is INFO. It has the fields of Redis, except those that do not apply here.
var infoCommands = []Command{
	{
		Name: "info", Arity: -1, Flags: Loading | Stale | Dangerous, Group: "server",
		Since: "1.0.0", Complexity: "O(1)",
		Tips:    []string{"nondeterministic_output", "request_policy:all_shards", "response_policy:special"},
		Summary: "Returns the state and the statistics of the node", Run: info,
	},
}

// infoSections are the sections in their order. Those that are not usual appear in INFO ALL or by name, slow ones only
// by name.
var infoSections = []struct {
	name  string
	usual bool
	write func(*Engine, *infoText)
	slow  bool
}{
	{"Server", true, (*Engine).infoServer, false},
	{"Clients", true, (*Engine).infoClients, false},
	{"Memory", true, (*Engine).infoMemory, false},
	{"Persistence", true, (*Engine).infoPersistence, false},
	{"Stats", true, (*Engine).infoStats, false},
	{"Replication", true, (*Engine).infoReplication, false},
	{"CPU", true, (*Engine).infoCPU, false},
	{"Modules", true, func(*Engine, *infoText) {}, false}, // there are no modules
	{"Commandstats", false, (*Engine).infoCommandstats, false},
	{"Errorstats", true, (*Engine).infoErrorstats, false},
	{"Latencystats", false, (*Engine).infoLatencystats, false},
	{"Cluster", true, (*Engine).infoCluster, false},
	{"Keyspace", true, (*Engine).infoKeyspace, false},
	{"Keysizes", false, (*Engine).infoKeysizes, true},
}

// infoText builds the reply.
type infoText struct{ buf []byte }

// add appends a field.
func (t *infoText) add(name, format string, value ...any) {
	t.buf = append(append(t.buf, name...), ':')
	t.buf = append(fmt.Appendf(t.buf, format, value...), "\r\n"...)
}

func info(c *Call) {
	wanted := func(name string, usual, slow bool) bool {
		if len(c.Args) == 1 {
			return usual
		}
		return slices.ContainsFunc(c.Args[1:], func(word []byte) bool {
			return Is(word, name) || usual && Is(word, "default") ||
				!slow && (Is(word, "all") || Is(word, "everything"))
		})
	}
	var t infoText
	for _, section := range infoSections {
		if !wanted(section.name, section.usual, section.slow) || section.slow && c.Lacks(release.InfoKeySizes) {
			continue
		}
		if t.buf != nil {
			t.buf = append(t.buf, "\r\n"...)
		}
		t.buf = append(t.buf, "# "+section.name+"\r\n"...)
		section.write(c.Engine, &t)
	}
	c.Reply.Verbatim("txt", t.buf)
}

const secondsPerDay = 24 * 60 * 60

func (e *Engine) infoServer(t *infoText) {
	p := &e.Process
	e.describeRelease(t)
	if p.OS != "" {
		t.add("os", "%s", p.OS)
		t.add("arch_bits", "%d", p.ArchBits)
	}
	if p.ID != 0 {
		t.add("process_id", "%d", p.ID)
	}
	if p.RunID != "" {
		t.add("run_id", "%s", p.RunID)
	}
	if p.Version != "" {
		t.add("redis_build_id", "%s", p.Version)
	}
	uptime := seconds(e.Now.Mono - e.started.Mono)
	t.add("process_supervised", "%s", e.Config.String("supervised"))
	t.add("tcp_port", "%d", cmp.Or(e.Config.Int("port"), e.Config.Int("tls-port")))
	t.add("server_time_usec", "%d", e.Now.Wall*1000)
	if e.shuttingDown != nil {
		t.add("shutdown_in_milliseconds", "%d", max(e.shuttingDown.until-e.Now.Mono, 0))
	}
	t.add("uptime_in_seconds", "%d", uptime)
	t.add("uptime_in_days", "%d", uptime/secondsPerDay)
	t.add("hz", "%d", e.Config.Int("hz"))
	t.add("configured_hz", "%d", e.Config.Int("hz"))
	t.add("lru_clock", "%d", int64(e.Now.Wall/1000)&lruMask)
	t.add("io_threads_active", "0") // there is one thread
	if p.Executable != "" {
		t.add("executable", "%s", p.Executable)
	}
	t.add("config_file", "%s", p.ConfigFile)
}

// BusConnections returns how many connections of the cluster bus count towards maxclients: two per other node,
// connected or not (getClusterConnectionsCount).
func (e *Engine) BusConnections() int {
	if e.Cluster == nil {
		return 0
	}
	return 2 * (len(e.Cluster.Peers()) - 1)
}

func (e *Engine) infoClients(t *infoText) {
	t.add("connected_clients", "%d", len(e.sessions)-len(e.replicas))
	t.add("cluster_connections", "%d", e.BusConnections())
	t.add("maxclients", "%d", e.Config.Int("maxclients"))
	var input, output int
	for _, s := range e.sessions {
		b := e.Host.Buffers(s)
		input, output = max(input, b.Query+b.QueryRoom), max(output, b.ReplyPeak, b.Reply+b.BlockBytes)
	}
	t.add("client_recent_max_input_buffer", "%d", input)
	t.add("client_recent_max_output_buffer", "%d", output)
	var waiting, keys int
	for _, s := range e.blocked {
		if s.wait.deadline != Never {
			waiting++
		}
	}
	keys = len(e.waits.sessions)
	t.add("blocked_clients", "%d", len(e.blocked)+len(e.parked))
	t.add("tracking_clients", "%d", e.caches.clients)
	t.add("clients_in_timeout_table", "%d", waiting)
	t.add("total_blocking_keys", "%d", keys)
	t.add("total_blocking_keys_on_nokey", "%d", e.waits.forEnds)
	var listening, watching int
	for _, s := range e.sessions {
		listening, watching = listening+CountTrue(s.subscribed()), watching+CountTrue(len(s.watching) > 0)
	}
	t.add("pubsub_clients", "%d", listening)
	t.add("watching_clients", "%d", watching)
	t.add("total_watched_keys", "%d", len(e.watched))
}

func (e *Engine) infoMemory(t *infoText) {
	m := e.memory()
	used, peak := m.used(), e.stats.peakBytes
	t.add("used_memory", "%d", used)
	t.add("used_memory_human", "%s", humanBytes(used))
	if usage := e.usage(); usage.ResidentBytes > 0 {
		t.add("used_memory_rss", "%d", usage.ResidentBytes)
		t.add("used_memory_rss_human", "%s", humanBytes(usage.ResidentBytes))
	}
	t.add("used_memory_peak", "%d", peak)
	t.add("used_memory_peak_human", "%s", humanBytes(peak))
	t.add("used_memory_peak_perc", "%.2f%%", 100*float64(used)/float64(max(peak, 1)))
	t.add("used_memory_overhead", "%d", used-m.dataset)
	t.add("used_memory_startup", "0") // the process's own memory is not counted
	t.add("used_memory_dataset", "%d", m.dataset)
	t.add("used_memory_dataset_perc", "%.2f%%", 100*float64(m.dataset)/float64(max(used, 1)))
	if total := e.Process.SystemBytes; total > 0 {
		t.add("total_system_memory", "%d", total)
		t.add("total_system_memory_human", "%s", humanBytes(total))
	}
	scripts, functions := e.scriptBytes()
	t.add("used_memory_lua", "%d", scripts)
	t.add("used_memory_lua_human", "%s", humanBytes(scripts))
	t.add("used_memory_scripts_eval", "%d", scripts)
	t.add("used_memory_functions", "%d", functions)
	t.add("used_memory_scripts", "%d", scripts+functions)
	t.add("used_memory_scripts_human", "%s", humanBytes(scripts+functions))
	t.add("number_of_cached_scripts", "%d", len(e.scripts.known))
	t.add("number_of_functions", "%d", len(e.libraries.functions))
	t.add("number_of_libraries", "%d", len(e.libraries.byName))
	t.add("maxmemory", "%d", e.eviction.limit)
	t.add("maxmemory_human", "%s", humanBytes(e.eviction.limit))
	t.add("maxmemory_policy", "%s", e.Config.String("maxmemory-policy"))
	if resident := e.usage().ResidentBytes; resident > 0 {
		t.add("mem_fragmentation_ratio", "%.2f", float64(resident)/float64(max(used, 1)))
		t.add("mem_fragmentation_bytes", "%d", resident-used)
	}
	buffers := 0
	if e.Source != nil {
		buffers = e.Source.BacklogMemory()
	}
	t.add("mem_total_replication_buffers", "%d", buffers)
	t.add("mem_not_counted_for_evict", "%d", m.replicas)
	t.add("mem_clients_slaves", "%d", m.replicas)
	t.add("mem_clients_normal", "%d", m.clients)
	t.add("mem_cluster_links", "%d", m.links)
	t.add("mem_replication_backlog", "%d", m.backlog)
	t.add("mem_allocator", "go")
	t.add("active_defrag_running", "0")
	t.add("lazyfree_pending_objects", "0")
	t.add("lazyfreed_objects", "%d", e.stats.freedBeside)
}

// scriptBytes returns the size of scripts cached by EVAL and SCRIPT LOAD, and of function libraries.
func (e *Engine) scriptBytes() (scripts, functions int) {
	for _, lib := range e.libraries.byName {
		functions += len(lib.Code)
	}
	return scripts, functions
}

// humanBytes formats a size (bytesToHuman).
func humanBytes(n int) string {
	if n < 1024 {
		return fmt.Sprintf("%dB", n)
	}
	size, units := float64(n)/1024, "KMGTP"
	for size >= 1024 && len(units) > 1 {
		size, units = size/1024, units[1:]
	}
	return fmt.Sprintf("%.2f%c", size, units[0])
}

func (e *Engine) infoStats(t *infoText) {
	t.add("total_connections_received", "%d", e.stats.connections)
	t.add("total_commands_processed", "%d", e.stats.commands)
	rate := e.stats.rates.now()
	t.add("instantaneous_ops_per_sec", "%.0f", rate.commands)
	t.add("total_net_input_bytes", "%d", e.Traffic.In)
	t.add("total_net_output_bytes", "%d", e.Traffic.Out)
	t.add("total_net_repl_input_bytes", "%d", e.Traffic.ReplicaIn)
	t.add("total_net_repl_output_bytes", "%d", e.Traffic.ReplicaOut)
	t.add("instantaneous_input_kbps", "%.2f", rate.in/1024)
	t.add("instantaneous_output_kbps", "%.2f", rate.out/1024)
	t.add("instantaneous_input_repl_kbps", "%.2f", rate.replicaIn/1024)
	t.add("instantaneous_output_repl_kbps", "%.2f", rate.replicaOut/1024)
	t.add("rejected_connections", "%d", e.stats.refused)
	t.add("sync_full", "%d", e.stats.fullSyncs)
	t.add("sync_partial_ok", "%d", e.stats.partialSyncs)
	t.add("sync_partial_err", "%d", e.stats.refusedPartialSyncs)
	t.add("expired_keys", "%d", e.stats.expired)
	t.add("expired_keys_active", "%d", e.stats.expiredUnasked)
	if e.Differs(release.FieldStatsOfValkey) {
		t.add("expired_fields", "%d", e.stats.expiredFields)
	} else if !e.Lacks(release.FieldExpiry) {
		t.add("expired_subkeys", "%d", e.stats.expiredFields)
		t.add("expired_subkeys_active", "%d", e.stats.fieldsUnasked)
	}
	t.add("evicted_keys", "%d", e.stats.evicted)
	t.add("evicted_clients", "%d", e.stats.evictedClients)
	t.add("keyspace_hits", "%d", e.stats.hits)
	t.add("keyspace_misses", "%d", e.stats.misses)
	t.add("pubsub_channels", "%d", len(e.messages.channels))
	t.add("pubsub_patterns", "%d", len(e.messages.patterns))
	t.add("pubsubshard_channels", "%d", len(e.messages.shard))
	for _, idle := range []string{"total_active_defrag_time", "current_active_defrag_time"} {
		t.add(idle, "0") // memory is always compact
	}
	t.add("dump_payload_sanitizations", "0") // payloads are validated while they are read
	t.add("migrate_cached_sockets", "%d", e.Traffic.Targets)
	t.add("slave_expires_tracked_keys", "0") // keys with an expiry from replica writes are not tracked
	t.add("latest_fork_usec", "0")
	t.add("total_forks", "%d", e.saver.beside) // Redis forks for each of these
	for _, idle := range []string{"hits", "misses", "key_hits", "key_misses"} {
		t.add("active_defrag_"+idle, "0")
	}
	t.add("tracking_total_keys", "%d", len(e.caches.readers))
	t.add("tracking_total_items", "%d", e.caches.items)
	t.add("tracking_total_prefixes", "%d", len(e.caches.prefixes))
	t.add("unexpected_error_replies", "%d", e.stats.unapplied)
	t.add("total_error_replies", "%d", e.stats.errorsTotal)
	t.add("total_reads_processed", "%d", e.Traffic.Reads)
	t.add("total_writes_processed", "%d", e.Traffic.Writes)
	t.add("client_query_buffer_limit_disconnections", "%d", e.Traffic.LongQueries)
	t.add("client_output_buffer_limit_disconnections", "%d", e.Traffic.LongReplies)
	t.add("io_threaded_reads_processed", "0") // there is one thread
	t.add("io_threaded_writes_processed", "0")
	t.add("acl_access_denied_auth", "%d", e.stats.denials[acl.DeniedLogin])
	t.add("acl_access_denied_cmd", "%d", e.stats.denials[acl.DeniedCommand])
	t.add("acl_access_denied_key", "%d", e.stats.denials[acl.DeniedKey])
	t.add("acl_access_denied_channel", "%d", e.stats.denials[acl.DeniedChannel])
	if !e.Lacks(release.ACLDatabases) {
		t.add("acl_access_denied_db", "%d", e.stats.denials[acl.DeniedDatabase])
	}
}

func (e *Engine) infoReplication(t *infoText) {
	if link, ok := e.primaryLink(); ok {
		t.add("role", "slave")
		e.infoPrimaryLink(t, link)
	} else {
		t.add("role", "master")
	}
	t.add("connected_slaves", "%d", len(e.replicas))
	if e.minReplicas.replicas > 0 {
		t.add("min_slaves_good_slaves", "%d", e.goodReplicas())
	}
	for i, s := range e.replicas {
		state, lag := "wait_bgsave", int64(0) // as in Redis with a diskless snapshot
		if s.Replica.Online {
			state, lag = "online", seconds(e.Now.Mono-s.Replica.AckAt)
		}
		t.add(fmt.Sprintf("slave%d", i), "ip=%s,port=%s,state=%s,offset=%d,lag=%d",
			s.replicaIP(), s.Replica.ListeningPort, state, s.Replica.AckOffset, lag)
	}
	t.add("master_failover_state", "%s", e.failover.phase)
	if source := e.Source; source != nil {
		t.add("master_replid", "%s", source.ID())
		t.add("master_replid2", "%s", source.ID2())
		t.add("master_repl_offset", "%d", source.Offset())
		t.add("second_repl_offset", "%d", source.SecondOffset())
		active := 0
		if source.Active() {
			active = 1
		}
		t.add("repl_backlog_active", "%d", active)
		t.add("repl_backlog_size", "%d", source.BacklogSize())
		t.add("repl_backlog_first_byte_offset", "%d", source.BacklogFirst())
		t.add("repl_backlog_histlen", "%d", source.BacklogLen())
	}
}

// loadsAside reports whether a full synchronization is in progress while the old keys are served (async_loading).
// Without repl-diskless-load swapdb, Redis does not call it that.
func (e *Engine) loadsAside() bool {
	return e.replica && e.loading == nil && e.Config.String("repl-diskless-load") == "swapdb" &&
		e.Host.PrimaryLink().State == replication.Syncing.String()
}

// infoPrimaryLink adds the fields about the link to our primary.
func (e *Engine) infoPrimaryLink(t *infoText, link PrimaryLink) {
	host, port, ok := cutPort(link.Addr)
	if !ok {
		host, port = "", "0"
	}
	up, idle, syncing := "down", int64(-1), 0
	switch link.State {
	case "connected":
		up, idle = "up", seconds(e.Now.Mono-link.IdleSince)
	case "sync":
		syncing = 1
	}
	if e.Defects.Has(defect.LinkAlwaysUp) {
		up = "up"
	}
	t.add("master_host", "%s", host)
	t.add("master_port", "%s", port)
	t.add("master_link_status", "%s", up)
	t.add("master_last_io_seconds_ago", "%d", idle)
	t.add("master_sync_in_progress", "%d", syncing)
	t.add("slave_read_repl_offset", "%d", e.Source.Offset()+int64(link.Held))
	t.add("slave_repl_offset", "%d", e.Source.Offset())
	if up == "down" {
		down := int64(-1) // it was never up
		if link.DownSince >= 0 {
			down = seconds(e.Now.Mono - link.DownSince)
		}
		t.add("master_link_down_since_seconds", "%d", down)
		if link.Error != "" {
			t.add("master_link_error", "%s", link.Error)
		}
	}
	t.add("slave_priority", "%d", e.Config.Int("replica-priority"))
	t.add("slave_read_only", "%d", flag(!e.role.takesWrites))
	t.add("replica_announced", "%d", flag(e.Config.Bool("replica-announced")))
}

// cutPort splits host and port at the last colon. IPv6 addresses have no brackets here.
func cutPort(addr string) (host, port string, ok bool) {
	at := strings.LastIndexByte(addr, ':')
	if at < 0 {
		return "", "", false
	}
	return addr[:at], addr[at+1:], true
}

func (e *Engine) infoCommandstats(t *infoText) {
	for _, name := range slices.Sorted(maps.Keys(table.byName)) {
		n := e.stats.of(table.byName[name])
		switch {
		case *n == (counters{}):
		case e.Stopwatch == nil:
			t.add("cmdstat_"+name, "calls=%d,rejected_calls=%d,failed_calls=%d", n.calls, n.rejected, n.failed)
		default:
			t.add("cmdstat_"+name, "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
				n.calls, n.took, float64(n.took)/float64(max(n.calls, 1)), n.rejected, n.failed)
		}
	}
}

func (e *Engine) infoLatencystats(t *infoText) {
	for _, name := range slices.Sorted(maps.Keys(table.byName)) {
		if h := e.stats.of(table.byName[name]).histogram; h != nil {
			var percentiles []string
			for _, p := range e.Config.Percentiles() {
				share, _ := strconv.ParseFloat(p, 64) // validated when it was set
				percentiles = append(percentiles, fmt.Sprintf("p%s=%.3f", p, h.percentile(share)))
			}
			t.add("latency_percentiles_usec_"+name, "%s", strings.Join(percentiles, ","))
		}
	}
}

func (e *Engine) infoCPU(t *infoText) {
	if e.Process.Usage == nil {
		return
	}
	usage := e.usage()
	for _, one := range []struct {
		name string
		took clock.Micros
	}{
		{"used_cpu_sys", usage.System}, {"used_cpu_user", usage.User},
		{"used_cpu_sys_children", usage.ChildrenSystem}, {"used_cpu_user_children", usage.ChildrenUser},
	} {
		t.add(one.name, "%d.%06d", one.took/1e6, one.took%1e6)
	}
}

// usage returns the resource usage of the process.
func (e *Engine) usage() Usage {
	if e.Process.Usage == nil {
		return Usage{}
	}
	return e.Process.Usage()
}

func (e *Engine) infoErrorstats(t *infoText) {
	for _, code := range slices.Sorted(maps.Keys(e.stats.errors)) {
		t.add("errorstat_"+code, "count=%d", *e.stats.errors[code])
	}
}

func (e *Engine) infoCluster(t *infoText) {
	enabled := 0
	if e.Cluster != nil {
		enabled = 1
	}
	t.add("cluster_enabled", "%d", enabled)
}

// ttlSample is the number of keys for the average TTL.
const ttlSample = 100

func (e *Engine) infoKeyspace(t *infoText) {
	for number := range e.each {
		keys, expiring := e.DB.LenShown(), e.DB.LenExpiring()
		if keys == 0 {
			continue
		}
		var sum clock.Millis
		e.DB.SampleExpiring(e.Rand, ttlSample,
			func(_ slot.Slot, _ []byte, at clock.Millis) { sum += max(at-e.Now.Wall, 0) })
		line := fmt.Sprintf("keys=%d,expires=%d,avg_ttl=%d", keys, expiring,
			int(sum)/max(min(expiring, ttlSample), 1))
		if e.Differs(release.FieldStatsOfValkey) {
			line += fmt.Sprintf(",keys_with_volatile_items=%d", e.DB.LenTimed())
		} else if n := e.DB.LenTimed(); e.Differs(release.FieldExpiry) || n > 0 {
			line += fmt.Sprintf(",subexpiry=%d", n)
		}
		t.add("db"+strconv.Itoa(number), "%s", line)
	}
}
