package main

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"
)

// columns is how wide a line may be; a tab counts as four.
const columns = 120

// TestLinesAreNarrow leaves out what cannot be broken: long strings, raw ones with the tags of fields, tables and
// examples in comments, and directives to linters.
func TestLinesAreNarrow(t *testing.T) {
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if entry != nil && entry.IsDir() &&
			(strings.HasPrefix(entry.Name(), ".") && path != "." || entry.Name() == "out") {
			return filepath.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if strings.HasPrefix(string(text), "// Code generated ") {
			return nil
		}
		whole := unbreakable(text)
		for i, line := range strings.Split(string(text), "\n") {
			if n := utf8.RuneCountInString(line) + 3*strings.Count(line, "\t"); n > columns && !whole[i+1] {
				t.Errorf("%s:%d has %d columns, and may have %d", path, i+1, n, columns)
			}
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// longString is one that would only be harder to read, and to search for, in two parts.
const longString = 30

// unbreakable are the lines of a Go file with something in them that stays whole.
func unbreakable(text []byte) map[int]bool {
	lines := map[int]bool{}
	file := token.NewFileSet().AddFile("", -1, len(text))
	var words scanner.Scanner
	words.Init(file, text, nil, scanner.ScanComments)
	for {
		at, kind, word := words.Scan()
		if kind == token.EOF {
			return lines
		}
		isString := kind == token.STRING && (word[0] == '`' || len(word) > longString)
		isComment := kind == token.COMMENT && strings.HasPrefix(word[2:], "\t")
		if isString || isComment || strings.HasPrefix(word, "//lint:") || strings.HasPrefix(word, "//go:") {
			for line := file.Line(at); line <= file.Line(at+token.Pos(len(word))); line++ {
				lines[line] = true
			}
		}
	}
}
