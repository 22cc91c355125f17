// Package bundle writes all information about one result into a folder, for bug reports and debugging.
//
//	bundle.go   the folder
//	logs.go     requests, replies and bus frames as text
//	script.go   the scenario's requests as a redis-cli script and as a Go test
package bundle

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/clusterspec/clusterspec/internal/markdown"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// Bundle is the result of a scenario on one target, with its recording.
type Bundle struct {
	// Report has the run, with one target and one scenario.
	Report *reports.Report
	// Recording belongs to that run. Watched and Result belong to a second run with a proxy in every link. Without a
	// second run they are nil, and Unwatched says why.
	Recording *steps.Recording
	Watched   *steps.Recording
	Result    *reports.Result
	Unwatched string
}

// Write writes the bundle into a folder, which it creates if needed. It replaces existing files.
func (b *Bundle) Write(dir string) error {
	var explained, json bytes.Buffer
	if err := reports.WriteExplanation(&explained, b.Report, b.id(), true); err != nil {
		return err
	}
	if err := reports.WriteJSON(&json, b.Report); err != nil {
		return err
	}
	files := map[string]string{
		"README.md": b.readme(), "explain.txt": explained.String(), reports.FileJSON: json.String(),
		"wire.log": b.wireLog(), "bus.log": b.busLog(),
		"reproduce.sh": b.reproduce(), "client.sh": b.clientScript(), "reproduce_test.go": b.goTest(),
	}
	if len(b.Recording.Dialogue) > 0 {
		files["driver.log"] = b.driverLog()
	}
	for _, n := range b.Recording.Nodes {
		for name, text := range map[string]string{
			"nodes.before.txt": show.File(n.Before.ClusterNodes),
			"nodes.at.txt":     show.File(n.At.ClusterNodes), "nodes.after.txt": show.File(n.After.ClusterNodes),
			"nodes.before.conf": n.Before.NodesConf, "nodes.at.conf": n.At.NodesConf,
			"nodes.after.conf": n.After.NodesConf, "log.txt": show.File(n.Log),
		} {
			if text != "" {
				files[filepath.Join("nodes", n.Name, name)] = text
			}
		}
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return fmt.Errorf("writing the bundle: %w", err)
		}
		mode := os.FileMode(0o644)
		if strings.HasSuffix(name, ".sh") {
			mode = 0o755
		}
		if err := os.WriteFile(path, []byte(text), mode); err != nil {
			return fmt.Errorf("writing the bundle: %w", err)
		}
	}
	return nil
}

// Zip packs a folder into a zip file.
func Zip(dir, file string) (err error) {
	out, err := os.Create(file)
	if err != nil {
		return fmt.Errorf("packing the bundle: %w", err)
	}
	defer func() {
		if closed := out.Close(); err == nil {
			err = closed
		}
	}()
	packed := zip.NewWriter(out)
	if err := packed.AddFS(os.DirFS(dir)); err != nil {
		return fmt.Errorf("packing the bundle: %w", err)
	}
	return packed.Close()
}

func (b *Bundle) id() string                { return b.Report.Cases[0].ID }
func (b *Bundle) target() reports.Target    { return b.Report.Targets[0] }
func (b *Bundle) result() *reports.Result   { return &b.Report.Results[0] }
func (b *Bundle) nodes() []steps.NodeRecord { return b.Recording.Nodes }

// readme returns the README.md of the bundle.
func (b *Bundle) readme() string {
	var t strings.Builder
	c, x, target := b.Report.Cases[0], b.result(), b.target()
	fmt.Fprintf(&t, "# %s on %s: %s\n\n%s (%s)\n\n", markdown.Text(c.ID), markdown.Text(target.Name),
		x.Verdict.Word(), markdown.Text(c.Title), c.Level)
	for _, line := range [][2]string{
		{"Required", c.Rule}, {"Source", c.Source}, {"Result", x.Reason}, {"Target", target.Spec},
		{"Server", strings.TrimSpace(target.Server + " " + target.Version)},
		{"Digest", target.Digest}, {"Profile", target.Profile}, {"Suite", b.Report.Suite},
		{"Seed", fmt.Sprint(b.Report.Seed)},
		{"Machine", strings.Join([]string{b.Report.Host.OS, b.Report.Host.Kernel, b.Report.Host.CPU}, ", ")},
	} {
		if line[1] != "" {
			fmt.Fprintf(&t, "- **%s**: %s\n", line[0], markdown.Text(strings.Join(strings.Fields(line[1]), " ")))
		}
	}
	t.WriteString(`
| file | what it is |
| :-- | :-- |
| explain.txt | the result: steps, expected and actual reply, timeline, and each node's view |
| reproduce.sh | the command that reruns this scenario with the same seed |
| reproduce_test.go | the same as a Go test |
| client.sh | a redis-cli script that sends the scenario's requests to your own cluster |
| wire.log | every request and reply on client ports, including the suite's polling |
| bus.log | every frame on the cluster bus |
| nodes/NAME/ | CLUSTER NODES and nodes.conf at the start (before), at the end or failure (at), and once the cluster has settled (after); the node's log |
| report.json | the complete result as JSON |
`)
	if len(b.Recording.Dialogue) > 0 {
		t.WriteString("| driver.log | every line to and from the driver of the library |\n")
	}
	return t.String()
}
