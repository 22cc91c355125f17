package docker

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"

	"github.com/clusterspec/clusterspec/compose/target"
)

// Each node's files are in a folder of its own in the container. The engine can write files there, whatever the image
// contains, and can remove the folder while the server runs.
//
// But each such request makes the engine mount the container's file system, which takes half as long as starting it. If
// the engine sees the files of this machine, the folder is a bind mount instead, in memory if there is room. We create
// it and read nodes.conf there directly. Everything else goes through the engine, because the files may belong to
// another user.
//
// With OwnDisks the nodes' files are on anonymous tmpfs volumes. They belong to the holder, so they outlive the nodes'
// containers and are removed with the holder's. Every node sees all volumes and uses one.

// sharedFolder is the mount point in a container of the folder that contains the node's.
const sharedFolder = "/clusterspec"

// folder is the path of a node's files in its container.
func (c *Cluster) folder(port *target.Port) string {
	switch {
	case c.ownDisks:
		return path.Join(diskOf(port), "node")
	case c.sharesFiles():
		return path.Join(sharedFolder, "node")
	}
	return path.Join(c.image.workdir, "node")
}

// sharesFiles reports whether the nodes' folders are bind mounts.
func (c *Cluster) sharesFiles() bool { return c.seesFiles() && !c.ownDisks }

// seesFiles reports whether the engine sees the files of this machine.
func (c *Cluster) seesFiles() bool { return c.host != nil && c.host.sharesFiles }

// copyFiles copies the files that the nodes read into a container that cannot see them.
func (n *Node) copyFiles(ctx context.Context) error {
	c := n.cluster
	if c.files == "" || n == c.holder || c.seesFiles() {
		return nil
	}
	return filepath.WalkDir(c.files, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return n.put(ctx, &tar.Header{Typeflag: tar.TypeDir, Name: filepath.ToSlash(path), Mode: everybodysFolder},
				nil)
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return n.put(ctx, &tar.Header{Name: filepath.ToSlash(path), Mode: everybodysFile, Size: int64(len(content))},
			content)
	})
}

// shared is the folder of this machine that a node sees as sharedFolder.
func (c *Cluster) shared(port *target.Port) string {
	return filepath.Join(c.dir, strconv.Itoa(port.Number))
}

// ownFolder is the node's folder on this machine, if it is a bind mount.
func (n *Node) ownFolder() string { return filepath.Join(n.cluster.shared(n.port), "node") }

// shareFolder creates the node's folder if it is a bind mount.
func (n *Node) shareFolder() error {
	if !n.cluster.sharesFiles() {
		return nil
	}
	n.hasFolder = true
	return errors.Join(makeShared(n.cluster.shared(n.port)), makeShared(n.ownFolder()))
}

// emptyFolders removes the nodes' files from bind mounts. If the server ran as another user, only the engine may be
// able to.
func (c *Cluster) emptyFolders() error {
	if !c.sharesFiles() {
		return nil
	}
	return target.AtOnce(c.nodes, func(n *Node) error {
		if n.container == nil || os.RemoveAll(n.ownFolder()) == nil {
			return nil
		}
		return n.Wipe(context.Background())
	})
}

func diskOf(port *target.Port) string { return path.Join("/disks", strconv.Itoa(port.Number)) }

// disks lists the cluster's volumes for the engine.
func (c *Cluster) disks() (mounts []mount.Mount) {
	if !c.ownDisks {
		return nil
	}
	memory := &mount.Driver{Name: "local", Options: map[string]string{
		"type": "tmpfs", "device": "tmpfs", "o": "size=" + strconv.Itoa(target.DiskBytes),
	}}
	for _, port := range c.ports[1:] {
		mounts = append(mounts,
			mount.Mount{Type: mount.TypeVolume, Target: diskOf(port),
				VolumeOptions: &mount.VolumeOptions{DriverConfig: memory}})
	}
	return mounts
}

// The server may run as any user of the image.
const (
	everybodysFolder = 0o777
	everybodysFile   = 0o666
)

// makeFolder creates the node's folder if it does not exist.
func (n *Node) makeFolder(ctx context.Context) error {
	if n.hasFolder {
		return nil
	}
	err := n.put(ctx, &tar.Header{Typeflag: tar.TypeDir, Name: n.dir(), Mode: everybodysFolder}, nil)
	n.hasFolder = err == nil
	n.isWiped.Store(err != nil)
	return err
}

// Wipe implements target.Wiper. It replaces the folder by a file until the node is started again.
func (n *Node) Wipe(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.hasFolder = false
	n.isWiped.Store(true)
	return n.put(ctx, &tar.Header{Name: n.dir(), Mode: everybodysFile}, nil)
}

var errUnlimitedDisk = &target.Unavailable{Reason: "a node's disk does not get full: the container engine ignores " +
	"the size of anonymous volumes, as Podman does; use Docker"}

// FillDisk implements target.DiskFiller.
func (n *Node) FillDisk(ctx context.Context) error {
	if !n.cluster.ownDisks {
		return target.ErrNoOwnDisk
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	err := n.putFile(ctx, target.FillerFile, target.Filler())
	switch {
	case err == nil:
		return errUnlimitedDisk
	case strings.Contains(err.Error(), "no space left on device"):
		return nil // what fitted stays
	}
	return err
}

// FreeDisk implements target.DiskFiller.
func (n *Node) FreeDisk(ctx context.Context) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.putFile(ctx, target.FillerFile, nil)
}

// NodesConf implements target.ConfReader.
func (n *Node) NodesConf() (string, error) {
	text, err := n.ReadFile(n.nodesConf())
	return string(text), err
}

// WriteNodesConf implements target.ConfWriter.
func (n *Node) WriteNodesConf(text string) error { return n.WriteFile(n.nodesConf(), []byte(text)) }

// ReadFile implements target.FileEditor.
func (n *Node) ReadFile(name string) ([]byte, error) {
	if n.isWiped.Load() {
		return nil, fmt.Errorf("%s of node %s: %w", name, n.name, fs.ErrNotExist)
	}
	if n.cluster.sharesFiles() {
		content, err := os.ReadFile(filepath.Join(n.ownFolder(), name))
		if !errors.Is(err, fs.ErrPermission) {
			return content, err
		}
	}
	text, err := n.read(func(ctx context.Context) (io.ReadCloser, error) {
		return n.container.CopyFileFromContainer(ctx, path.Join(n.dir(), name))
	})
	if errdefs.IsNotFound(err) {
		err = fs.ErrNotExist
	}
	if err != nil {
		return nil, fmt.Errorf("%s of node %s: %w", name, n.name, err)
	}
	return []byte(text), nil
}

// WriteFile implements target.FileEditor.
func (n *Node) WriteFile(name string, content []byte) error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if !n.isDown() && name != target.UsersFile {
		return fmt.Errorf("node %s is running and would overwrite its %s", n.name, name)
	}
	return n.putFile(context.Background(), name, content)
}

// WhyNoConfigFile says why scenarios cannot rewrite or edit the node's redis.conf, even if the image has one.
func (n *Node) WhyNoConfigFile() string {
	return "a node with a container of its own gets its settings as arguments, not in a configuration file"
}

func (n *Node) dir() string       { return n.options[target.DirOption] }
func (n *Node) nodesConf() string { return n.options["cluster-config-file"] }

// putFile writes a file into the node's folder.
func (n *Node) putFile(ctx context.Context, name string, content []byte) error {
	return n.put(ctx, &tar.Header{Name: path.Join(n.dir(), name), Mode: everybodysFile, Size: int64(len(content))},
		content)
}

// put copies a file or folder into the container, replacing what has that name.
func (n *Node) put(ctx context.Context, header *tar.Header, content []byte) error {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	err := w.WriteHeader(header)
	if err == nil {
		_, err = w.Write(content)
	}
	if err == nil {
		err = w.Close()
	}
	if err == nil {
		err = n.request(ctx, func(ctx context.Context) error {
			_, err := n.client().CopyToContainer(ctx, n.id(), client.CopyToContainerOptions{
				DestinationPath: "/", Content: &archive, AllowOverwriteDirWithFile: true,
			})
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("writing %s in the container of node %s: %w", header.Name, n.name, err)
	}
	return nil
}
