package aof

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestManifest(t *testing.T) {
	text := "file appendonly.aof.2.base.rdb seq 2 type b\nfile \"with blank.1.incr.aof\" seq 1 type h\nfile " +
		"a.3.incr.aof seq 3 type i\nfile a.5.incr.aof seq 5 type i\n"
	m, err := ParseManifest([]byte("# a comment\n" + text))
	if err != nil {
		t.Fatal(err)
	}
	if got := string(m.Append(nil)); got != text {
		t.Errorf("written again:\n%s\nwant\n%s", got, text)
	}
	if got, want := fmt.Sprint(m.Files()),
		"[{appendonly.aof.2.base.rdb 2} {a.3.incr.aof 3} {a.5.incr.aof 5}]"; got != want {
		t.Errorf("to be loaded: %s, want %s", got, want)
	}
}

// TestRewrite checks the file names during two rewrites.
func TestRewrite(t *testing.T) {
	m := new(Manifest)
	m, _ = m.Rewritten(m.NextBase("a"), m.NextIncr("a"))
	for range 2 {
		before := m.Files()
		incr := m.NextIncr("a")
		m = m.With(incr)
		next, obsolete := m.Rewritten(m.NextBase("a"), incr)
		if want := []string{before[0].Name, before[1].Name}; !reflect.DeepEqual(obsolete, want) {
			t.Errorf("obsolete are %v, want %v", obsolete, want)
		}
		m = next
		if len(m.History) != 2 {
			t.Errorf("until they are removed the manifest names %v", m.History)
		}
		m.History = nil
	}
	if got, want := string(m.Append(nil)),
		"file a.3.base.rdb seq 3 type b\nfile a.3.incr.aof seq 3 type i\n"; got != want {
		t.Errorf("after two rewrites:\n%s\nwant\n%s", got, want)
	}
}

func TestManifestRefused(t *testing.T) {
	const base = "file a.1.base.rdb seq 1 type b\n"
	for text, want := range map[string]string{
		"":                            "names no file",
		"# only this\n":               "names no file",
		"\n":                          "line 1",
		base + "file x seq 1\n":       "line 2",
		base + base:                   "a second base",
		"file ../x seq 1 type i\n":    "not the name",
		"file .. seq 1 type i\n":      "not the name",
		"file x seq x type i\n":       "seq",
		"file x seq 1 type y\n":       "unknown type",
		"file \"x seq 1 type i\n":     "line 1",
		"file x seq 1 type i other\n": "line 1",
		"file b seq 2 type i\n" + "file a seq 2 type i\n":       "out of order",
		"file " + strings.Repeat("x", 1100) + " seq 1 type i\n": "line 1",
	} {
		if _, err := ParseManifest([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: %v, want %q", text, err, want)
		}
	}
}

// FuzzManifest: a manifest that was read can be written and read again, with the same result.
func FuzzManifest(f *testing.F) {
	f.Add([]byte("file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n"))
	f.Add([]byte("#\nfile \"a\\n b\" seq 1 type h\r\nTYPE i FILE 'x y' seq 7 other z\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := ParseManifest(text)
		if err != nil {
			return
		}
		for _, file := range m.Files() {
			if strings.ContainsAny(file.Name, "/\x00") {
				t.Fatalf("%q leaves the folder", file.Name)
			}
		}
		written := m.Append(nil)
		again, err := ParseManifest(written)
		if err != nil && len(written) > lineBytesMax {
			return // quoting has made a line too long
		}
		if err != nil || !reflect.DeepEqual(again, m) {
			t.Fatalf("%q is written as %q, which is %+v (%v), not %+v", text, written, again, err, m)
		}
	})
}
