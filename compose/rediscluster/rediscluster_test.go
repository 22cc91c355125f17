package rediscluster_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/testcontainers/testcontainers-go"
	tcexec "github.com/testcontainers/testcontainers-go/exec"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/rediscluster"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/internal/faultapi"
	"github.com/clusterspec/clusterspec/internal/needs"
)

var (
	image      = fmt.Sprint("clusterspec/reference-test:", os.Getpid())
	isBuilt    bool
	buildImage = sync.OnceValues(func() ([]byte, error) {
		isBuilt = true
		return exec.Command("../../.ci/image", image).CombinedOutput()
	})
)

func TestMain(m *testing.M) {
	os.Setenv("TESTCONTAINERS_RYUK_DISABLED", "true") // its image would have to be pulled
	m.Run()
	if isBuilt {
		exec.Command("docker", "rmi", image).Run()
	}
}

func needImage(t *testing.T) {
	needs.Time(t)
	needs.Engine.Tried(t, exec.Command("docker", "info").Run())
	if out, err := buildImage(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func run(t *testing.T, opts ...testcontainers.ContainerCustomizer) *rediscluster.Container {
	needImage(t)
	began := time.Now()
	cluster, err := rediscluster.Run(t.Context(), image, opts...)
	testcontainers.CleanupContainer(t, cluster)
	if err != nil {
		t.Fatal(err)
	}
	t.Log("ready after", time.Since(began))
	return cluster
}

// startRedis runs `cluster start --target redis-server --faults`.
func startRedis(t *testing.T) *faultclient.Client {
	needs.Time(t)
	needs.Program(t, "redis-server")
	ctx, stop := context.WithCancel(t.Context())
	printed, out := io.Pipe()
	cmd := faultapi.Cluster(nil, func(spec string) (target.Target, error) { return process.New(spec, spec) })
	cmd.SetOut(out)
	cmd.SetArgs(strings.Fields("start --target redis-server --faults=127.0.0.1:0 --option cluster-node-timeout=1000"))
	go func() { out.CloseWithError(cmd.ExecuteContext(ctx)) }()
	t.Cleanup(func() { stop(); io.Copy(io.Discard, printed) })
	lines := bufio.NewScanner(printed)
	for lines.Scan() {
		if found := regexp.MustCompile(`^Faults at (\S+);`).FindStringSubmatch(lines.Text()); found != nil {
			return &faultclient.Client{URL: found[1]}
		}
	}
	t.Fatal(lines.Err())
	return nil
}

func pytest(t *testing.T, env ...string) {
	needs.Package("python3-pytest").Tried(t, exec.Command("/usr/bin/python3", "-c", "import pytest, redis").Run())
	const file = "../../docs/examples/pytest/test_faults.py"
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	tests := regexp.MustCompile(`(?m)^def (test_\w+)`).FindAllStringSubmatch(string(source), -1)
	args := []string{"-B", "-m", "pytest", "-v", "-p", "no:cacheprovider"}
	for _, i := range rand.Perm(len(tests)) {
		args = append(args, file+"::"+tests[i][1])
	}
	cmd := exec.CommandContext(t.Context(), "/usr/bin/python3", args...)
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "6 passed") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestSixTestsShareAContainer(t *testing.T) {
	t.Parallel()
	runInRandomOrder(t, run(t).Client)
	pytest(t, "CLUSTERSPEC_IMAGE="+image, "CLUSTERSPEC_FAULTS=")
}

func TestSixTestsShareRedis(t *testing.T) {
	t.Parallel()
	faults := startRedis(t)
	runInRandomOrder(t, faults)
	pytest(t, "CLUSTERSPEC_FAULTS="+strings.TrimPrefix(faults.URL, "http://"))
}

// expectOwnKeys writes to every shard through one seed, and expects that nobody else has.
func expectOwnKeys(t *testing.T, cluster *rediscluster.Container) {
	addrs, err := cluster.Addrs(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: addrs[:1], ReadTimeout: time.Minute})
	defer client.Close()
	for _, key := range []string{"auk", "bear", "cod"} {
		if count, err := client.Incr(t.Context(), key).Result(); count != 1 {
			t.Errorf("%s is %d, %v", key, count, err)
		}
	}
}

func TestTenClustersSideBySide(t *testing.T) {
	var all []*rediscluster.Container
	for range 10 {
		all = append(all, run(t, rediscluster.WithReplicas(0), rediscluster.WithNodeTimeout(time.Minute)))
	}
	for _, cluster := range all {
		expectOwnKeys(t, cluster)
	}
}

func TestEachClientGetsAddressesThatItReaches(t *testing.T) {
	t.Parallel()
	patient := rediscluster.WithNodeTimeout(time.Minute)
	cluster, neighbour := run(t, patient), run(t, patient, rediscluster.WithPrimaries(1), rediscluster.WithReplicas(0))
	ip, _ := cluster.ContainerIP(t.Context())
	_, printed, err := neighbour.Exec(t.Context(),
		[]string{"/clusterspec", "cluster", "nodes", "--faults", fmt.Sprint(ip, ":", rediscluster.FaultsPort)},
		tcexec.WithEnv([]string{"CLUSTERSPEC_TOKEN=" + cluster.Token}), tcexec.Multiplexed())
	if err != nil {
		t.Fatal(err)
	}
	nodes, _ := io.ReadAll(printed)
	if !strings.Contains(string(nodes), fmt.Sprint(ip, ":", rediscluster.FirstPort+5)) {
		t.Errorf("a container in the same network gets\n%s", nodes)
	}
	if err := cluster.Stop(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if err := cluster.Start(t.Context()); err != nil { // with other ports
		t.Fatal(err)
	}
	expectOwnKeys(t, cluster)
}
