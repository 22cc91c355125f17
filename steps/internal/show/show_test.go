package show

import "testing"

func TestCutBreaksNoRune(t *testing.T) {
	for text, want := range map[string]string{"abc": "abc", "abcd": "abcd", "abcde": "abcd…", "abcöx": "abc…"} {
		if got := Truncated(text, 4); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}
