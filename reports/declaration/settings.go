package declaration

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/reports/userfile"
)

// Setting is a flag of `clusterspec run` in the file.
type Setting struct {
	Name   string
	Values []string
	Line   int
}

// Flag is the name of the flag.
func (s Setting) Flag() string {
	if s.Name == "targets" {
		return "target"
	}
	return s.Name
}

// settingKeys are the names of these flags; targets stands for --target.
var settingKeys = []string{
	"targets", "features", "id", "tags", "level", "rung", "phase", "up-to", "declaration", "baseline", "require",
	"require-tools", "destructive", "own-keys", "secure", "tls", "cacert", "cert", "key", "sni", "insecure", "user",
	"profile", "form", "node-timeout", "parallel", "repeat", "retry", "seed", "shuffle", "quiet", "out", "no-report",
	"ndjson", "defects", "suite", "verbose", "client", "patience", "adapter", "orderly-shutdown",
}

// listed is how many top-level keys an error lists.
const listed = 6

// SettingKeys lists the flags of `clusterspec run` that a file may contain.
func SettingKeys() []string { return settingKeys }

// setting reads a flag: a value, a list of values, or, for targets, values by name.
func (r *reader) setting(key string, n *yaml.Node) Setting {
	s := Setting{Name: key, Line: n.Line}
	switch {
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			if key == "targets" && item.Kind == yaml.MappingNode {
				s.Values = append(s.Values, r.setting(key, item).Values...)
			} else {
				s.Values = append(s.Values, r.text(item, key))
			}
		}
	case n.Kind == yaml.MappingNode && key == "targets":
		for i := 0; i+1 < len(n.Content); i += 2 {
			s.Values = append(s.Values, n.Content[i].Value+"="+r.text(n.Content[i+1], key))
		}
	default:
		s.Values = append(s.Values, r.text(n, key))
	}
	return s
}

// suggestKeys lists the valid keys, and suggests one for a misspelt key.
func suggestKeys(misspelt string, known []string) string {
	text := "keys are " + strings.Join(known, ", ")
	if len(known) > len(settingKeys) {
		text = "keys are " + strings.Join(known[:listed], ", ") + " and the flags of `clusterspec run`"
	}
	if word := near.Word(misspelt, known); word != "" {
		text += "; did you mean " + word + "?"
	}
	return text
}

// plainText converts a file to what YAML accepts: UTF-8, with ordinary spaces in place of those that editors and web
// pages insert. Line numbers stay the same.
func plainText(text []byte) ([]byte, error) {
	text, err := userfile.Decode(text)
	if err != nil {
		return nil, err
	}
	return bytes.Map(func(r rune) rune {
		switch {
		case r == '\u200b' || r == '\ufeff': // zero width
			return -1
		case r > unicode.MaxASCII && unicode.Is(unicode.Zs, r):
			return ' '
		}
		return r
	}, text), nil
}

// withLikelyCause adds the most likely cause to an error of the YAML parser, if it recognizes one.
func withLikelyCause(text []byte, err error) error {
	for i, line := range strings.Split(string(text), "\n") {
		in := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
		switch {
		case strings.HasPrefix(line, "```"):
			return fmt.Errorf("line %d is a Markdown code fence; remove it (%w)", i+1, err)
		case strings.Contains(in, "\t"):
			return fmt.Errorf("line %d begins with a tab, but YAML is indented with spaces (%w)", i+1, err)
		case strings.HasPrefix(strings.TrimSpace(line), "\u2013 ") ||
			strings.HasPrefix(strings.TrimSpace(line), "\u2014 "):
			return fmt.Errorf("line %d begins with a long dash; YAML needs a hyphen, - (%w)", i+1, err)
		}
	}
	return err
}
