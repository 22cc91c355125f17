// Package compose holds Docker Compose files that start clusters. Its sub-packages are the harness's infrastructure:
// targets (target), the Redis client (wire), TLS and passwords (access, secure), the fault proxy (faults), the
// simulated node (puppet), and helpers for the command line (usage, near, ending).
package compose

import _ "embed"

// PackedDockerfile builds the image `docker:packed`.
//
//go:embed Dockerfile.packed
var PackedDockerfile []byte
