//go:build !unix

package steps

import "os"

// setPaused would stop or continue a process.
func setPaused(*os.Process, bool) error {
	return &unsupported{"processes cannot be paused on this system"}
}
