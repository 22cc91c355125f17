package docker

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

const pulledImage = "127.0.0.1:1/some:1"

// pullingEngine answers a pull with the lines that it gets from a channel, until that is closed.
func pullingEngine(t *testing.T, lines <-chan string) *engine {
	t.Helper()
	t.Setenv("DOCKER_AUTH_CONFIG", "{}")
	return standIn(t, func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		for {
			w.(http.Flusher).Flush()
			select {
			case line, open := <-lines:
				if !open {
					return
				}
				fmt.Fprintln(w, line)
			case <-r.Context().Done():
				return
			}
		}
	})
}

func TestPullShowsProgress(t *testing.T) {
	lines, ticks, shown := make(chan string, 4), make(chan time.Time), make(chan string)
	lines <- `{"status":"Downloading","id":"a","progressDetail":{"current":1000000,"total":30000000}}`
	lines <- `{"status":"Downloading","id":"b","progressDetail":{"current":2500000,"total":10000000}}`
	lines <- `{"status":"Download complete","id":"a"}`
	lines <- `{"status":"Extracting","id":"a","progressDetail":{"current":5,"total":30000000}}`
	e := pullingEngine(t, lines)
	ctx := target.WithNotice(t.Context(), func(text string) { shown <- text })
	ended := make(chan error, 1)
	go func() { ended <- e.pull(ctx, pulledImage, time.Minute, ticks) }()
	for last := ""; last != "pulling "+pulledImage+": 32.5 of 40.0 MB"; last = <-shown {
		select {
		case ticks <- time.Time{}:
		case err := <-ended:
			t.Fatalf("the pull ended with %v after showing %q", err, last)
		}
	}
	close(lines)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestPullFails(t *testing.T) {
	lines := make(chan string, 1)
	e := pullingEngine(t, lines)
	lines <- `{"errorDetail":{"message":"no space left on device"}}`
	err := e.pull(t.Context(), pulledImage, time.Minute, nil)
	if err == nil || !strings.Contains(err.Error(), "space") {
		t.Errorf("with an error in the stream: %v", err)
	}
	err = pullingEngine(t, nil).pull(t.Context(), pulledImage, time.Millisecond, nil)
	if err == nil || err.Error() != "no progress for 1ms" {
		t.Errorf("with a silent engine: %v", err)
	}
}

func TestMirrored(t *testing.T) {
	for name, want := range map[string]string{
		"redis:7.4":           "127.0.0.1:1/hub/redis:7.4",
		"valkey/valkey:9":     "127.0.0.1:1/hub/valkey/valkey:9",
		"localhost/redis":     "localhost/redis",
		"127.0.0.1:2/redis:7": "127.0.0.1:2/redis:7",
	} {
		if got := mirrored(name, "127.0.0.1:1/hub/"); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}
