package result

import (
	"context"
	"os"
	"runtime"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/bench/load"
)

// Environment describes the machine, as far as it may explain the results. Unknown values are empty.
type Environment struct {
	OS          string `json:"os"` // "linux/amd64"
	Kernel      string `json:"kernel,omitempty"`
	CPU         string `json:"cpu,omitempty"`
	Governor    string `json:"governor,omitempty"` // CPU frequency governor
	Cores       int    `json:"cores"`
	MaxProcs    int    `json:"maxProcs"`
	GoVersion   string `json:"goVersion"`
	MemoryBytes uint64 `json:"memoryBytes,omitempty"`
	OpenFiles   string `json:"openFiles,omitempty"` // soft limit of this process
	LoadBefore  string `json:"loadBefore,omitempty"`
	LoadAfter   string `json:"loadAfter,omitempty"`
	// StealShare is the fraction of processor time that a hypervisor took away during the run.
	StealShare float64 `json:"stealShare"`
	// Portable says that the load generator used package net, not epoll.
	Portable bool `json:"portable,omitempty"`
	// NoProc says that the system has no /proc, so that nothing is known about the processes of servers.
	NoProc bool `json:"noProc,omitempty"`

	begun ticks
}

// NewEnvironment describes the machine before a run.
func NewEnvironment() Environment {
	return Environment{
		OS: runtime.GOOS + "/" + runtime.GOARCH, Cores: runtime.NumCPU(),
		MaxProcs: runtime.GOMAXPROCS(0), GoVersion: runtime.Version(),
		Kernel: line("/proc/sys/kernel/osrelease"), CPU: field("/proc/cpuinfo", "model name"),
		Governor:    line("/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor"),
		MemoryBytes: memory(), OpenFiles: openFiles(), LoadBefore: loadAverage(), begun: readTicks(),
		Portable: load.IsPortable(context.Background()), NoProc: !HasProc(),
	}
}

// HasProc reports whether the system has Linux's /proc.
func HasProc() bool { return line("/proc/self/status") != "" }

// Notes say how the system has limited the run.
func (e *Environment) Notes() (notes []string) {
	if e.Portable {
		notes = append(notes, "The load generator uses package net, and is the bottleneck sooner than with epoll.")
	}
	if e.NoProc {
		notes = append(notes, "Left out, since this system has no /proc: the servers' processor time, "+
			"the figures footprint and peak, those of work except slot-trips, and growth outside of the simulator.")
	}
	return notes
}

// Finish adds what is known after the run.
func (e *Environment) Finish() {
	e.LoadAfter = loadAverage()
	e.StealShare = readTicks().stealSince(e.begun)
}

// line returns the text of a file with one line.
func line(path string) string {
	text, _ := os.ReadFile(path) // a missing file means unknown
	return strings.TrimSpace(string(text))
}

// field returns the value of the first line "name : value" in a file.
func field(path, name string) string {
	for l := range strings.Lines(line(path)) {
		if key, value, _ := strings.Cut(l, ":"); strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

func memory() uint64 {
	words := strings.Fields(field("/proc/meminfo", "MemTotal")) // "24634172 kB"
	if len(words) != 2 {
		return 0
	}
	kilobytes, _ := strconv.ParseUint(words[0], 10, 64)
	return kilobytes << 10
}

func openFiles() string {
	for l := range strings.Lines(line("/proc/self/limits")) {
		if rest, found := strings.CutPrefix(l, "Max open files"); found {
			return strings.Fields(rest)[0] // the soft limit
		}
	}
	return ""
}

func loadAverage() string {
	words := strings.Fields(line("/proc/loadavg"))
	return strings.Join(words[:min(3, len(words))], " ")
}

// ticks is the processor time so far, in clock ticks.
type ticks struct{ total, steal uint64 }

func readTicks() ticks { return parseTicks(line("/proc/stat")) }

// parseTicks parses the first line of /proc/stat: "cpu user nice system idle iowait irq softirq steal guest
// guest_nice". user and nice include the guest times.
func parseTicks(stat string) (t ticks) {
	const steal, counted = 7, 8
	first, _, _ := strings.Cut(stat, "\n")
	words := strings.Fields(first)
	if len(words) <= counted || words[0] != "cpu" {
		return ticks{}
	}
	for i, word := range words[1 : counted+1] {
		n, _ := strconv.ParseUint(word, 10, 64)
		t.total += n
		if i == steal {
			t.steal = n
		}
	}
	return t
}

func (t ticks) stealSince(begun ticks) float64 {
	if t.total <= begun.total {
		return 0
	}
	return float64(t.steal-begun.steal) / float64(t.total-begun.total)
}
