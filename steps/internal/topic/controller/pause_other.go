//go:build !unix

package controller

import (
	"os"

	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// setPaused would stop or continue a process.
func setPaused(*os.Process, bool) error {
	return &verdict.Unsupported{Reason: "processes cannot be paused on this system"}
}
