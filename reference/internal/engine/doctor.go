package engine

import (
	"fmt"
	"maps"
	runtimedebug "runtime/debug"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// doctorCommands are the reports and graphs about latency and memory.
var doctorCommands = []Command{
	{
		Name: "latency|doctor", Arity: 2, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "2.8.13",
		Complexity: "O(1)", Tips: latencyTips,
		Summary: "Reports latency spikes and suggests remedies", Run: latencyDoctor,
	},
	{
		Name: "latency|graph", Arity: 3, Flags: Admin | NoScript | Loading | Stale, Group: "server", Since: "2.8.13",
		Complexity: "O(1)", Tips: latencyTips, Syntax: "<event>",
		Summary: "Draws the latency spikes of an event as text", Run: latencyGraph,
	},
	{
		Name: "memory|doctor", Arity: 2, Group: "server", Since: "4.0.0",
		Complexity: "O(N) in the number of connections", Tips: memoryTips,
		Summary: "Reports memory problems", Run: memoryDoctor,
	},
	{
		Name: "memory|malloc-stats", Arity: 2, Group: "server", Since: "4.0.0",
		Complexity: "O(1)", Tips: memoryTips,
		Summary: "Returns the memory statistics of the process", Run: memoryOfProcess,
	},
	{
		Name: "memory|purge", Arity: 2, Group: "server", Since: "4.0.0",
		Complexity: "O(N) in the memory of the process", Tips: []string{"request_policy:all_shards",
			"response_policy:all_succeeded"},
		Summary: "Collects garbage and returns free memory to the operating system", Run: memoryPurge,
	},
	{
		Name: "lolwut", Arity: -1, Flags: ReadOnly | Fast, Group: "server", Since: "5.0.0", Complexity: "O(1)",
		Summary: "Returns the version of the server", Run: lolwut,
	},
}

var memoryTips = []string{"nondeterministic_output", "request_policy:all_shards", "response_policy:special"}

func latencyDoctor(c *Call) {
	var b strings.Builder
	switch {
	case c.measuring.spike == 0:
		b.WriteString("Latency monitoring is off. To start it, use CONFIG SET latency-monitor-threshold " +
			"<milliseconds>.\n")
	case len(c.spikes) == 0:
		fmt.Fprintf(&b, "No command has taken %d ms or longer.\n", c.measuring.spike)
	}
	for _, event := range slices.Sorted(maps.Keys(c.spikes)) {
		of := c.spikes[event]
		var sum clock.Millis
		for _, one := range of.all {
			sum += one.took
		}
		fmt.Fprintf(&b, "%s: %d spikes, %d ms on average, %d ms at most.\n", event, len(of.all),
			sum/clock.Millis(len(of.all)), of.worst)
	}
	if len(c.spikes) > 0 {
		b.WriteString("\nSLOWLOG GET lists the commands that take longer than slowlog-log-slower-than.\n" +
			"Replace KEYS by SCAN and SMEMBERS by SSCAN, which return a part at a time.\n" +
			"Check the load of the machine: if its processors are busy, every command is slow.\n")
	}
	c.Reply.Verbatim("txt", []byte(b.String()))
}

// latencyGraph draws a column for each spike, oldest first, with its age below.
func latencyGraph(c *Call) {
	of := c.spikes[string(c.Args[2])]
	if of == nil {
		c.Error(fmt.Sprintf("ERR No samples available for event '%s'", CString(c.Args[2], ErrorWordBytes)))
		return
	}
	const columns, rows = 80, 4
	shown := of.all[max(len(of.all)-columns, 0):]
	low, high := shown[0].took, shown[0].took
	for _, one := range shown {
		low, high = min(low, one.took), max(high, one.took)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s - high %d ms, low %d ms (all time high %d ms)\n%s\n", c.Args[2], high, low, of.worst,
		strings.Repeat("-", columns))
	for row := rows; row > 0; row-- {
		for _, one := range shown {
			filled := 1 + int(one.took-low)*(rows-1)/max(int(high-low), 1)
			b.WriteByte(" #"[CountTrue(filled >= row)])
		}
		b.WriteByte('\n')
	}
	b.WriteByte('\n')
	ages := make([]string, len(shown))
	longest := 0
	for i, one := range shown {
		ages[i] = age(seconds(c.Now.Wall) - one.second)
		longest = max(longest, len(ages[i]))
	}
	for i := range longest {
		for _, text := range ages {
			b.WriteString((text + strings.Repeat(" ", longest))[i : i+1])
		}
		b.WriteByte('\n')
	}
	c.Reply.Verbatim("txt", []byte(b.String()))
}

// age formats seconds as 59s, 5m, 3h or 2d.
func age(seconds int64) string {
	for _, unit := range []struct {
		letter string
		length int64
	}{{"d", secondsPerDay}, {"h", 3600}, {"m", 60}} {
		if seconds >= unit.length {
			return fmt.Sprintf("%d%s", seconds/unit.length, unit.letter)
		}
	}
	return fmt.Sprintf("%ds", max(seconds, 0))
}

func memoryDoctor(c *Call) {
	const little = 5 << 20
	m := c.memory()
	used, resident := m.used(), c.usage().ResidentBytes
	var b strings.Builder
	report := func(wrong bool, format string, values ...any) {
		if wrong {
			fmt.Fprintf(&b, " * "+format+"\n", values...)
		}
	}
	clients, replicas := max(len(c.sessions)-len(c.replicas), 1), max(len(c.replicas), 1)
	report(c.stats.peakBytes > used*3/2,
		"Peak: the node has used %s, and now uses %s. The process returns free memory after a while.",
		humanBytes(c.stats.peakBytes), humanBytes(used))
	report(resident > 2*used+little*20,
		"Resident memory: the process occupies %s and uses %s of it. MEMORY PURGE returns free memory.",
		humanBytes(resident), humanBytes(used))
	report(m.clients/clients > 200<<10,
		"Clients: their buffers take %s each on average. Some clients do not read their replies.",
		humanBytes(m.clients/clients))
	report(m.replicas/replicas > 10<<20,
		"Replicas: their buffers take %s each on average. The replicas or the network are too slow.",
		humanBytes(m.replicas/replicas))
	switch {
	case used < little:
		b.Reset()
		b.WriteString("This node stores almost no data, so there is nothing to report.\n")
	case b.Len() == 0:
		b.WriteString("No problems found.\n")
	}
	c.Reply.Verbatim("txt", []byte(b.String()))
}

func memoryOfProcess(c *Call) {
	m, usage := c.memory(), c.usage()
	c.Reply.Verbatim("txt",
		fmt.Appendf(nil, "Memory of the Go runtime, in bytes\nin use: %d\nheap: %d\nresident: %d\n",
			m.used(), c.heap(), usage.ResidentBytes))
}

func memoryPurge(c *Call) {
	runtimedebug.FreeOSMemory()
	c.OK()
}

func lolwut(c *Call) { c.Reply.Verbatim("txt", []byte("clusterspec. Redis ver. "+RedisVersion+"\n")) }
