package tool

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) exporterActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`prometheus-redis-exporter scrapes node `+step.Node, t.scrapes),
	}
}

func (t *topic) exporterStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the exporter logs no warning or error`, t.exporterLogIsClean).
			Formerly(`the exporter complains of nothing`),
		step.Define(`the exporter found:`, t.exporterFound),
	}
}

// exporterProgram is the exporter's name in Debian.
const exporterProgram = "prometheus-redis-exporter"

// exporterLimit is enough for one page of metrics on a busy machine.
const exporterLimit = 15 * time.Second

// scrape is the exporter's result for a node.
type scrape struct {
	of      *cluster.Member
	metrics map[string][]float64 // by name, with one value for each set of labels
	log     string
}

// ExporterMissing says why the exporter cannot run, or returns "".
func ExporterMissing(ctx context.Context, _ target.Node) string {
	if access.Of(ctx).TLS != nil {
		return exporterProgram + " 1.45 cannot read clusters that use TLS"
	}
	if _, err := exec.LookPath(exporterProgram); err != nil {
		return exporterProgram + " is not on the PATH of this machine; Debian has it in a package of that name"
	}
	return ""
}

// scrapes runs the exporter until it has returned one page.
func (t *topic) scrapes(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	port, err := t.UnusedPort()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(t.Ctx, exporterLimit)
	defer cancel()
	addr := "127.0.0.1:" + port
	cmd := exec.CommandContext(ctx, exporterProgram, "-redis.addr", "redis://"+m.Addr(), "-is-cluster",
		"-web.listen-address", addr)
	cmd.Env = append(os.Environ(), "REDIS_PASSWORD="+string(access.Of(t.Ctx).Password))
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		return err
	}
	page, err := fetch(ctx, "http://"+addr+"/metrics")
	cmd.Process.Kill()
	cmd.Wait()
	if t.Ctx.Err() != nil {
		return verdict.ErrInterrupted
	}
	if err != nil {
		return fmt.Errorf("%s gave no page: %w; its log: %s", exporterProgram, err, target.Tail(log.String()))
	}
	t.scrape = scrape{of: m, metrics: readMetrics(page), log: log.String()}
	return nil
}

// fetch repeats a GET until the exporter answers.
func fetch(ctx context.Context, url string) ([]byte, error) {
	for {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return nil, err
		}
		reply, err := http.DefaultClient.Do(request)
		if err == nil {
			defer reply.Body.Close()
			return io.ReadAll(reply.Body)
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(cluster.PollInterval):
		}
	}
}

// readMetrics parses the Prometheus text format: lines of `name{label="text",...} value`, and comments.
func readMetrics(page []byte) map[string][]float64 {
	metrics := map[string][]float64{}
	for lines := bufio.NewScanner(bytes.NewReader(page)); lines.Scan(); {
		line := lines.Text()
		at := strings.LastIndexByte(line, ' ')
		if strings.HasPrefix(line, "#") || at < 0 {
			continue
		}
		name, _, _ := strings.Cut(line[:at], "{")
		if value, err := strconv.ParseFloat(line[at+1:], 64); err == nil {
			metrics[name] = append(metrics[name], value)
		}
	}
	return metrics
}

func (t *topic) exporterLogIsClean() error {
	var complaints []string
	for line := range strings.Lines(t.scrape.log) {
		if !strings.Contains(line, "level=info") {
			complaints = append(complaints, strings.TrimSpace(line))
		}
	}
	return t.Check(t.scrape.of.Name, len(complaints) == 0, show.Text(strings.Join(complaints, "; ")),
		"a log without warnings and errors")
}

func (t *topic) exporterFound(table *godog.Table) error {
	if len(table.Rows) < 2 || len(table.Rows[0].Cells) != 2 || table.Rows[0].Cells[0].Value != "metric" ||
		table.Rows[0].Cells[1].Value != "value" {
		return verdict.InvalidStep("the table needs the columns metric and value, and at least one row")
	}
	for _, row := range table.Rows[1:] {
		name, want := row.Cells[0].Value, row.Cells[1].Value
		holds, got, err := t.scrape.compare(name, want)
		if err != nil {
			return err
		}
		if err := t.Check(t.scrape.of.Name, holds, name+": "+got, name+": "+want); err != nil {
			return err
		}
	}
	return nil
}

// compare compares a metric with "a number", "above 0" or an exact value. If it has several sets of labels, the
// greatest value counts.
func (s *scrape) compare(name, want string) (holds bool, got string, err error) {
	values := s.metrics[name]
	if len(values) == 0 {
		return false, "not there", nil
	}
	value := values[0]
	for _, v := range values {
		value = max(value, v)
	}
	got = strconv.FormatFloat(value, 'g', -1, 64)
	switch want {
	case "a number":
		return value >= 0, got, nil
	case "above 0":
		return value > 0, got, nil
	}
	exactly, err := strconv.ParseFloat(want, 64)
	if err != nil {
		return false, got,
			verdict.InvalidStep("%q is not a value of a metric; use a number, \"a number\" or \"above 0\"", want)
	}
	return value == exactly, got, nil
}
