// Package parse reads the numbers, lists and commands that steps capture, and the texts of replies.
package parse

import (
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Number returns the value of digits that a regular expression has matched, or 0 for none.
func Number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// Number64 is Number for 64 bits.
func Number64(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}

// Quoted splits `"a", "b"`.
func Quoted(text string) []string {
	var all []string
	for _, part := range strings.Split(text, ", ") {
		all = append(all, strings.Trim(part, `"`))
	}
	return all
}

// Command splits a command at spaces. An argument in double quotes may contain spaces or be empty.
func Command(command string) ([]string, error) {
	var all []string
	for rest := strings.TrimSpace(command); rest != ""; rest = strings.TrimLeft(rest, " ") {
		if rest[0] != '"' {
			word, after, _ := strings.Cut(rest, " ")
			all, rest = append(all, word), after
			continue
		}
		end := strings.IndexByte(rest[1:], '"')
		if end < 0 {
			return nil, verdict.InvalidStep("%s has an unclosed quote", command)
		}
		all, rest = append(all, rest[1:1+end]), rest[end+2:]
	}
	if len(all) == 0 {
		return nil, verdict.InvalidStep("the command is empty")
	}
	return all, nil
}

// Texts returns the elements of an array and of its nested arrays.
func Texts(v wire.Value) (all []string) {
	for _, item := range v.Items {
		if item.Kind == wire.Array {
			all = append(all, Texts(item)...)
		} else {
			all = append(all, item.Text)
		}
	}
	return all
}
