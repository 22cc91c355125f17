package faultapi

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func actionNamed(name string) action {
	return actions[slices.IndexFunc(actions, func(a action) bool { return a.name == name })]
}

var accepted = []struct {
	action, body string
	want         request
}{
	{"heal", "", request{times: 1}},
	{"heal", "null", request{times: 1}},
	{"kill", `{"Node": 7100.0, "nodes": ["A", 7101], "wait": "true"}`,
		request{nodes: []string{"7100", "A", "7101"}, wait: true, times: 1}},
	{"kill", `{"nodes": "A", "key": "", "hold": false, "times": 0, "to": null}`,
		request{nodes: []string{"A"}, times: 1}},
	{"move", `{"slots": 0, "to": 7101, "hold": 1}`, request{slots: "0", to: "7101", hold: true, times: 1}},
	{"inject", `{"fault": "loading", "key": 42, "times": "0"}`, request{fault: "loading", key: "42"}},
	{"publish", `{"ports": {"7000/tcp": "32768"}}`, request{ports: map[int]int{7000: 32768}, times: 1}},
}

func TestBodiesAsProgramsWriteThem(t *testing.T) {
	for _, c := range accepted {
		got, err := parseRequest([]byte(c.body), actionNamed(c.action))
		if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, %v", c.body, got, err)
		}
	}
}

func TestRefusedBodies(t *testing.T) {
	for _, c := range [][3]string{
		{"kill", `["A"]`, "write an object"},
		{"kill", `{"node": "A"} {"node": "B"}`, "more after its end"},
		{"kill", `{"nod": "A"}`, `no field "nod"; its fields are: node, nodes, wait`},
		{"heal", `{"node": "A"}`, `heal has no field "node"`},
		{"move", `{"slots": [0, 99]}`, "slots: write a text or a number"},
		{"inject", `{"times": 1.5}`, "times: write a whole number"},
		{"publish", `{"ports": {"7000": 70000}}`, "ports: write the published port"},
	} {
		if _, err := parseRequest([]byte(c[1]), actionNamed(c[0])); !strings.Contains(fmt.Sprint(err), c[2]) {
			t.Errorf("%s: %v", c[1], err)
		}
	}
}

func FuzzRequest(f *testing.F) {
	for _, c := range accepted {
		f.Add([]byte(c.body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		for _, a := range actions {
			if r, err := parseRequest(body, a); err == nil && len(r.nodes) > 0 && !strings.Contains(a.fields, "node") {
				t.Errorf("%s takes the nodes %q", a.name, r.nodes)
			}
		}
	})
}
