package docker

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/clusterspec/clusterspec/compose/target"
)

// standIn is an engine whose requests a function answers.
func standIn(t *testing.T, answer http.HandlerFunc) *engine {
	t.Helper()
	server := httptest.NewServer(answer)
	t.Cleanup(server.Close)
	c, err := client.New(client.WithHost("tcp://"+server.Listener.Addr().String()), client.WithAPIVersion("1.44"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return &engine{client: c}
}

type reply struct {
	status  int
	message string
}

// nodeOn is a running node with a disk of its own, on an engine that gives these replies in turn.
func nodeOn(t *testing.T, replies ...reply) *Node {
	next := make(chan reply, len(replies))
	for _, r := range replies {
		next <- r
	}
	close(next)
	e := standIn(t, func(w http.ResponseWriter, request *http.Request) {
		io.Copy(io.Discard, request.Body)
		r := <-next
		w.WriteHeader(r.status)
		io.WriteString(w, r.message)
	})
	n := newNode(&Cluster{engine: e, ownDisks: true}, "A", &target.Port{Number: 1}, nil)
	n.container = &testcontainers.DockerContainer{ID: "a"}
	return n
}

// lack returns the reason if an error says that the machine lacks something, otherwise "".
func lack(err error) string {
	if unavailable := (*target.Unavailable)(nil); errors.As(err, &unavailable) {
		return unavailable.Reason
	}
	return ""
}

func TestEngineThatRefusesToPause(t *testing.T) {
	done := reply{status: http.StatusNoContent}
	refused := reply{http.StatusInternalServerError, "cgroups not configured for container"}
	err := nodeOn(t, refused).Pause(t.Context())
	if !strings.Contains(lack(err), refused.message) || !strings.Contains(lack(err), "cgroup v2") {
		t.Errorf("a refusal: %v", err)
	}
	if err := nodeOn(t, reply{http.StatusConflict, "not running"}).Pause(t.Context()); err == nil || lack(err) != "" {
		t.Errorf("a container that has ended: %v", err)
	}
	n := nodeOn(t, reply{http.StatusInternalServerError, "unable to freeze"}, done, done, refused)
	if err := errors.Join(n.Pause(t.Context()), n.Resume(t.Context())); err != nil {
		t.Errorf("a busy engine: %v", err)
	}
	if err := n.Pause(t.Context()); err == nil || lack(err) != "" {
		t.Errorf("an engine that could pause before: %v", err)
	}
}

func TestEngineThatIgnoresTheSizeOfDisks(t *testing.T) {
	if err := nodeOn(t, reply{status: http.StatusOK}).FillDisk(t.Context()); !strings.Contains(lack(err), "Podman") {
		t.Errorf("a disk that takes everything: %v", err)
	}
	full := reply{http.StatusInternalServerError, "write /filler: no space left on device"}
	if err := nodeOn(t, full).FillDisk(t.Context()); err != nil {
		t.Errorf("a disk that gets full: %v", err)
	}
}
