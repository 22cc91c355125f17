package server

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/clusterspec/clusterspec/reference/config"
)

// rewriteConfig writes the current options to the configuration file, atomically (rewriteConfig).
func rewriteConfig(options *config.Config) error {
	old, err := os.ReadFile(options.File)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return replaceFile(options.File, options.Rewrite(old))
}

// matchFiles returns the files that match a pattern like glob(3), sorted: * and ? do not match a leading dot, and [!a]
// is any character but a.
func matchFiles(pattern string) (files []string) {
	found, err := filepath.Glob(strings.ReplaceAll(pattern, "[!", "[^"))
	if err != nil {
		return nil // a malformed pattern matches nothing
	}
	for _, path := range found {
		info, err := os.Stat(path)
		isFile := err == nil && !info.IsDir()
		if isFile && (filepath.Base(path)[0] != '.' || filepath.Base(pattern)[0] == '.') {
			files = append(files, path)
		}
	}
	return files
}

// usersFile is the path of the ACL file. It implements command.UsersFile.
type usersFile string

func (f usersFile) Read() ([]byte, error) { return os.ReadFile(string(f)) }

func (f usersFile) Write(content []byte) error { return replaceFile(string(f), content) }

// replaceFile atomically and durably replaces the content of a file. The permissions stay.
func replaceFile(path string, content []byte) error {
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	next, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".tmp-*")
	if err != nil {
		return err
	}
	_, err = next.Write(content)
	err = errors.Join(err, next.Chmod(mode), next.Sync(), next.Close())
	if err == nil {
		err = renameFile(next.Name(), path)
	}
	if err != nil {
		os.Remove(next.Name())
		return err
	}
	return syncDir(filepath.Dir(path))
}
