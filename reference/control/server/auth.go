package server

import (
	"net/http"

	"github.com/clusterspec/clusterspec/internal/httpguard"
)

// Role is what a client may do.
type Role = httpguard.Role

const (
	Look   = httpguard.Look
	Change = httpguard.Change
)

// Tokens maps the SHA-256 of each token to its role.
type Tokens = httpguard.Tokens

// ReadTokens reads a file with one token a line, optionally after its role: "look TOKEN" or "change TOKEN". The default
// role is change.
func ReadTokens(path string) (Tokens, string, error) { return httpguard.ReadTokens(path) }

// IsLoopback reports whether a listen address is reachable from this machine only.
func IsLoopback(address string) bool { return httpguard.IsLoopback(address) }

// Guard protects another HTTP service as the API of a controller is protected.
func Guard(tokens Tokens, next http.Handler) http.Handler {
	return httpguard.Guard(tokens, false, next)
}
