package controller

import (
	"fmt"
	"os"
	"path/filepath"
)

// tokenOf returns the token of a role.
func tokenOf(role string) string { return "the-token-of-the-role-" + role }

// startWithTokens starts a controller with the flag --token-file.
func (t *topic) startWithTokens() error {
	dir, err := os.MkdirTemp("", "clusterspec-control-")
	if err != nil {
		return err
	}
	t.dirs = append(t.dirs, dir)
	file := filepath.Join(dir, "tokens")
	tokens := fmt.Sprintf("look %s\nchange %s\n", tokenOf("look"), tokenOf("change"))
	if err := os.WriteFile(file, []byte(tokens), 0o600); err != nil {
		return err
	}
	t.flags = []string{"--token-file", file}
	return t.start(1)
}

// useToken has further requests sent with the token of a role, or without one if the role is empty.
func (t *topic) useToken(role string) error {
	c, err := t.running()
	if err != nil {
		return err
	}
	c.token = ""
	if role != "" {
		c.token = tokenOf(role)
	}
	return nil
}
