package docker

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/docker/keeper"
	"github.com/clusterspec/clusterspec/compose/target/process"
)

// Most engines take longer to start and stop a container than most scenarios take in total. So if the engine shares
// this machine's network and files, the nodes of many clusters are processes in one shared container. This program,
// mounted into the container, starts and stops them there: see package keeper. It has to be statically linked to run in
// any image, as `make bin` builds it, and Go without a C compiler. If it cannot run there, if nodes need disks of
// their own, or if the image has a configuration file that all would write to, each node gets a container.

// keeperPath is the path of this program in the shared container.
const keeperPath = "/clusterspec-keeper"

// keeperLimit is how long the keeper may take to answer on a busy machine.
const keeperLimit = 20 * time.Second

// sharedContainer is a container that runs the nodes of several clusters.
type sharedContainer struct {
	engine *engine
	anchor *anchor
	port   *target.Port // its reservation marks the container as in use
	dir    string
	folder string // in dir; it has the same path in the container
	keeper *keeper.Host

	clusters int // number of clusters in it
}

// sharedContainers are those of one target.
type sharedContainers struct {
	sharing sync.Mutex
	shared  *sharedContainer // for clusters without a folder or files of their own; nil: not running

	mutex  sync.Mutex
	opened bool // one has started before
	none   bool // the first one failed to start: do not try again
}

// errNotShared means that each node needs a container of its own.
var errNotShared = errors.New("the nodes of a cluster cannot share a container here")

// startShared starts a cluster in a shared container, or returns errNotShared.
func (t *Target) startShared(ctx context.Context, h *host, topology target.Topology) (target.Cluster, error) {
	if !h.sharesFiles || h.ownConfig || topology.OwnDisks || t.sharedContainers.failed() {
		return nil, errNotShared
	}
	joined, err := t.enter(plain(ctx), h, topology)
	if err != nil {
		return nil, err
	}
	lease := &lease{Host: joined.keeper, leave: func() error { return t.sharedContainers.leave(joined) }}
	if topology.Dir, err = os.MkdirTemp(joined.folder, ""); err != nil {
		return nil, errors.Join(err, lease.Close())
	}
	options := map[string]string{
		"bind":                   "127.0.0.1",
		"cluster-announce-ip":    "127.0.0.1",
		target.NodeTimeoutOption: target.DefaultNodeTimeoutMillis,
	}
	if h.knowsDebug {
		options[target.DebugOption] = "yes"
	}
	options = t.found.nodeOptions(h, options, topology.Options)
	return process.StartOn(ctx, lease, slices.Concat(t.found.entrypoint, t.found.command), options, topology)
}

// lease is one cluster's use of a shared container.
type lease struct {
	*keeper.Host
	leave func() error
}

// Close implements process.Host. The container stays while other clusters use it.
func (g *lease) Close() error { return g.leave() }

// enter returns the shared container for a cluster, and starts it if necessary. A cluster with a folder or files of its
// own gets a container to itself.
func (t *Target) enter(ctx context.Context, h *host, topology target.Topology) (joined *sharedContainer, err error) {
	if topology.Dir != "" || topology.Files != "" {
		joined, err = t.openShared(ctx, h, topology)
	} else {
		joined, err = t.sharedContainers.share(func() (*sharedContainer, error) {
			return t.openShared(ctx, h, topology)
		})
	}
	return joined, t.sharedContainers.disableOnFailure(ctx, err)
}

// share returns the container that all clusters may use, and calls open for the first.
func (s *sharedContainers) share(open func() (*sharedContainer, error)) (_ *sharedContainer, err error) {
	s.sharing.Lock()
	defer s.sharing.Unlock()
	if s.shared == nil {
		if s.shared, err = open(); err != nil {
			return nil, err
		}
	} else {
		s.shared.clusters++
	}
	return s.shared, nil
}

// disableOnFailure disables shared containers and returns errNotShared if the very first one failed to start.
func (s *sharedContainers) disableOnFailure(ctx context.Context, err error) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	switch {
	case err == nil:
		s.opened = true
	case !s.opened && ctx.Err() == nil:
		s.none = true
		return errNotShared
	default:
		return fmt.Errorf("starting a container for the nodes: %w", err)
	}
	return nil
}

func (s *sharedContainers) failed() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.none
}

// leave removes the container with its last cluster.
func (s *sharedContainers) leave(joined *sharedContainer) error {
	s.sharing.Lock()
	if joined.clusters--; joined.clusters > 0 {
		s.sharing.Unlock()
		return nil
	}
	if s.shared == joined {
		s.shared = nil
	}
	s.sharing.Unlock()
	return joined.close()
}

func (t *Target) openShared(ctx context.Context, h *host, topology target.Topology) (_ *sharedContainer, err error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	if err := t.anchor.join(ctx, t, h); err != nil {
		return nil, err
	}
	joined := &sharedContainer{engine: t.engine, anchor: &t.anchor, clusters: 1}
	defer func() {
		if err != nil {
			err = errors.Join(err, joined.close())
		}
	}()
	if joined.port, err = target.ReservePort(); err != nil {
		return nil, err
	}
	if joined.dir, err = target.ScratchDir(topology.Dir); err != nil {
		return nil, err
	}
	joined.folder = filepath.Join(joined.dir, "nodes")
	if err := makeShared(joined.folder); err != nil {
		return nil, err
	}
	mounts := []mount.Mount{
		{Type: mount.TypeBind, Source: program, Target: keeperPath, ReadOnly: true},
		{Type: mount.TypeBind, Source: joined.folder, Target: joined.folder},
	}
	if topology.Files != "" {
		mounts = append(mounts,
			mount.Mount{Type: mount.TypeBind, Source: topology.Files, Target: topology.Files, ReadOnly: true})
	}
	return joined, joined.start(ctx, t.found, mounts)
}

// makeShared creates a folder that any user of a container may write to, whatever the umask.
func makeShared(folder string) error {
	return errors.Join(os.MkdirAll(folder, everybodysFolder), os.Chmod(folder, everybodysFolder))
}

// start starts the container and waits for its keeper.
func (h *sharedContainer) start(ctx context.Context, i *image, mounts []mount.Mount) error {
	socket := filepath.Join(h.folder, "keeper")
	wanted := testcontainers.ContainerRequest{
		Entrypoint: []string{keeperPath}, Env: map[string]string{keeper.Variable: socket},
		Labels: map[string]string{ownerLabel: owner(h.port.Number)},
		HostConfigModifier: func(host *container.HostConfig) {
			host.LogConfig = container.LogConfig{Type: "json-file"}
			host.NetworkMode = h.anchor.network()
			host.Mounts = mounts
		},
	}
	var made testcontainers.Container
	err := h.engine.request(context.WithoutCancel(ctx), func(ctx context.Context) (err error) {
		if made, err = h.engine.create(ctx, i, wanted); err != nil {
			return err
		}
		return made.Start(ctx)
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, keeperLimit)
	defer cancel()
	ended := h.engine.client.ContainerWait(ctx, made.GetContainerID(),
		client.ContainerWaitOptions{Condition: container.WaitConditionNotRunning})
	for {
		if h.keeper, err = keeper.Dial(socket); err == nil {
			return nil
		}
		select {
		case result := <-ended.Result:
			return fmt.Errorf("the container has ended: exit code %d", result.StatusCode)
		case <-ended.Error:
			return err
		case <-time.After(keeperPause):
		}
	}
}

// keeperPause is the time between two attempts to reach the keeper.
const keeperPause = 5 * time.Millisecond

// close removes the container and its files.
func (h *sharedContainer) close() (err error) {
	if h.keeper != nil {
		err = h.keeper.Close()
	}
	if h.port != nil {
		err = errors.Join(err, h.engine.removeOwned(owner(h.port.Number)), h.port.Release())
	}
	return errors.Join(err, removeDir(h.dir), h.anchor.leave())
}
