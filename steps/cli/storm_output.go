package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/bundle"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/storm"
	"github.com/clusterspec/clusterspec/steps/internal/topic/controller"
)

// stormInterval is the least time between two lines of progress.
const stormInterval = 15 * time.Second

// stormOutput prints the progress of a storm, and keeps its folder up to date, so that it may be ended at any time.
type stormOutput struct {
	flags   *stormFlags
	console io.Writer
	shown   time.Time // when progress was last printed
	err     error     // the first of writing a file
}

// prepare checks that the folder can be written, and removes the page of an earlier storm. Its findings stay.
func (o *stormOutput) prepare() error {
	for _, name := range []string{"storm.json", "index.html"} {
		file := filepath.Join(o.flags.run.out, name)
		if err := prepareFiles(file); err != nil {
			return err
		}
		if err := cmp.Or(os.WriteFile(file, nil, 0o644), os.Remove(file)); err != nil {
			return &steps.UsageError{Reason: fmt.Sprintf("%v; choose another folder with --out", err)}
		}
	}
	return nil
}

func (o *stormOutput) say(line any) {
	if !o.flags.run.quiet {
		fmt.Fprintln(o.console, line)
	}
}

func (o *stormOutput) ended(s *storm.Summary, run *storm.Run) {
	if o.flags.run.verbose || run.Verdict == reports.Fail || run.Verdict == reports.HarnessError {
		o.say(run)
	}
	if time.Since(o.shown) >= stormInterval {
		o.shown = time.Now()
		o.say(s.Progress())
		o.writeSummary(s)
	}
}

// changed writes the folder of a finding: its feature, and a bundle once a failure has been recorded.
func (o *stormOutput) changed(s *storm.Summary, f *storm.Finding) {
	o.say(f.Progress())
	flags, played := o.flags.run, f.Played()
	dir := filepath.Join(flags.out, f.Name)
	flags.features = dir
	played.Report.Flags = flags.toRepeat()
	f.Command = played.Report.RerunCommand(s.Target.Text(), f.ID())
	if command := os.Getenv(controller.Variable); command != "" && s.Control {
		f.Command = controller.Variable + "=" + text.ShellQuote(command) + " " + f.Command
	}
	o.write(filepath.Join(dir, "storm.feature"), []byte(f.Feature()))
	var report bytes.Buffer // has the views and logs of the nodes, also of a failure that never repeats
	o.err = cmp.Or(o.err, reports.WriteJSON(&report, played.Report))
	o.write(filepath.Join(dir, reports.FileJSON), report.Bytes())
	o.writeLogs(f)
	if played.Recording != nil {
		b := bundle.Bundle{Report: played.Report, Recording: played.Recording, Unwatched: "the history has no proxy"}
		if len(played.Recording.Frames) > 0 {
			b.Watched, b.Result, b.Unwatched = played.Recording, played.Result(), ""
		}
		dir := filepath.Join(dir, "bundle")
		o.err = cmp.Or(o.err, os.RemoveAll(dir), b.Write(dir)) // that of a larger history has more nodes
		f.Bundle = path.Join(f.Name, "bundle", "README.md")
	}
	o.writeSummary(s)
}

// writeLogs writes the logs of a finding's last failure: whole if it was recorded, otherwise their ends.
func (o *stormOutput) writeLogs(f *storm.Finding) {
	logs := map[string]string{}
	for _, n := range f.Played().Result().Nodes {
		logs[n.Name] = n.Log
	}
	if recording := f.Played().Recording; recording != nil {
		for _, n := range recording.Nodes {
			logs[n.Name] = cmp.Or(n.Log, logs[n.Name])
		}
	}
	f.Logs, o.err = nil, cmp.Or(o.err, os.RemoveAll(filepath.Join(o.flags.run.out, f.Name, "logs")))
	for _, node := range slices.Sorted(maps.Keys(logs)) {
		if file := path.Join(f.Name, "logs", node+".txt"); logs[node] != "" {
			f.Logs = append(f.Logs, file)
			o.write(filepath.Join(o.flags.run.out, file), []byte(show.File(logs[node])))
		}
	}
}

func (o *stormOutput) write(file string, content []byte) {
	o.err = cmp.Or(o.err, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, 0o644))
}

func (o *stormOutput) writeSummary(s *storm.Summary) {
	var page bytes.Buffer
	data, err := json.MarshalIndent(s, "", "  ")
	o.err = cmp.Or(o.err, err, s.WritePage(&page))
	o.write(filepath.Join(o.flags.run.out, "storm.json"), append(data, '\n'))
	o.write(filepath.Join(o.flags.run.out, "index.html"), page.Bytes())
}

// finish writes and prints the result, and returns the exit code.
func (o *stormOutput) finish(s *storm.Summary) error {
	o.writeSummary(s)
	s.WriteText(o.console, filepath.Join(o.flags.run.out, "index.html"))
	code, _ := s.Verdict()
	return exitWith(code, o.err)
}
