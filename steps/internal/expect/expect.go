// Package expect parses the replies that features expect, and compares them with those of a server.
package expect

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Reply is an expected reply as features write it: `error "MOVED 866 <A.addr>"`, `array [bulk "1", null]`,
// `integer from 1 to 5`.
type Reply struct {
	Text    string
	Matches func(wire.Value) bool
}

// Expectations that match a class of replies.
var (
	integerRange = regexp.MustCompile(`^integer from (-?\d+) to (-?\d+)$`)
	arrayOf      = regexp.MustCompile(`^array of (\d+)$`)
	arrayBegin   = regexp.MustCompile(`^an array that begins with (.*)$`)
	mapWith      = regexp.MustCompile(`^a (map|RESP3 map) where "([^"]+)" is (.+)$`)
	bulkAmong    = regexp.MustCompile(`^bulk "([^"]*(?:" or "[^"]*)+)"$`)
	errorBegin   = regexp.MustCompile(`^an error that begins with ("[^"]*"(?: or "[^"]*")*)$`)
)

// Parse parses an expectation whose placeholders are resolved.
func Parse(text string) (*Reply, error) {
	text = strings.TrimSpace(text)
	if m := integerRange.FindStringSubmatch(text); m != nil {
		from, to := int64(parse.Number64(m[1])), int64(parse.Number64(m[2]))
		return &Reply{text, func(v wire.Value) bool { n, ok := v.Int(); return ok && from <= n && n <= to }}, nil
	}
	if m := arrayOf.FindStringSubmatch(text); m != nil {
		n := parse.Number(m[1])
		return &Reply{text,
			func(v wire.Value) bool { return v.Kind == wire.Array && !v.Null && len(v.Items) == n }}, nil
	}
	if m := arrayBegin.FindStringSubmatch(text); m != nil {
		first, err := Parse(m[1])
		return &Reply{text,
				func(v wire.Value) bool {
					return v.Kind == wire.Array && len(v.Items) > 0 && first.Matches(v.Items[0])
				}},
			err
	}
	if m := mapWith.FindStringSubmatch(text); m != nil {
		want, err := Parse(m[3])
		return &Reply{text, func(v wire.Value) bool {
			got, is := v.Get(m[2])
			// RESP2 sends a flat array instead of a map
			return is && want.Matches(got) && (v.Kind == wire.Map || m[1] == "map")
		}}, err
	}
	if m := errorBegin.FindStringSubmatch(text); m != nil {
		begins := strings.Split(strings.Trim(m[1], `"`), `" or "`)
		return &Reply{text, func(v wire.Value) bool {
			return v.IsError() &&
				slices.ContainsFunc(begins, func(begin string) bool { return strings.HasPrefix(v.Text, begin) })
		}}, nil
	}
	if m := bulkAmong.FindStringSubmatch(text); m != nil {
		texts := strings.Split(m[1], `" or "`)
		return &Reply{text, func(v wire.Value) bool {
			return v.Kind == wire.Bulk && !v.Null && slices.Contains(texts, v.Text)
		}}, nil
	}
	want, rest, err := parseValue(text)
	if err == nil && rest != "" {
		err = fmt.Errorf("%q follows", rest)
	}
	if err != nil {
		return nil, verdict.InvalidStep("%s is not a valid reply: %v", text, err)
	}
	return &Reply{text, func(v wire.Value) bool { return sameReply(want, v) }}, nil
}

// DiffersInWording reports whether a reply that does not match has the expected error codes, with other words after
// them. Clients parse redirections as a whole.
func (r *Reply) DiffersInWording(v wire.Value) bool {
	if m := errorBegin.FindStringSubmatch(r.Text); m != nil {
		return slices.ContainsFunc(strings.Split(strings.Trim(m[1], `"`), `" or "`), func(begin string) bool {
			return sameReply(withoutProse(wire.Value{Kind: wire.Error, Text: begin}), withoutProse(v))
		})
	}
	want, rest, err := parseValue(r.Text)
	return err == nil && rest == "" && sameReply(withoutProse(want), withoutProse(v))
}

// withoutProse reduces the errors in a reply to what clients parse.
func withoutProse(v wire.Value) wire.Value {
	if code := v.ErrorCode(); v.IsError() && code != "MOVED" && code != "ASK" {
		v.Text = code
	}
	v.Items = slices.Clone(v.Items)
	for i, item := range v.Items {
		v.Items[i] = withoutProse(item)
	}
	return v
}

// anything is the type of an expected value that every reply matches.
const anything wire.Kind = '?'

// anyMore is the type of the "..." that ends an expected array, and matches any further elements or none.
const anyMore wire.Kind = '.'

// sameReply compares type and content. An expected null bulk or null array also matches the null of RESP3. The elements
// of maps and sets may come in any order.
func sameReply(want, got wire.Value) bool {
	if want.Kind == anything {
		return true
	}
	if want.Null {
		return got.Kind == wire.Null || got.Null && got.Kind == want.Kind
	}
	if n := len(want.Items) - 1; n >= 0 && want.Items[n].Kind == anyMore {
		want.Items, got.Items = want.Items[:n], got.Items[:min(n, len(got.Items))]
	}
	if want.Kind != got.Kind || got.Null || want.Format != got.Format || len(want.Items) != len(got.Items) {
		return false
	}
	switch want.Kind {
	case wire.Double:
		return sameNumber(want.Text, got.Text)
	case wire.Set:
		return sameGroups(want.Items, got.Items, 1)
	case wire.Map:
		return sameGroups(want.Items, got.Items, 2)
	}
	return want.Text == got.Text && slices.EqualFunc(want.Items, got.Items, sameReply)
}

// sameNumber compares two doubles by value, since servers write them differently: 1e+20 and 100000000000000000000.
func sameNumber(want, got string) bool {
	a, errA := strconv.ParseFloat(want, 64)
	b, errB := strconv.ParseFloat(got, 64)
	return want == got || errA == nil && errB == nil && a == b
}

// sameGroups reports whether both lists consist of the same groups of size elements, in any order.
func sameGroups(want, got []wire.Value, size int) bool {
	left := slices.Collect(slices.Chunk(got, size))
	for group := range slices.Chunk(want, size) {
		at := slices.IndexFunc(left, func(other []wire.Value) bool { return slices.EqualFunc(group, other, sameReply) })
		if at < 0 {
			return false
		}
		left = slices.Delete(left, at, at+1)
	}
	return len(left) == 0
}

// textKinds maps the names of types with a text in quotes.
var textKinds = map[string]wire.Kind{"simple": wire.Simple, "error": wire.Error, "bulk": wire.Bulk,
	"bulkerror": wire.BulkError}

// numberKinds maps the names of types without quotes.
var numberKinds = map[string]wire.Kind{"integer": wire.Integer, "double": wire.Double, "bignumber": wire.BigNumber,
	"boolean": wire.Boolean}

// listKinds maps the names of types with elements.
var listKinds = map[string]wire.Kind{"array": wire.Array, "push": wire.Push, "set": wire.Set}

// parseValue parses the value at the beginning of the text and returns the rest. It reads all that wire.Value.String
// writes, except attributes.
func parseValue(text string) (v wire.Value, rest string, err error) {
	word, after, _ := strings.Cut(text, " ")
	switch {
	case strings.HasPrefix(text, "anything"):
		return wire.Value{Kind: anything}, text[len("anything"):], nil
	case strings.HasPrefix(text, "null array"):
		return wire.Value{Kind: wire.Array, Null: true}, text[len("null array"):], nil
	case strings.HasPrefix(text, "null"):
		return wire.Value{Kind: wire.Bulk, Null: true}, strings.TrimPrefix(text[len("null"):], " bulk"), nil
	case listKinds[word] != 0 && strings.HasPrefix(after, "["):
		return parseItems(wire.Value{Kind: listKinds[word]}, after[1:], "]", ",")
	case word == "map" && strings.HasPrefix(after, "{"):
		return parseItems(wire.Value{Kind: wire.Map}, after[1:], "}", ":")
	case numberKinds[word] != 0:
		end := strings.IndexAny(after+",", ",:]}")
		v = wire.Value{Kind: numberKinds[word], Text: after[:end]}
		v.Text, err = parseNumber(v.Kind, v.Text)
		return v, after[end:], err
	case word == "verbatim":
		v = wire.Value{Kind: wire.Verbatim}
		v.Format, after, _ = strings.Cut(after, " ")
	case textKinds[word] != 0:
		v = wire.Value{Kind: textKinds[word]}
	default:
		return v, "", fmt.Errorf("%q is not a type of reply", word)
	}
	literal, err := strconv.QuotedPrefix(after)
	if err != nil {
		return wire.Value{}, "", fmt.Errorf("%s needs a text in quotes: %w", word, err)
	}
	v.Text, err = strconv.Unquote(literal)
	return v, after[len(literal):], err
}

// parseNumber checks a number, or true and false, and returns it as it is sent.
func parseNumber(kind wire.Kind, text string) (sent string, err error) {
	switch kind {
	case wire.Boolean:
		is, err := strconv.ParseBool(text)
		if err != nil || text != strconv.FormatBool(is) {
			return "", fmt.Errorf("%q is neither true nor false", text)
		}
		return text[:1], nil
	case wire.Double:
		_, err = strconv.ParseFloat(text, 64)
	case wire.BigNumber:
		if _, valid := new(big.Int).SetString(text, 10); !valid {
			err = fmt.Errorf("%q is not a number", text)
		}
	default:
		_, err = strconv.ParseInt(text, 10, 64)
	}
	return text, err
}

// parseItems parses the elements of a list or map up to end. between follows every odd element, which in a map is a
// key; a comma follows the others.
func parseItems(v wire.Value, text, end, between string) (_ wire.Value, rest string, err error) {
	text = strings.TrimSpace(text)
	for !strings.HasPrefix(text, end) {
		if rest, open := strings.CutPrefix(text, "..."+end); open && v.Kind == wire.Array {
			v.Items = append(v.Items, wire.Value{Kind: anyMore})
			return v, rest, nil
		}
		var item wire.Value
		if item, text, err = parseValue(text); err != nil {
			return v, "", err
		}
		v.Items = append(v.Items, item)
		text = strings.TrimSpace(text)
		separator := ","
		if len(v.Items)%2 == 1 {
			separator = between
		}
		if next, more := strings.CutPrefix(text, separator); more {
			text = strings.TrimSpace(next)
		} else if !strings.HasPrefix(text, end) || separator == ":" {
			return v, "", fmt.Errorf("expected %s or %s before %q", separator, end, text)
		}
	}
	return v, text[len(end):], nil
}

// MatchesPattern matches a text against a pattern: "from 1 to 5" for numbers, or a text in which "..." matches
// anything.
func MatchesPattern(want, got string) bool {
	if m := integerRange.FindStringSubmatch("integer " + want); m != nil {
		n, err := strconv.Atoi(got)
		return err == nil && parse.Number(m[1]) <= n && n <= parse.Number(m[2])
	}
	parts := strings.Split(want, "...")
	begin, rest := parts[0], parts[1:]
	got, holds := strings.CutPrefix(got, begin)
	for i, part := range rest {
		if i == len(rest)-1 {
			return holds && strings.HasSuffix(got, part)
		}
		at := strings.Index(got, part)
		if at < 0 {
			return false
		}
		got = got[at+len(part):]
	}
	return holds && got == ""
}
