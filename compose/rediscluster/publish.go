package rediscluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strconv"
	"time"

	"github.com/testcontainers/testcontainers-go"

	"github.com/clusterspec/clusterspec/compose/faultclient"
)

const pollInterval = 20 * time.Millisecond

// publish tells the cluster its mapped ports. They are others after each start of the container.
func (c *Container) publish(ctx context.Context, started testcontainers.Container, s settings) error {
	host, err := hostOf(ctx, started)
	if err != nil {
		return fmt.Errorf("host: %w", err)
	}
	mapped := map[int]int{}
	for _, port := range append(s.ports(), FaultsPort) {
		outside, err := started.MappedPort(ctx, tcp(port))
		if err != nil {
			return fmt.Errorf("mapped port of %d: %w", port, err)
		}
		mapped[port] = int(outside.Num())
	}
	c.URL = "http://" + net.JoinHostPort(host, strconv.Itoa(mapped[FaultsPort]))
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for { // an engine in a virtual machine forwards a port only after a moment
		_, err = c.Publish(ctx, host, mapped)
		if refused := (*faultclient.Error)(nil); err == nil || errors.As(err, &refused) || ctx.Err() != nil {
			return err
		}
		time.Sleep(pollInterval)
	}
}

// hostOf returns the host of the mapped ports. It corrects two answers of Testcontainers: localhost, since an engine
// may map a port to another one for IPv6; and a gateway, if this process and the engine are in the same container.
func hostOf(ctx context.Context, started testcontainers.Container) (string, error) {
	const loopback = "127.0.0.1"
	host, err := started.Host(ctx)
	if err != nil || os.Getenv("TESTCONTAINERS_HOST_OVERRIDE") != "" {
		return host, err
	} else if host == "localhost" {
		return loopback, nil
	} else if _, err := os.Stat("/.dockerenv"); err != nil {
		return host, nil
	}
	inspected, err := started.Inspect(ctx)
	if err != nil {
		return "", err
	}
	for _, network := range inspected.NetworkSettings.Networks {
		if isOwn(network.Gateway) {
			return loopback, nil
		}
	}
	return host, nil
}

func isOwn(ip netip.Addr) bool {
	addrs, _ := net.InterfaceAddrs() // without them, none is known to be
	for _, addr := range addrs {
		if own, err := netip.ParsePrefix(addr.String()); err == nil && own.Addr() == ip {
			return true
		}
	}
	return false
}
