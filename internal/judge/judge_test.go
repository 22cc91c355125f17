package judge

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports/result"
)

func failed(f result.Failure) *result.Result {
	return &result.Result{Verdict: result.Fail, Failure: &f}
}

func TestNoExcuseCoversASevereFailureThatItDoesNotName(t *testing.T) {
	late := result.Failure{Class: result.ClassTiming, DependsOnTime: true}
	for _, kind := range Kinds() {
		excuses := []Excuse{{Kind: kind}, {Kind: kind, Only: &Symptom{}}}
		d := Decide(failed(late), excuses...)
		if d.Excuse != 0 || d.Verdict == result.Fail || d.Verdict == result.Pass {
			t.Errorf("%s: a late reply gives %+v", kind, d)
		}
		for _, class := range []result.Class{result.ClassCrash, result.ClassHang, result.ClassWrongData} {
			alone, behind := result.Failure{Class: class}, late
			behind.Also = []result.Failure{alone}
			for _, f := range []result.Failure{alone, behind} {
				d := Decide(failed(f), excuses...)
				if d.Verdict != result.Fail || !strings.Contains(d.Objection, string(class)) {
					t.Errorf("%s: %+v gives %+v", kind, f, d)
				}
			}
		}
	}
	if Decide(failed(late), Excuse{Kind: "one that Kinds does not list"}).IsExcused() {
		t.Error("an unlisted excuse applies")
	}
}

func TestAStallExcusesOnlyWhatDependsOnTime(t *testing.T) {
	for class, canBe := range map[result.Class]bool{result.ClassCrash: false, result.ClassHang: false,
		result.ClassWrongData: true, result.ClassWrongReply: true, result.ClassTiming: true} {
		for _, depends := range []bool{false, true} {
			x := failed(result.Failure{Class: class, DependsOnTime: depends})
			if got := Decide(x, Excuse{Kind: Stall}).IsExcused(); got != (canBe && depends) {
				t.Errorf("%s, depends on time %t: excused is %t", class, depends, got)
			}
		}
	}
}

func TestEveryPartOfASymptomHasToMatch(t *testing.T) {
	symptom := &Symptom{Step: "node * is asked", Occurrence: 2, Rule: "r", Request: "GET a.b", Class: result.ClassCrash,
		Got: []string{"one", "t*o"}, When: []string{"fact"}, Also: []result.Class{result.ClassHang}}
	for objection, change := range map[string]func(*result.Result){
		"":             func(x *result.Result) { x.Failure.Message, x.Failure.Got = "other words", "other words" },
		"step":         func(x *result.Result) { x.Failure.Step += " again" },
		"occurrence":   func(x *result.Result) { x.Steps[1].Verdict = result.NotRun },
		"rule":         func(x *result.Result) { x.Failure.RuleID = "" },
		"request":      func(x *result.Result) { x.Failure.Request = `"GET a-b"` },
		"class":        func(x *result.Result) { x.Failure.Class = result.ClassHang },
		"value":        func(x *result.Result) { x.Failure.Value = "none" },
		"precondition": func(x *result.Result) { x.Failure.Facts = []string{"other"} },
		"class crash":  func(x *result.Result) { x.Failure.Also[0].Class = result.ClassCrash },
	} {
		x := failed(result.Failure{Step: "When node A is asked", RuleID: "r", Request: `"GET a.b"`, Value: "two",
			Class: result.ClassCrash, Facts: []string{"fact"}, Also: []result.Failure{{Class: result.ClassHang}}})
		x.Steps = []result.Step{{Text: "node A is asked"}, {Text: "node A is asked"}}
		change(x)
		d := Decide(x, Excuse{Kind: KnownBug, Only: symptom})
		if d.IsExcused() != (objection == "") || !strings.Contains(d.Objection, objection) {
			t.Errorf("with another %q: %+v", objection, d)
		}
	}
}
