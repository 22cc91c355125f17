package server

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"
)

// controlled is a controller of a scene.
type controlled struct {
	s      *scene
	config Config
	http   *http.Client
	stop   func()
}

// newController returns a controller that has yet to be started.
func (s *scene) newController(seeds []*machine) *controlled {
	c := &controlled{s: s, config: Config{ID: "1", Dir: scratch(s.T), Log: slog.New(slog.DiscardHandler),
		Login: Credentials{User: "controller", Password: "any"}, dial: s.site.dial}}
	for _, a := range seeds {
		c.config.Seeds = append(c.config.Seeds, a.address())
	}
	return c
}

// start starts the controller with the journal that it has.
func (c *controlled) start(ctx context.Context) {
	listener, ended := newPipeListener(), make(chan struct{})
	ctx, cancel := context.WithCancel(ctx)
	c.config.listen = func(_, _ string) (net.Listener, error) { return listener, nil }
	c.http = &http.Client{Transport: &http.Transport{DialContext: listener.dial, DisableKeepAlives: true}}
	c.stop = func() { cancel(); <-ended }
	c.s.Cleanup(c.stop)
	go func() {
		defer close(ended)
		if err := Run(ctx, c.config, nil); err != nil {
			c.s.Error(err)
		}
	}()
	within(10*time.Second, func() bool { return c.call(request{"GET", "/readyz", ""}, nil) == "" })
}

// scratch returns a temporary folder, if possible one in which fsync takes no time.
func scratch(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "search")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// call sends a request, and returns why it was refused.
func (c *controlled) call(r request, answer any) (refusal string) {
	sent, _ := http.NewRequest(r.method, "http://localhost"+r.path, strings.NewReader(r.body))
	response, err := c.http.Do(sent)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusBadRequest {
		return string(bytes.TrimSpace(body))
	}
	_ = json.Unmarshal(body, answer) // /readyz answers in words
	return ""
}

// request starts an operation.
func (c *controlled) request(r request, query string) (op Operation, refusal string) {
	if query != "" {
		r.path += map[bool]string{false: "?", true: "&"}[strings.Contains(r.path, "?")] + query
	}
	c.s.note("%s %s %s", r.method, r.path, r.body)
	if refusal = c.call(r, &op); refusal != "" {
		c.s.note("refused: %s", refusal)
	}
	return op, refusal
}

// await waits for the end of an operation, for at most a time.
func (c *controlled) await(op Operation, limit time.Duration) Operation {
	for end, pause := time.Now().Add(limit), 50*time.Millisecond; op.Ended == nil && time.Now().Before(end); {
		time.Sleep(pause)
		pause = min(2*pause, time.Second)
		before := op
		op = Operation{}
		if refusal := c.call(request{"GET", "/operations/" + before.ID, ""}, &op); refusal != "" {
			c.s.Fatal(refusal)
		} else if op.LastError != before.LastError || op.Ended != nil {
			c.s.note("%s is %s: %s %s %q", op.ID, op.State, op.LastError, op.Advice, op.Warnings)
		}
	}
	return op
}
