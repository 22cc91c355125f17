package protocol

import (
	"bytes"
	"strings"
	"testing"
)

// TestCommand searches by id, by words, and for a word that does not occur.
func TestCommand(t *testing.T) {
	for _, ask := range []struct {
		words []string
		want  string
	}{
		{[]string{"claim-3"},
			"CLAIM-3  MUST\nA slot stays with its owner until another node claims it, even if the owner no " +
				"longer claims it.\n\nclusterspec run --id bus/claims/5 "},
		{[]string{"majority", "vote"}, "ELECT-2"},
		{nil, "EXPORTER-1"},
	} {
		var out bytes.Buffer
		found, err := search(ask.words)
		if err != nil || printRequirements(&out, found) != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out.String(), ask.want) {
			t.Errorf("spec %v does not print %q but\n%s", ask.words, ask.want, &out)
		}
	}
	if _, err := search([]string{"unicorns"}); err == nil {
		t.Error("a word that does not occur was found")
	}
}
