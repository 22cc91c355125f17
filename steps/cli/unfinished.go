package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/internal/writable"
	"github.com/clusterspec/clusterspec/steps"
)

// unfinishedFile marks the folder of a report that a run has not finished. A killed run leaves it behind, so that the
// report of an earlier run there is not taken for its result.
const unfinishedFile = "unfinished"

// startReport creates the report's folder and checks that it is writable, since a run takes minutes and its result
// would be lost. The caller calls done at the end.
func startReport(dir string) (done func(), err error) {
	if err := checkOut(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("creating the report folder: %w", err)
	}
	file := filepath.Join(dir, unfinishedFile)
	if err := os.WriteFile(file, []byte(time.Now().Format(time.DateTime)+"\n"), 0o644); err != nil {
		return nil, fmt.Errorf("writing to the report folder: %w", err)
	}
	return func() { os.Remove(file) }, nil
}

// checkOut refuses a folder of --out that cannot be written.
func checkOut(dir string) error {
	if err := writable.Folder(dir); err != nil {
		return &steps.UsageError{Reason: fmt.Sprintf("%v: choose another with --out", err)}
	}
	return nil
}

// prepareFiles creates the folders of files that are written at the end of a run, and rejects paths that cannot be
// files. It ignores "".
func prepareFiles(files ...string) error {
	for _, file := range files {
		if file == "" {
			continue
		}
		err := os.MkdirAll(filepath.Dir(file), 0o755)
		switch info, missing := os.Stat(file); {
		case err != nil:
		case missing != nil:
			err = writable.Folder(filepath.Dir(file))
		case info.IsDir():
			err = errors.New("it is a folder")
		}
		if err != nil {
			return &steps.UsageError{Reason: fmt.Sprintf("%s cannot be written: %v", file, err)}
		}
	}
	return nil
}

// checkFinished returns an error if a later run has not finished its report in the same folder.
func checkFinished(report string) error {
	file := filepath.Join(filepath.Dir(report), unfinishedFile)
	began, err := os.ReadFile(file)
	if err != nil {
		return nil
	}
	return &steps.UsageError{Reason: fmt.Sprintf(
		"%s is out of date: a run that started at %s is still running or was killed; run again, or remove %s to read "+
			"the earlier report",
		report, strings.TrimSpace(string(began)), file)}
}
