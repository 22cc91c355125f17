package storm

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"
)

func TestStoredSummaryKeepsItsFields(t *testing.T) {
	stored, err := os.ReadFile("../../../testdata/stored/00bdcaa0/storm.json")
	if err != nil {
		t.Fatal(err)
	}
	decoder := json.NewDecoder(bytes.NewReader(stored))
	decoder.DisallowUnknownFields()
	var s Summary
	if err := decoder.Decode(&s); err != nil || len(s.Runs) != 3 || s.count(Unconfirmed) != 1 {
		t.Errorf("%+v: %v", s, err)
	}
}
