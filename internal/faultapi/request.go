package faultapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// request is the body of a POST. docs/faults.md says which fields each action takes.
type request struct {
	nodes      []string
	wait, hold bool
	slots, to  string

	fault, command, key, delay, error string
	times                             int

	host  string
	ports map[int]int
}

// readers returns a function for each field that stores its value. They take what programs write: a number for a text,
// a text for a number or a truth value, and one value for a list.
func (r *request) readers() map[string]func(value any) error {
	text := func(into *string) func(any) error {
		return func(value any) (err error) { *into, err = textOf(value); return err }
	}
	truth := func(into *bool) func(any) error {
		return func(value any) (err error) {
			if *into, err = strconv.ParseBool(fmt.Sprint(value)); err != nil {
				return errors.New("write true or false")
			}
			return nil
		}
	}
	return map[string]func(any) error{
		"node": r.readNodes, "nodes": r.readNodes, "wait": truth(&r.wait), "hold": truth(&r.hold),
		"slots": text(&r.slots), "to": text(&r.to), "fault": text(&r.fault), "command": text(&r.command),
		"key": text(&r.key), "delay": text(&r.delay), "error": text(&r.error), "host": text(&r.host),
		"times": func(value any) (err error) { r.times, err = numberOf(value); return err },
		"ports": r.readPorts,
	}
}

// parseRequest refuses a field that the action would ignore, unless it is empty.
func parseRequest(body []byte, a action) (request, error) {
	r, fields := request{times: 1}, map[string]any{}
	values := json.NewDecoder(bytes.NewReader(body))
	values.UseNumber()
	if err := values.Decode(&fields); errors.As(err, new(*json.UnmarshalTypeError)) {
		return r, errors.New(`write an object, such as {"node": "A"}`)
	} else if err != nil && err != io.EOF {
		return r, err
	} else if values.More() {
		return r, errors.New("there is more after its end")
	}
	readers := r.readers()
	for _, written := range slices.Sorted(maps.Keys(fields)) {
		name, value := strings.ToLower(written), fields[written]
		switch takes := slices.Contains(strings.Fields(a.fields), name); {
		case takes && value != nil:
			if err := readers[name](value); err != nil {
				return r, fmt.Errorf("%s: %w", name, err)
			}
		case readers[name] == nil || !isEmpty(value):
			return r, fmt.Errorf("%s has no field %q; its fields are: %s", a.name, written, orNone(a.fields))
		}
	}
	return r, nil
}

func orNone(fields string) string {
	if fields == "" {
		return "none"
	}
	return strings.ReplaceAll(fields, " ", ", ")
}

func isEmpty(value any) bool {
	encoded, _ := json.Marshal(value) // it came as JSON
	return slices.Contains([]string{"null", `""`, "false", "0", "[]", "{}"}, string(encoded))
}

func textOf(value any) (string, error) {
	switch v := value.(type) {
	case string:
		return v, nil
	case json.Number:
		return strings.TrimSuffix(v.String(), ".0"), nil
	}
	return "", errors.New("write a text or a number")
}

func numberOf(value any) (int, error) {
	text, _ := textOf(value)
	n, err := strconv.Atoi(strings.TrimSuffix(text, "/tcp"))
	if err != nil {
		return 0, errors.New("write a whole number")
	}
	return n, nil
}

func (r *request) readNodes(value any) error {
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	for _, item := range list {
		name, err := textOf(item)
		if err != nil {
			return err
		}
		if name != "" {
			r.nodes = append(r.nodes, name)
		}
	}
	return nil
}

func (r *request) readPorts(value any) error {
	const lastPort = 65535
	mapped, _ := value.(map[string]any)
	r.ports = map[int]int{}
	for inside, outside := range mapped {
		from, _ := numberOf(inside)
		if r.ports[from], _ = numberOf(outside); min(from, r.ports[from]) < 1 || max(from, r.ports[from]) > lastPort {
			mapped = nil
		}
	}
	if mapped == nil {
		return errors.New(`write the published port for each own one, such as {"7000": 32768}`)
	}
	return nil
}
