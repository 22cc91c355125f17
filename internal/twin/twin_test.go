package main

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// TestGeneratedFilesAreCurrent: every edit applies, and the twins are copies of today's rules.
func TestGeneratedFilesAreCurrent(t *testing.T) {
	files := 0
	err := generateAll("../../reference", func(path string, want []byte) error {
		if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is out of date: run go generate ./internal/twin", path)
		}
		files++
		return nil
	})
	if err != nil || files == 0 {
		t.Errorf("%d files were generated: %v", files, err)
	}
}

const cleanSource = `package p

import "strconv"

func (m rules) Vote(epoch int) bool { return m.newer(epoch) }

func (m rules) newer(epoch int) bool {
	log(m.Machine, epoch)
	return epoch > // a comment
		m.last
}

func (m rules) text(n ...int) string { return strconv.Itoa(n[0]) }
`

func generateWith(edits string) (string, error) {
	text, err := generate(fstest.MapFS{
		"defect.go": {Data: []byte("package p\n\nfunc wrong(n int) int { return n }")},
		"p.go":      {Data: []byte(cleanSource)},
		editsFile:   {Data: []byte("rules rules of Machine, by defects\n" + edits)},
	})
	return strings.Join(strings.Fields(string(text)), " "), err
}

func TestTwins(t *testing.T) {
	got, err := generateWith("in newer\n\tfind m.last\n\tmake @ ||\n\t\thas(VoteTwice)\n\tfind 1/2 epoch\n\tmake wrong(@)")
	for _, want := range []string{
		"if m.defects == (defect.Set{}) { return rules{m}.newer(epoch) } else { return m.twinNewer(epoch) }",
		"twinNewer(epoch int) bool { log(m, wrong(epoch))",
		"m.last || m.defects.Has(defect.VoteTwice) }",
		"twinOfVote(epoch int) bool { return m.newer(epoch) }",
		"// The rule is in p.go. func (m *Machine) text(n ...int) string { return rules{m}.text(n...) }",
	} {
		if err != nil || !strings.Contains(got, want) || strings.Contains(got, "strconv") {
			t.Errorf("%v: want %s, and no unused import, in:\n%s", err, want, got)
		}
	}
}

func TestWrongEdits(t *testing.T) {
	for edits, want := range map[string]string{
		"in older\n\tfind m.last\n\tmake 0":                                "defects.edits:3: 0 methods",
		"in newer\n\tfind m.first\n\tmake 0":                               `defects.edits:3: "m.first" occurs 0 times`,
		"in newer\n\tfind epoch\n\tmake 0":                                 "occurs 2 times, not 1",
		"in newer\n\tfind 3/2 epoch\n\tmake 0":                             "adapt the edit",
		"in newer\n\tfind m.last":                                          "needs code to find and code to make",
		"in newer\n\tfind m.last\n\tmake 0\n\tfind last\n\tmake 1":         "defects.edits:5: another edit",
		"in newer\n\tfind m.last\n\tmake @ && && has(X)":                   "valid Go near",
		"in newer\n\tfind m.last\n\tmake 0":                                "defects.edits:3: this edit depends on no deliberate error",
		"in newer\n\tfind m.last\n\tmake has(X)\n\tfind log\n\tmake m.log": "defects.edits:5: this edit depends on no",
		"in newer\n    find m.last":                                        "defects.edits:3: expected",
	} {
		if _, err := generateWith(edits); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %s", edits, err, want)
		}
	}
}
