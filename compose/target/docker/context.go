package docker

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// The docker command selects its engine by context: colima, Rancher Desktop, rootless Docker and Docker Desktop each
// create one. testcontainers ignores contexts, so the engine of the current one is passed to it in DOCKER_HOST.

// defaultContext is the name that means "no context".
const defaultContext = "default"

// chosenContext is the docker command's context: DOCKER_CONTEXT, or the one set by `docker context use`. DOCKER_HOST
// overrides both.
func chosenContext(getenv func(string) string, config string) (string, error) {
	if getenv("DOCKER_HOST") != "" {
		return defaultContext, nil
	}
	if name := getenv("DOCKER_CONTEXT"); name != "" {
		return name, nil
	}
	var file struct {
		CurrentContext string `json:"currentContext"`
	}
	err := readJSON(filepath.Join(config, "config.json"), &file)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return cmp.Or(file.CurrentContext, defaultContext), err
}

// environmentOf returns the environment variables for the engine of a context.
func environmentOf(name, config string) (map[string]string, error) {
	if name == defaultContext {
		return nil, nil
	}
	var meta struct {
		Endpoints map[string]struct{ Host string }
	}
	sum := sha256.Sum256([]byte(name)) // the name of the context's folder
	id := hex.EncodeToString(sum[:])
	err := readJSON(filepath.Join(config, "contexts", "meta", id, "meta.json"), &meta)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("unknown docker context %q: `docker context ls` lists them", name)
	}
	if err != nil {
		return nil, err
	}
	host := meta.Endpoints["docker"].Host
	if host == "" {
		return nil, fmt.Errorf("the docker context %q has no endpoint", name)
	}
	variables := map[string]string{"DOCKER_HOST": host}
	keys := filepath.Join(config, "contexts", "tls", id, "docker")
	if _, err := os.Stat(keys); err == nil {
		variables["DOCKER_CERT_PATH"], variables["DOCKER_TLS_VERIFY"] = keys, "1"
	}
	return variables, nil
}

// useContext selects the engine that the docker command uses.
func useContext() error {
	config := os.Getenv("DOCKER_CONFIG")
	if config == "" {
		joined, err := os.UserHomeDir()
		if err != nil {
			return nil // no context is selected
		}
		config = filepath.Join(joined, ".docker")
	}
	name, err := chosenContext(os.Getenv, config)
	if err != nil {
		return err
	}
	variables, err := environmentOf(name, config)
	for variable, value := range variables {
		err = errors.Join(err, os.Setenv(variable, value))
	}
	return err
}

func readJSON(path string, into any) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, into); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
