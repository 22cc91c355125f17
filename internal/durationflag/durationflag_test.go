package durationflag

import (
	"testing"

	"github.com/spf13/cobra"
)

func TestBothNotations(t *testing.T) {
	for _, c := range []struct{ flag, text, want string }{
		{"node-timeout", "2000", "2000"}, {"node-timeout", "2s", "2000"}, {"node-timeout", "500", "500"},
		{"node-timeout", "1us", ""}, {"node-timeout", "soon", ""},
		{"for", "2000", "2s"}, {"for", "1m30s", "1m30s"}, {"for", "0", "0s"}, {"for", "30", ""},
		{"for", "99999999999999999999", ""},
	} {
		root, below := &cobra.Command{}, &cobra.Command{Use: "below"}
		below.Flags().Int("node-timeout", 1, "")
		below.Flags().Duration("for", 1, "")
		root.AddCommand(below)
		Widen(root)
		err := below.Flags().Set(c.flag, c.text)
		if got := below.Flag(c.flag).Value.String(); (err != nil) != (c.want == "") || err == nil && got != c.want {
			t.Errorf("--%s %s gives %s, %v; want %q", c.flag, c.text, got, err, c.want)
		}
	}
}
