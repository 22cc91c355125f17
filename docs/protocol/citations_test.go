package protocol

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	citedID      = regexp.MustCompile(`\b([A-Z]{2,})-[0-9]+\b`)
	citedChapter = regexp.MustCompile(`\bprotocol/([a-z-]+\.md)`)

	// otherNames look like the ids of requirements.
	otherNames = []string{"AES", "CRC", "CVE", "IEEE", "ISO", "RFC", "SHA", "UTF"}
	// wrongOnPurpose are the tests of unknown ids.
	wrongOnPurpose = []string{"docs/protocol/evidence_test.go", "steps/cli/explain_test.go"}
)

// TestCitations looks up the requirements and chapters that code, features and pages refer to.
func TestCitations(t *testing.T) {
	ids, chapters := 0, 0
	eachSource(t, func(path, text string) {
		for _, m := range citedID.FindAllStringSubmatch(text, -1) {
			if slices.Contains(otherNames, m[1]) || slices.Contains(wrongOnPurpose, path) {
				continue
			}
			ids++
			if err := UnknownID(m[0]); err != nil {
				t.Errorf("%s: %v (if it is not meant as one, add %s to otherNames)", path, err, m[1])
			}
		}
		for _, m := range citedChapter.FindAllStringSubmatch(text, -1) {
			chapters++
			if _, err := fs.Stat(pages, m[1]); err != nil {
				t.Errorf("%s: there is no chapter %s", path, m[1])
			}
		}
	})
	if ids <= len(known()) || chapters < 40 {
		t.Errorf("only %d ids and %d chapters are cited: the files were not read", ids, chapters)
	}
}

// TestTheReferenceCitesItsRules: a reader gets from each requirement of the central chapters to its code.
func TestTheReferenceCitesItsRules(t *testing.T) {
	central := []string{"CLAIM", "EPOCH", "ELECT", "VOTE", "PING", "SUSPECT", "FAIL", "STATE", "JOIN", "FRAME",
		"HANDOVER", "ASK", "MIGRATE", "REPLICA"}
	cited := map[string]bool{}
	var required []string
	eachSource(t, func(path, text string) {
		isChapter := strings.HasPrefix(path, "docs/protocol/") && filepath.Ext(path) == ".md"
		for _, m := range citedID.FindAllStringSubmatch(text, -1) {
			if isChapter && slices.Contains(central, m[1]) {
				required = append(required, m[0])
			} else if strings.HasPrefix(path, "reference/") && !strings.HasSuffix(path, "_test.go") {
				cited[m[0]] = true
			}
		}
	})
	slices.Sort(required)
	for _, id := range slices.Compact(required) {
		if !cited[id] {
			t.Errorf("no comment in the reference cites %s", id)
		}
	}
}

// eachSource visits the text files of the repository, except results. Paths are relative to its root.
func eachSource(t *testing.T, visit func(path, text string)) {
	t.Helper()
	root := os.DirFS("../..")
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		if entry.IsDir() && (entry.Name()[0] == '.' || entry.Name() == "out" || path == "reports/published") {
			return fs.SkipDir
		}
		isSource := slices.Contains([]string{".go", ".md", ".feature", ".yaml"}, filepath.Ext(path))
		if entry.IsDir() || !isSource && !strings.HasPrefix(path, "steps/mutants/") {
			return nil
		}
		text, err := fs.ReadFile(root, path)
		visit(path, string(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
