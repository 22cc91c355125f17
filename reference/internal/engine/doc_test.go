package engine

import (
	"embed"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

//go:embed *.go
var sources embed.FS

// TestMapIsComplete expects that the map in doc.go has every file, and no others.
func TestMapIsComplete(t *testing.T) {
	doc, err := sources.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	files, err := fs.Glob(sources, "*.go")
	if err != nil {
		t.Fatal(err)
	}
	files = slices.DeleteFunc(files, func(f string) bool { return f == "doc.go" || strings.HasSuffix(f, "_test.go") })
	for _, row := range regexp.MustCompile(`(?m)^//\t((?:[a-z_*]+, )*[a-z_*]+) `).FindAllSubmatch(doc, -1) {
		for entry := range strings.SplitSeq(string(row[1]), ", ") {
			name, isFamily := strings.CutSuffix(entry, "*")
			before := len(files)
			files = slices.DeleteFunc(files, func(f string) bool {
				return f == name+".go" || isFamily && strings.HasPrefix(f, name+"_")
			})
			if len(files) == before {
				t.Errorf("doc.go lists %s, but there is no such file", entry)
			}
		}
	}
	if len(files) > 0 {
		t.Errorf("add these files to the map in doc.go: %v", files)
	}
}
