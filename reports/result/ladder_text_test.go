package result

import "testing"

func TestWrongTextShowsWhatIsSevere(t *testing.T) {
	const crash = "node B crashed: panic: no slot\nmain.go:12"
	for want, f := range map[string]Failure{
		"":                 {Class: ClassWrongReply},
		"  a node hangs\n": {Class: ClassHang},
		"  node B crashed: panic: no slot\n  main.go:12\n  besides: a write is lost\n": {Crash: crash,
			Also: []Failure{{Crash: crash, Message: "node B logged a panic"}, {Message: "a write is lost"}}},
	} {
		f.Expected, f.Got = []string{"an answer"}, "none"
		want = "a · \n  expected an answer\n  got none\n" + want
		if got := new(Report).WrongText(&Result{Case: "a", Failure: &f}); got != want {
			t.Errorf("got:\n%swant:\n%s", got, want)
		}
	}
}
