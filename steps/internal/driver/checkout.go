package driver

import (
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// checkoutVariable names a folder with the sources of go-redis, to be used in place of the version that is linked in.
const checkoutVariable = "GO_REDIS"

//go:embed goredis/goredis.go protocol/protocol.go
var goSources embed.FS

const (
	driverModule = "github.com/clusterspec/clusterspec/steps/internal/driver"
	goMod        = `module ` + driverModule + `

go 1.26.0

require github.com/redis/go-redis/v9 v9.0.0

replace github.com/redis/go-redis/v9 => %q
`
	goMain = `package main

import (
	"` + driverModule + `/goredis"
	"` + driverModule + `/protocol"
)

func main() { protocol.Main(goredis.New()) }
`
)

// checkout returns the value of checkoutVariable in the library's text form, or "".
func (l *Library) checkout() string {
	for _, setting := range l.env {
		if folder, isIt := strings.CutPrefix(setting, checkoutVariable+"="); isIt && l.name == "go-redis" {
			return folder
		}
	}
	return ""
}

// buildWith builds the driver of go-redis with a checkout, and returns the program. That stays in the user's cache.
func (l *Library) buildWith(ctx context.Context, checkout string) (string, error) {
	checkout, err := filepath.Abs(checkout)
	if err == nil {
		_, err = os.Stat(filepath.Join(checkout, "osscluster.go"))
	}
	if err != nil {
		return "", fmt.Errorf("%s is no checkout of go-redis 9: %w", checkoutVariable, err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	module, err := os.MkdirTemp("", "clusterspec-driver-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(module)
	if err := errors.Join(os.CopyFS(module, goSources),
		os.WriteFile(filepath.Join(module, "go.mod"), fmt.Appendf(nil, goMod, checkout), 0o644),
		os.WriteFile(filepath.Join(module, "main.go"), []byte(goMain), 0o644)); err != nil {
		return "", err
	}
	sum := sha256.Sum256(fmt.Append(nil, checkout, l.env))
	program := filepath.Join(cache, "clusterspec", fmt.Sprintf("go-redis-%.6x.exe", sum))
	build := exec.CommandContext(ctx, "go", "build", "-mod=mod", "-o", program, ".")
	build.Dir, build.Env = module, slices.Concat(os.Environ(), []string{"GOWORK=off"}, l.env)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building the driver with %s: %w\n%s", checkout, err, out)
	}
	return program, nil
}
