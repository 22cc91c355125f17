package world

import (
	"context"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
)

func TestCheckContents(t *testing.T) {
	w := New(context.Background(), Options{Pool: &cluster.Pool{}})
	text := func(value string, expires int64) sample.Content {
		return sample.Content{TypeName: "string", Elements: []string{value}, Expires: expires}
	}
	list := sample.Content{TypeName: "list", Elements: []string{"y"}, Expires: -1}
	want := map[string]sample.Content{"a": text("x", 50_000), "b": list}
	for what, c := range map[string]struct {
		got  map[string]sample.Content
		says string // "" if nothing is wrong
	}{
		"as it was":          {map[string]sample.Content{"a": text("x", 50_900), "b": list}, ""},
		"a key is gone":      {map[string]sample.Content{"a": text("x", 50_000)}, "nothing"},
		"another value":      {map[string]sample.Content{"a": text("z", 50_000), "b": list}, `the string "z"`},
		"it expires late":    {map[string]sample.Content{"a": text("x", 52_000), "b": list}, "52000"},
		"it expires no more": {map[string]sample.Content{"a": text("x", -1), "b": list}, "never expires"},
	} {
		err := w.CheckContents("A", c.got, want, sample.ExpirySlack)
		if (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", what, err, c.says)
		}
	}
}
