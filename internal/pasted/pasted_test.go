package pasted

import (
	"strings"
	"testing"
)

func TestHint(t *testing.T) {
	for text, want := range map[string]string{
		"of\u00a03": "no-break space (U+00A0)", "of\u20033": "unusual space", "of\u200b 3": "invisible",
		"“ok”": "curly", "key \"größe\"\t\n": "",
	} {
		if got := Hint(text); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}
