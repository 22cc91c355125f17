package process

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
)

// worldWritable lets a server in a container write a file as any user.
const worldWritable = 0o666

// fileHost is a Host whose programs may run as another user. It reaches the files that are closed to us.
type fileHost interface {
	ReadFile(path string) ([]byte, error)
	WriteFile(path string, content []byte) error
}

// NodesConf implements target.ConfReader.
func (n *Node) NodesConf() (string, error) {
	text, err := n.ReadFile(n.options["cluster-config-file"])
	return string(text), err
}

// WriteNodesConf implements target.ConfWriter.
func (n *Node) WriteNodesConf(text string) error {
	return n.WriteFile(n.options["cluster-config-file"], []byte(text))
}

// ReadFile implements target.FileEditor.
func (n *Node) ReadFile(name string) ([]byte, error) {
	file := filepath.Join(n.dir, name)
	content, err := os.ReadFile(file)
	if host, can := n.cluster.host.(fileHost); can && errors.Is(err, fs.ErrPermission) {
		return host.ReadFile(file)
	}
	return content, err
}

// WriteFile implements target.FileEditor.
func (n *Node) WriteFile(name string, content []byte) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.isRunning() && name != target.UsersFile {
		return fmt.Errorf("node %s is running and would overwrite its %s", n.name, name)
	}
	return n.replaceFile(name, content)
}

func (n *Node) replaceFile(name string, content []byte) error {
	file := filepath.Join(n.dir, name)
	if err := n.cluster.host.Remove(file); err != nil {
		return err
	}
	if host, can := n.cluster.host.(fileHost); can {
		return host.WriteFile(file, content)
	}
	return errors.Join(os.WriteFile(file, content, worldWritable), os.Chmod(file, worldWritable))
}

// prepareConfigFile makes the node's configuration files fit for the next start.
func (n *Node) prepareConfigFile() error {
	if err := n.prepareWaiver(); err != nil {
		return err
	}
	return n.editRewritten(func(text string) string {
		if !n.command.inImage {
			return text
		}
		return withoutModules(text, n.options[loadModule])
	})
}

// editRewritten creates the file for CONFIG REWRITE or changes what that has written, if the program takes that file.
func (n *Node) editRewritten(edit func(string) string) error {
	if !n.command.rewrites() {
		return nil
	}
	written, err := n.ReadFile(target.ConfigFile)
	if errors.Is(err, fs.ErrNotExist) {
		return n.replaceFile(target.ConfigFile, nil)
	}
	if err != nil {
		return err
	}
	if edited := edit(string(written)); edited != string(written) {
		return n.replaceFile(target.ConfigFile, []byte(edited))
	}
	return nil
}

// editConf changes the file of {conf}, if the command has that.
func (n *Node) editConf(edit func(string) string) error {
	if !n.command.uses["{conf}"] {
		return nil
	}
	text, err := os.ReadFile(n.confFile())
	if err != nil {
		return err
	}
	return os.WriteFile(n.confFile(), []byte(edit(string(text))), 0o644)
}

const loadModule = "loadmodule"

// withoutModules removes the lines that load modules from a configuration, except for the scenario's own module. An
// image's entry point names its modules at every start, and Redis aborts if it has to load one twice.
func withoutModules(config, own string) string {
	var kept strings.Builder
	for line := range strings.Lines(config) {
		if module, loads := strings.CutPrefix(line, loadModule+" "); !loads || strings.TrimSpace(module) == own {
			kept.WriteString(line)
		}
	}
	return kept.String()
}
