package docker

import (
	"context"
	"errors"
	"maps"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/targettest"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// needEngine skips the test unless an engine answers, and returns its address.
func needEngine(t *testing.T) string {
	t.Helper()
	e, err := connect(t.Context())
	needs.Engine.Tried(t, err)
	defer e.close()
	return e.client.DaemonHost()
}

func packed(t *testing.T) *Target {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("only a redis-server for Linux can be packed into an image")
	}
	needEngine(t)
	needs.Program(t, "redis-server")
	images, err := New("docker:packed", packedName, target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	if err := images.Probe(t.Context()); err != nil {
		t.Fatal(err)
	}
	return images
}

// The contract has to hold in all modes: nodes in a shared container, one container per node in the host's network, and
// published ports as for an engine on another machine.
func TestContract(t *testing.T) {
	t.Run("shared", func(t *testing.T) {
		t.Parallel()
		images := packed(t)
		keepAnchor(t, images)
		targettest.Run(t, targettest.Kind{Target: images, Leftovers: leftShared})
		if images.sharedContainers.failed() {
			t.Error("this test does not run in the image, though it is linked with the libraries that are there")
		}
	})
	for name, publish := range map[string]bool{"host": false, "published": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			images := packed(t)
			images.publish, images.sharedContainers.none = publish, true
			keepAnchor(t, images)
			targettest.Run(t, targettest.Kind{Target: images, Leftovers: leftContainers})
		})
	}
}

// keepAnchor keeps the anchor until the test ends, as the other clusters of a run do. That saves a container for each.
func keepAnchor(t *testing.T, images *Target) {
	t.Helper()
	h, err := images.tryHost(t.Context())
	if err == nil && h.unreachable != nil {
		return
	}
	if err == nil {
		err = images.anchor.join(t.Context(), images, h)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := images.anchor.leave(); err != nil || images.anchor.clusters != 0 {
			t.Errorf("the anchor still has %d clusters, %v", images.anchor.clusters, err)
		}
	})
}

// leftShared lists the shared containers that this process has started and not removed.
func leftShared(t *testing.T, _ target.Cluster) (ids []string) {
	t.Helper()
	mine := client.ContainerListOptions{All: true, Filters: make(client.Filters).
		Add("label", "org.testcontainers.sessionId="+testcontainers.SessionID())}
	found, err := packed(t).engine.client.ContainerList(t.Context(), mine)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range found.Items {
		if c.Command == keeperPath {
			ids = append(ids, c.ID)
		}
	}
	return ids
}

// apart starts a cluster with one container per node.
func (t *Target) apart(ctx context.Context, topology target.Topology) (*Cluster, error) {
	h, err := t.tryHost(ctx)
	if err != nil {
		return nil, err
	}
	if t.publish {
		h = nil
	}
	return t.startContainers(ctx, h, topology)
}

// leftContainers lists the containers of a cluster that still exist in any state.
func leftContainers(t *testing.T, c target.Cluster) []string {
	t.Helper()
	of := c.(*Cluster)
	first := of.nodes[0]
	if of.holder != nil {
		first = of.holder
	}
	ids, err := of.engine.owned(t.Context(), owner(first.port.Number))
	if err != nil {
		t.Fatal(err)
	}
	return ids
}

// Ports are published only if the host's network is not that of this machine.
func TestPublishedPorts(t *testing.T) {
	images := packed(t)
	for _, publish := range []bool{false, true} {
		images.publish = publish
		c, err := images.apart(t.Context(), target.Topology{Nodes: 1})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		published := 0
		for _, id := range leftContainers(t, c) {
			found, err := c.engine.client.ContainerInspect(t.Context(), id, client.ContainerInspectOptions{})
			if err != nil {
				t.Fatal(err)
			}
			published += len(found.Container.HostConfig.PortBindings)
		}
		if want := 2 * len(c.ports); publish && published != want || !publish && published != 0 {
			t.Errorf("publish %v: %d published ports", publish, published)
		}
	}
}

// A killed run leaves containers without a reservation. The next run must remove these and no others.
func TestLeftoversOfCrashedRun(t *testing.T) {
	ctx := t.Context()
	images := packed(t)
	alive, err := images.apart(ctx, target.Topology{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer alive.Close()
	crashed, err := images.apart(ctx, target.Topology{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	crashedOwner := crashed.owner()
	if err := crashed.releasePorts(); err != nil { // as the end of the process does
		t.Fatal(err)
	}
	defer crashed.Close()
	next := packed(t)
	if left, err := next.engine.owned(ctx, crashedOwner); err != nil || len(left) > 0 {
		t.Errorf("containers of the crashed run: %v, %v", left, err)
	}
	if _, err := target.Ask(ctx, alive.nodes[0].Addr(), "PING"); err != nil {
		t.Errorf("a cluster in use was removed as well: %v", err)
	}
}

func TestStartGivenUpHalfwayLeavesNothing(t *testing.T) {
	images := packed(t)
	if _, err := images.tryHost(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, images.publish = range []bool{false, true} {
		for _, limit := range []time.Duration{50, 150, 300, 450, 600} {
			ctx, cancel := context.WithTimeout(t.Context(), limit*time.Millisecond)
			c, err := images.Start(ctx, target.Topology{Nodes: 3})
			cancel()
			if err == nil {
				c.Close()
				continue
			}
			if left := images.engine.stay(t); len(left) > 0 {
				t.Errorf("given up after %d ms: containers %v", limit, left)
			}
		}
	}
}

// stay lists orphans that do not go away by themselves: concurrent tests have some for a moment while they remove them.
func (e *engine) stay(t *testing.T) (ids []string) {
	t.Helper()
	const answerLimit, pollInterval = requestLimit, 100 * time.Millisecond
	for begun := time.Now(); time.Since(begun) < answerLimit; time.Sleep(pollInterval) {
		var err error
		if ids, err = e.orphans(t.Context()); err != nil {
			t.Fatal(err)
		}
		if len(ids) == 0 {
			break
		}
	}
	return ids
}

func TestImageThatCannotBePulled(t *testing.T) {
	needEngine(t)
	const limit = 5 * time.Second
	const name = "127.0.0.1:1/no/such-image:1"
	images, err := New("docker:"+name, name, target.Env{PullTimeout: limit})
	if err != nil {
		t.Fatal(err)
	}
	_, err = images.Start(t.Context(), target.Topology{Nodes: 1})
	unavailable := (*target.Unavailable)(nil)
	if !errors.As(err, &unavailable) || !strings.Contains(unavailable.Reason, name) ||
		!strings.Contains(unavailable.Reason, "could not be pulled") {
		t.Errorf("got %v", err)
	}
}

// The error for an image that runs no server must include its output.
func TestImageThatEndsAtOnce(t *testing.T) {
	ctx := t.Context()
	images := packed(t)
	c, err := images.Start(ctx, target.Topology{Nodes: 1, Options: map[string]string{"no-such-option": "1"}})
	if err == nil {
		c.Close()
		t.Fatal("started with an option that does not exist")
	}
	for _, part := range []string{"node A", "has ended: exit", "no-such-option"} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("error is %q, without %q", err, part)
		}
	}
}

func TestNewRefuses(t *testing.T) {
	for _, image := range []string{"", "redis 7", "A=1 redis", "redis =1", "redis --env=A", `redis A="1`} {
		if _, err := New("docker:"+image, image, target.Env{}); err == nil {
			t.Errorf("image %q was accepted", image)
		}
	}
}

func TestVariablesFollowTheImage(t *testing.T) {
	const text = `bitnami/redis:7.4 A=yes FLAGS="--x y=z" EMPTY=`
	images, err := New("docker:"+text, text, target.Env{})
	want := map[string]string{"A": "yes", "FLAGS": "--x y=z", "EMPTY": ""}
	if err != nil || images.image != "bitnami/redis:7.4" || !maps.Equal(images.variables, want) {
		t.Errorf("got %+v, %v", images, err)
	}
}

func TestReaperImageIsTheOneOfTestcontainers(t *testing.T) {
	//lint:ignore SA1019 there is no other way to ask
	if reaperImage != testcontainers.ReaperDefaultImage {
		t.Errorf("testcontainers runs %s", testcontainers.ReaperDefaultImage) //lint:ignore SA1019 see above
	}
}

func TestLoadedLibraries(t *testing.T) {
	const printed = "\tlinux-vdso.so.1 (0x00007f54ce1d9000)\n" +
		"\tlibm.so.6 => /lib/x86_64-linux-gnu/libm.so.6 (0x00007f54ce0d8000)\n" +
		"\tlibgone.so.1 => not found\n" +
		"\t/lib64/ld-linux-x86-64.so.2 (0x00007f54ce1db000)\n"
	var files []string
	for _, match := range loaded.FindAllStringSubmatch(printed, -1) {
		files = append(files, match[1])
	}
	if got := strings.Join(files, " "); got != "/lib/x86_64-linux-gnu/libm.so.6 /lib64/ld-linux-x86-64.so.2" {
		t.Errorf("got %q", got)
	}
}

// TestNoProcessIsReadAtStart: this would delay every command of clusterspec.
func TestNoProcessIsReadAtStart(t *testing.T) {
	// a session id that was derived from the parent process has no hyphens
	if id := testcontainers.SessionID(); !strings.Contains(id, "-") {
		t.Errorf("the session is %s: testcontainers was initialized before package quickly", id)
	}
	if where, is := os.LookupEnv("HOST_PROC"); is && where == os.DevNull {
		t.Error("HOST_PROC was not put back")
	}
}
