package docker

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/log"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/docker/quickly"
)

// Time limits for an engine. A healthy one needs a fraction.
const (
	connectLimit = 10 * time.Second
	requestLimit = 2 * time.Minute // for any operation on a container or its files
)

// engine is a connection to the Docker engine.
type engine struct {
	provider  *testcontainers.DockerProvider
	client    client.APIClient
	isStuck   atomic.Bool // a request exceeded requestLimit
	hasPaused atomic.Bool // it has paused a container
}

func init() { quickly.Done() }

// connect finds the engine as the docker command does, or else as testcontainers does (DOCKER_HOST, its properties, the
// usual sockets).
func connect(ctx context.Context) (*engine, error) {
	ctx, cancel := context.WithTimeout(ctx, connectLimit)
	defer cancel()
	if err := prepareOnce(ctx); err != nil {
		return nil, noEngine(err)
	}
	type connection struct {
		provider *testcontainers.DockerProvider
		err      error
	}
	done := make(chan connection, 1)
	go func() { // the call takes no context
		provider, err := testcontainers.NewDockerProvider(testcontainers.WithLogger(quiet{}),
			testcontainers.WithDefaultBridgeNetwork(testcontainers.Bridge))
		done <- connection{provider, err}
	}()
	var c connection
	select {
	case c = <-done:
	case <-ctx.Done():
		c.err = context.Cause(ctx)
	}
	if c.err != nil {
		return nil, noEngine(c.err)
	}
	e := &engine{provider: c.provider, client: c.provider.Client()}
	e.provider.SetClient(unmirrored{e.client})
	if err := e.check(ctx); err != nil {
		return nil, errors.Join(err, e.close())
	}
	return e, nil
}

func noEngine(err error) error {
	cause, _, _ := strings.Cut(err.Error(), "\n") // the other lines are about further places where it has looked
	return &target.Unavailable{Reason: fmt.Sprintf(
		"no Docker engine answers (%s); start Docker or Podman, and let this user use its socket", cause)}
}

// check pings the engine and makes sure that it publishes ports on this machine.
func (e *engine) check(ctx context.Context) error {
	// If DOCKER_HOST does not answer, testcontainers tries other engines, which is not what the user asked for.
	if wanted := os.Getenv("DOCKER_HOST"); wanted != "" && wanted != e.client.DaemonHost() {
		return noEngine(fmt.Errorf("cannot connect to %s, set by DOCKER_HOST or the docker context", wanted))
	}
	if _, err := e.client.Ping(ctx, client.PingOptions{}); err != nil {
		return noEngine(err)
	}
	address, err := url.Parse(e.client.DaemonHost())
	if err != nil {
		return noEngine(err)
	}
	host := address.Hostname()
	if ip, err := netip.ParseAddr(host); host != "" && host != "localhost" && (err != nil || !ip.IsLoopback()) {
		return &target.Unavailable{Reason: fmt.Sprintf(
			"the Docker engine runs on %s and publishes ports there: nodes that announce 127.0.0.1 cannot be reached "+
				"from here; run clusterspec on that machine", host)}
	}
	return nil
}

func (e *engine) close() error { return e.client.Close() }

var errStuck = fmt.Errorf(
	"the Docker engine did not respond within %v: restart it (systemctl restart docker) and run again", requestLimit)

// request runs a container operation. An engine can deadlock while it still answers pings; after the first request that
// hangs, all further ones fail at once.
func (e *engine) request(ctx context.Context, do func(context.Context) error) error {
	if e.isStuck.Load() {
		return errStuck
	}
	limited, cancel := context.WithTimeoutCause(ctx, requestLimit, errStuck)
	defer cancel()
	err := do(limited)
	if err != nil && errors.Is(context.Cause(limited), errStuck) {
		e.isStuck.Store(true)
		return errStuck
	}
	return err
}

// image is an image that is on the engine.
type image struct {
	id         string
	digest     string   // of the repository, or the image id if it was never pushed
	workdir    string   // where the server keeps its files
	entrypoint []string // the engine puts it before the command
	command    []string // what precedes the options
	labels     map[string]string
	variables  map[string]string // what the user adds to its environment
	options    map[string]string // what the user adds to the options of its server

	needsWaiver atomic.Bool // the server has refused to start with an unprotected bus
}

// inspect returns nil without an error if the image is not there.
func (e *engine) inspect(ctx context.Context, name string) (*image, error) {
	found, err := e.client.ImageInspect(ctx, name)
	if errdefs.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("looking for image %s: %w", name, err)
	}
	i := &image{id: found.ID, digest: found.ID, workdir: "/"}
	if len(found.RepoDigests) > 0 {
		i.digest = found.RepoDigests[0]
	}
	if found.Config == nil {
		return i, nil
	}
	i.labels, i.entrypoint = found.Config.Labels, found.Config.Entrypoint
	if found.Config.WorkingDir != "" {
		i.workdir = found.Config.WorkingDir
	}
	// CMD is either a program with arguments, or only the arguments of ENTRYPOINT. The options replace the arguments.
	if cmd := found.Config.Cmd; len(cmd) > 0 && !strings.HasPrefix(cmd[0], "-") {
		i.command = cmd[:1]
	}
	return i, nil
}

// create creates a container of an image.
func (e *engine) create(
	ctx context.Context, i *image, wanted testcontainers.ContainerRequest,
) (testcontainers.Container, error) {
	wanted.Image, wanted.Env = i.id, target.Merge(i.variables, wanted.Env)
	wanted.ConfigModifier = func(c *container.Config) { c.Image = i.id } // without the prefix of a mirror
	return e.provider.CreateContainer(ctx, wanted)
}

// unmirrored is the client for testcontainers, which puts the prefix of a mirror even before the id of an image, and
// would pull that name if it did not find it.
type unmirrored struct{ client.APIClient }

func (u unmirrored) ImageInspect(
	ctx context.Context, name string, options ...client.ImageInspectOption,
) (client.ImageInspectResult, error) {
	if id := path.Base(name); strings.HasPrefix(id, "sha256:") {
		name = id
	}
	return u.APIClient.ImageInspect(ctx, name, options...)
}

// reaperImage is the image with which testcontainers removes the containers of a crashed run.
const reaperImage = "testcontainers/ryuk:0.14.0"

var (
	prepare    sync.Once
	contextErr error // result of the first call
)

// prepareOnce configures testcontainers before it reads its settings, once per process: which engine to use, no output,
// and no reaper if its image is not there. Otherwise it would try to pull the image; Close and removeLeftovers clean up
// without it.
func prepareOnce(ctx context.Context) error {
	const variable = "TESTCONTAINERS_RYUK_DISABLED"
	prepare.Do(func() {
		log.SetDefault(quiet{})
		if contextErr = useContext(); contextErr != nil {
			return
		}
		if _, decided := os.LookupEnv(variable); decided {
			return
		}
		c, err := client.New(client.FromEnv)
		if err == nil {
			defer c.Close()
			_, err = c.ImageInspect(ctx, reaperImage)
		}
		if err != nil {
			os.Setenv(variable, "true")
		}
	})
	return contextErr
}

// quiet silences testcontainers' log. Errors are returned anyway.
type quiet struct{}

var _ log.Logger = quiet{}

func (quiet) Printf(string, ...any) {}
