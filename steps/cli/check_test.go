package cli

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
)

// TestMetricsWithoutAnAnswer expects the metric of the documented alert when the given node is down.
func TestMetricsWithoutAnAnswer(t *testing.T) {
	const unhealthy = "\nclusterspec_cluster_healthy 0\n"
	down, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer down.Close() // it keeps the port, and never answers
	run := func(ctx context.Context, out io.Writer, args ...string) error {
		cmd := Check(nil)
		cmd.SetOut(out)
		cmd.SetErr(io.Discard)
		cmd.SetArgs(append(args, down.Addr().String(), "--timeout", "50ms"))
		return cmd.ExecuteContext(ctx)
	}
	var file strings.Builder
	if err := run(t.Context(), &file, "--prometheus"); err == nil || !strings.Contains(file.String(), unhealthy) {
		t.Errorf("--prometheus: %v\n%s", err, &file)
	}

	lines, out := io.Pipe()
	go func() { out.CloseWithError(run(t.Context(), out, "--listen", "127.0.0.1:0")) }()
	line, err := bufio.NewReader(lines).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.Get(strings.Fields(line)[1])
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	scraped, _ := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK || !strings.Contains(string(scraped), unhealthy) {
		t.Errorf("--listen: %s\n%s", response.Status, scraped)
	}
}
