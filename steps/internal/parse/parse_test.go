package parse

import "testing"

func TestCommand(t *testing.T) {
	for text, want := range map[string]int{`GET a`: 2, `  SET  a "b c" `: 3, `CLUSTER KEYSLOT ""`: 3, `GET {a}b`: 2} {
		if got, err := Command(text); err != nil || len(got) != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "  ", `SET a "b`} {
		if got, err := Command(text); err == nil {
			t.Errorf("%q was read as %q", text, got)
		}
	}
}
