package steps

import (
	"bytes"
	"context"
	"fmt"
	"strconv"
	"strings"
)

// snapshot is what a client gets that asks a node for its data, as replicas and backup programs do.
type snapshot struct {
	announced bool // +FULLRESYNC came first
	marked    bool // it stands between two marks; otherwise its length came first
	file      []byte
	ended     bool // the node has closed the connection after it
}

// receivesSnapshot sends requests, separated by semicolons, of which the last asks for a snapshot. With only, the node
// has to close the connection after it.
func (w *World) receivesSnapshot(name, requests, only, form, has, text string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	var all [][]string
	for _, request := range strings.Split(requests, ";") {
		all = append(all, strings.Fields(request))
	}
	f, err := w.openLink(m, all...)
	if err != nil {
		return err
	}
	defer f.conn.Close()
	ctx, cancel := w.limited()
	defer cancel()
	s, err := f.snapshot(ctx, only != "")
	if err != nil {
		return w.silence(m, err)
	}
	got := []string{"FULLRESYNC " + strconv.FormatBool(s.announced), "marks " + strconv.FormatBool(s.marked),
		fmt.Sprintf("%s %t", text, bytes.Contains(s.file, []byte(text))), fmt.Sprintf("connection closed %t", s.ended)}
	want := []string{"FULLRESYNC " + strconv.FormatBool(all[len(all)-1][0] == "PSYNC"),
		"marks " + strconv.FormatBool(form == "between two marks"), fmt.Sprintf("%s %t", text, has == "has"),
		fmt.Sprintf("connection closed %t", only != "")}
	return w.checkEqual(name, strings.Join(got, ", "), strings.Join(want, ", "))
}

// snapshot takes a whole snapshot from the stream and, if told to, waits for the end of the connection.
func (f *follower) snapshot(ctx context.Context, awaitEnd bool) (s snapshot, err error) {
	head := ""
	for !strings.HasPrefix(head, "$") {
		if head, err = f.line(ctx); err != nil {
			return s, err
		}
		if strings.HasPrefix(head, "-") {
			return s, fmt.Errorf("the node answers %q", head)
		}
		s.announced = s.announced || strings.HasPrefix(head, "+FULLRESYNC ")
	}
	mark := ""
	length := 0
	if mark, s.marked = strings.CutPrefix(head, "$EOF:"); !s.marked {
		if length, err = strconv.Atoi(head[1:]); err != nil || length < 0 {
			return s, fmt.Errorf("the snapshot begins with %q", head)
		}
	}
	err = f.read(ctx, func() bool {
		return !s.marked && len(f.stream) >= length || s.marked && bytes.Contains(f.stream, []byte(mark))
	})
	if err != nil {
		return s, fmt.Errorf("after %d bytes of the snapshot: %w", len(f.stream), err)
	}
	if s.marked {
		s.file, f.stream, _ = bytes.Cut(f.stream, []byte(mark))
	} else {
		s.file, f.stream = f.stream[:length], f.stream[length:]
	}
	if !bytes.HasPrefix(s.file, []byte("REDIS")) && !bytes.HasPrefix(s.file, []byte("VALKEY")) {
		return s, fmt.Errorf("the snapshot is no RDB file: it begins with %q", s.file[:min(9, len(s.file))])
	}
	if awaitEnd {
		s.ended = isReset(f.read(ctx, func() bool { return false }))
	}
	return s, nil
}
