package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestFilesAreSmall keeps generated pages out of the history. Compressed results stay outside the module.
func TestFilesAreSmall(t *testing.T) {
	const largest = 1 << 20
	listed, err := exec.Command("git", "ls-files", "-z").Output()
	if err != nil {
		t.Skipf("this is no checkout: %v", err)
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(string(listed), "\x00"), "\x00") {
		isResult := strings.HasPrefix(name, "reports/published/") && strings.HasSuffix(name, ".gz")
		if file, err := os.Stat(name); err == nil && file.Size() > largest && !isResult {
			t.Errorf("%s has %d KB, and may have %d", name, file.Size()>>10, largest>>10)
		}
	}
}
