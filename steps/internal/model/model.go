// Package model computes what a node must answer to random requests and bus messages. It is pure: topic/random sends
// them, and compares.
package model

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// DataType simulates the commands for a few keys.
type DataType interface {
	// Next makes a random request, carries it out, and returns the expected reply as ReplyText writes it.
	Next(r *rand.Rand) (request []string, reply string)
}

// New makes the model of each type.
var New = map[string]func(keys []string) DataType{
	"strings":     func(keys []string) DataType { return &stringModel{keys: keys, data: map[string][]byte{}} },
	"numbers":     func(keys []string) DataType { return &numberModel{keys: keys, data: map[string]string{}} },
	"lists":       func(keys []string) DataType { return &listModel{keys: keys, data: map[string][]string{}} },
	"sets":        func(keys []string) DataType { return &setModel{keys: keys, data: map[string]map[string]bool{}} },
	"sorted sets": func(keys []string) DataType { return newZSetModel(keys) },
	"streams":     func(keys []string) DataType { return newStreamModel(keys[0]) },
}

// Replies as text: integers as they are, texts in quotes, arrays in brackets, and these words.
const (
	replyNull  = "null"
	replyError = "an error"
	ReplyOK    = "OK"
)

// ReplyText writes a reply as the models do. With anyOrder, it sorts the elements of an array.
func ReplyText(v wire.Value, anyOrder bool) string {
	switch {
	case v.IsError():
		return replyError
	case v.Null:
		return replyNull
	case v.Kind == wire.Bulk:
		return quotedReply(v.Text)
	case v.Kind != wire.Array:
		return v.Text
	}
	var items []string
	for _, item := range v.Items {
		items = append(items, ReplyText(item, false))
	}
	if anyOrder {
		return replySet(items)
	}
	return replyArray(items)
}

// quotedReply quotes a text. It drops the sign of -0, which depends on the order of additions.
func quotedReply(text string) string {
	if text == "-0" {
		text = "0"
	}
	return strconv.Quote(text)
}

func replyArray(items []string) string { return "[" + strings.Join(items, " ") + "]" }

// replySet is an array whose order does not matter.
func replySet(items []string) string {
	return "any order " + replyArray(slices.Sorted(slices.Values(items)))
}

func replyTexts(texts []string) string {
	items := make([]string, len(texts))
	for i, text := range texts {
		items[i] = quotedReply(text)
	}
	return replyArray(items)
}

// Argv builds a request from strings, numbers and slices of strings.
func Argv(parts ...any) []string {
	var all []string
	for _, part := range parts {
		if several, are := part.([]string); are {
			all = append(all, several...)
		} else {
			all = append(all, fmt.Sprint(part))
		}
	}
	return all
}

// OneOf returns a random element.
func OneOf[T any](r *rand.Rand, of ...T) T { return of[r.IntN(len(of))] }

// someOf returns between one and most random words, which may repeat.
func someOf(r *rand.Rand, most int, of ...string) []string {
	some := make([]string, 1+r.IntN(most))
	for i := range some {
		some[i] = OneOf(r, of...)
	}
	return some
}

// IntIn returns a random integer from least to most.
func IntIn(r *rand.Rand, least, most int) int { return least + r.IntN(most-least+1) }

// span converts indexes, which may be negative, to a range of n elements. It is empty if first > last.
func span(n, first, last int) (int, int) {
	if first < 0 {
		first += n
	}
	if last < 0 {
		last += n
	}
	return max(first, 0), min(last, n-1)
}

// subrange returns the elements between two indexes.
func subrange[T any](all []T, first, last int) []T {
	first, last = span(len(all), first, last)
	if first > last {
		return nil
	}
	return all[first : last+1]
}

func boolToInt(is bool) int {
	if is {
		return 1
	}
	return 0
}

// randomLimit draws a LIMIT with numbers up to most, and returns its words and the items within it.
func randomLimit[T any](r *rand.Rand, items []T, most int) ([]string, []T) {
	skipped, count := IntIn(r, 0, most), IntIn(r, -1, most)
	items = items[min(skipped, len(items)):]
	if count >= 0 {
		items = items[:min(count, len(items))]
	}
	return Argv("LIMIT", skipped, count), items
}
