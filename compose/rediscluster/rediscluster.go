// Package rediscluster is a Testcontainers module: a Redis Cluster in one container with random ports, and with faults
// on demand.
//
//	cluster, err := rediscluster.Run(ctx, "ghcr.io/clusterspec/reference")
//	testcontainers.CleanupContainer(t, cluster)
//	addrs, err := cluster.Addrs(ctx)
//	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: addrs})
//	cluster.Kill(ctx, "key:visits")
//	cluster.Reset(ctx)
//
// Other containers of its network reach it at FirstPort.
package rediscluster

import (
	"context"
	"crypto/rand"
	"fmt"
	"strconv"
	"time"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"

	"github.com/clusterspec/clusterspec/compose/faultclient"
)

// The ports in the container. Each node has two from FirstPort on, since Readdress alternates between them.
const (
	FirstPort  = 7000
	FaultsPort = 6999
)

// Container is a running cluster. The methods of its Client cause faults, and reset it.
type Container struct {
	testcontainers.Container
	*faultclient.Client
}

// Run starts a cluster of three primaries with one replica each and a node timeout of one second, unless options say
// otherwise. The image must be clusterspec's reference.
func Run(ctx context.Context, img string, opts ...testcontainers.ContainerCustomizer) (*Container, error) {
	s := settings{primaries: 3, replicas: 1, options: []string{nodeTimeoutOption(time.Second)}}
	for _, opt := range opts {
		if own, isOwn := opt.(Option); isOwn {
			if err := own(&s); err != nil {
				return nil, fmt.Errorf("run rediscluster: %w", err)
			}
		}
	}
	c := &Container{Client: &faultclient.Client{Token: rand.Text()}}
	exposed := []string{tcp(FaultsPort)}
	for _, port := range s.ports() {
		exposed = append(exposed, tcp(port))
	}
	publish := func(ctx context.Context, started testcontainers.Container) error { return c.publish(ctx, started, s) }
	started, err := testcontainers.Run(ctx, img, append([]testcontainers.ContainerCustomizer{
		testcontainers.WithCmd(s.arguments()...),
		testcontainers.WithEnv(map[string]string{"CLUSTERSPEC_PORT": strconv.Itoa(FirstPort),
			"CLUSTERSPEC_TOKEN": c.Token, "CLUSTERSPEC_FAULTS": "127.0.0.1:" + strconv.Itoa(FaultsPort)}),
		testcontainers.WithExposedPorts(exposed...),
		testcontainers.WithWaitStrategy(wait.ForLog("Faults at ").WithPollInterval(pollInterval)),
		testcontainers.WithAdditionalLifecycleHooks(testcontainers.ContainerLifecycleHooks{
			PostReadies: []testcontainers.ContainerHook{publish}}),
	}, opts...)...)
	if started == nil {
		return nil, fmt.Errorf("run rediscluster: %w", err)
	}
	c.Container = started
	if err != nil {
		return c, fmt.Errorf("run rediscluster: %w", err)
	}
	return c, nil
}

func tcp(port int) string { return strconv.Itoa(port) + "/tcp" }
