package engine

import runtimemetrics "runtime/metrics"

// memoryCommands are MEMORY.
var memoryCommands = []Command{
	{
		Name: "memory", Arity: -2, Group: "server", Since: "4.0.0",
		Complexity: "Depends on the subcommand", Summary: "Shows how memory is used",
	},
	{
		Name: "memory|help", Arity: 2, Flags: Loading | Stale, Group: "server", Since: "4.0.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "memory|stats", Arity: 2, Group: "server",
		Since: "4.0.0", Complexity: "O(N) in the number of connections",
		Tips:    []string{"nondeterministic_output", "request_policy:all_shards", "response_policy:special"},
		Summary: "Returns the memory usage by purpose, in bytes", Run: memoryStats,
	},
	{
		Name: "memory|usage", Arity: -3, Flags: ReadOnly, Keys: SecondKey(ReadKey), Group: "server",
		Since: "4.0.0", Complexity: "O(1)",
		Syntax:  "<key> [SAMPLES <count>]",
		Summary: "Returns the memory usage of a key and its value in bytes", Run: memoryUsage,
	},
}

func memoryUsage(c *Call) {
	for i := 3; i < len(c.Args); i += 2 {
		if !Is(c.Args[i], "SAMPLES") || i+1 == len(c.Args) {
			c.Error(ErrSyntax)
			return
		}
		// SAMPLES is ignored, as the size of every value is known.
		n, ok := c.IntArg(i + 1)
		if !ok {
			return
		}
		if n < 0 {
			c.Error(ErrSyntax)
			return
		}
	}
	key := c.Args[2]
	n := c.DB.KeyBytes(c.SlotOf(key), key) // an expired key still uses memory
	if n == 0 {
		c.Reply.Null()
		return
	}
	c.Reply.Int(int64(n))
}

// memory is the memory in use, in bytes. It excludes free space in buffers, so it shrinks as soon as a key is deleted
// or a client has read its replies. The Go runtime is only part of the process's total (used_memory_rss).
type memory struct {
	dataset  int // keys and values
	clients  int // buffers of connections, and queued transactions
	replicas int // unsent data for replicas, with that of the backlog which exceeds its size
	links    int // buffers of the cluster bus
	backlog  int // replication backlog, with replicas only up to repl-backlog-size
}

func (m *memory) used() int { return m.dataset + m.clients + m.replicas + m.links + m.backlog }

// memory measures the memory in use, and updates the peak.
func (e *Engine) memory() *memory {
	m := &memory{dataset: e.stored(), links: e.linkBytes()}
	replicates := false
	for _, s := range e.sessions {
		b := e.Host.Buffers(s)
		s.counted = b.used() + s.queue.bytes()
		if s.Replica != nil {
			m.replicas += s.counted
			s.counted, replicates = 0, true
		}
		m.clients += s.counted
	}
	if e.Source != nil && e.Source.Active() {
		m.backlog = e.Source.BacklogMemory()
		if excess := m.backlog - e.Source.BacklogSize(); excess > 0 && replicates {
			m.backlog -= excess
			m.replicas += excess
		}
	}
	e.notePeak(m.used())
	e.eviction.besides, e.eviction.besidesDue = m.used()-m.dataset-m.replicas, e.Now.Mono+clientMemoryPeriod
	return m
}

// notePeak updates the peak: for keys once per turn, for the rest whenever it is measured.
func (e *Engine) notePeak(used int) { e.stats.peakBytes = max(e.stats.peakBytes, used) }

func memoryStats(c *Call) {
	m, keys := c.memory(), c.Keys()
	used, resident := m.used(), c.usage().ResidentBytes
	scripts, functions := c.scriptBytes()
	sizes := []struct {
		name  string
		value int
	}{
		{"peak.allocated", c.stats.peakBytes}, {"total.allocated", used}, {"startup.allocated", 0},
		{"replication.backlog", m.backlog},
		{"clients.slaves", m.replicas}, {"clients.normal", m.clients}, {"cluster.links", m.links},
		{"lua.caches", scripts}, {"functions.caches", functions}, {"overhead.total", used - m.dataset},
		{"keys.count", keys}, {"keys.bytes-per-key", m.dataset * min(keys, 1) / max(keys, 1)},
		{"dataset.bytes", m.dataset}, {"fragmentation.bytes", resident - used},
	}
	ratios := []struct {
		name  string
		value float64
	}{
		{"dataset.percentage", 100 * float64(m.dataset) / float64(max(used, 1))},
		{"peak.percentage", 100 * float64(used) / float64(max(c.stats.peakBytes, 1))},
		{"fragmentation", float64(resident) / float64(max(used, 1))},
	}
	c.Reply.Map(len(sizes) + len(ratios))
	for _, field := range sizes {
		c.Reply.BulkString(field.name)
		c.Reply.Int(int64(field.value))
	}
	for _, field := range ratios {
		c.Reply.BulkString(field.name)
		c.Reply.Double(field.value)
	}
}

// heap returns the size of the Go heap, including garbage.
func (e *Engine) heap() uint64 {
	sample := []runtimemetrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	runtimemetrics.Read(sample)
	return sample[0].Value.Uint64()
}
