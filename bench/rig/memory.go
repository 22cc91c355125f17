package rig

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// Resident is the resident memory of a process in bytes (Linux).
func Resident(pid int) (int64, error) { return statusBytes(pid, "VmRSS") }

// Peak is the most resident memory that a process has had, in bytes (Linux).
func Peak(pid int) (int64, error) { return statusBytes(pid, "VmHWM") }

// statusBytes reads a size from /proc/PID/status.
func statusBytes(pid int, field string) (int64, error) {
	path := fmt.Sprintf("/proc/%d/status", pid)
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if rest, found := strings.CutPrefix(line, field+":"); found {
			kilobytes, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimSpace(rest), " kB"), 10, 64)
			return kilobytes << 10, err
		}
	}
	return 0, errors.New(path + " has no " + field)
}
