package steps

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// TestHugeReplyIsCut expects that a report quotes the beginning of a huge reply, and says how long it was.
func TestHugeReplyIsCut(t *testing.T) {
	err := &verdict.Failure{Want: []string{"null"}, Got: strings.Repeat("€", 1_000_000), Asked: "GET hello"}
	f := (&entry{}).evidence(&reports.Step{}, err)
	if len(f.Got) > verdict.MaxGotBytes+100 || !strings.HasSuffix(f.Got, "€… (3000000 bytes in all)") {
		t.Errorf("got has %d bytes, and ends with %q", len(f.Got), f.Got[len(f.Got)-40:])
	}
	if f.Message != "expected null, got "+f.Got+" in answer to GET hello" {
		t.Errorf("the message has %d bytes", len(f.Message))
	}
}
