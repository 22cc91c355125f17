package control

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// refusal is a problem with which the API has answered.
type refusal struct {
	Status   int
	Detail   string
	document json.RawMessage
}

func (r *refusal) Error() string { return inFlags(r.Detail) }

// outcome is an error that the last answer describes, such as a failed operation.
type outcome struct{ error }

// conclude ends a command. With --json it prints one document: the last answer, or else what went wrong.
func (c *client) conclude(out io.Writer, err error) error {
	if !c.json {
		return err
	}
	document := c.answer
	if refused := (*refusal)(nil); errors.As(err, &refused) {
		document = refused.document
	} else if err != nil && !errors.As(err, new(outcome)) {
		document, _ = json.Marshal(map[string]string{"type": "about:blank", "detail": err.Error()}) // strings marshal
	}
	_, unprinted := fmt.Fprintf(out, "%s\n", bytes.TrimSpace(document))
	return errors.Join(err, unprinted)
}

// amend adds a field to the last answer, which is an object.
func (c *client) amend(name string, value any) (err error) {
	fields := map[string]json.RawMessage{}
	if err := json.Unmarshal(c.answer, &fields); err != nil || fields == nil {
		return fmt.Errorf("%s is not a controller", c.address)
	}
	if fields[name], err = json.Marshal(value); err == nil {
		c.answer, err = json.Marshal(fields)
	}
	return err
}
