package faultapi

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reference"
	"github.com/clusterspec/clusterspec/reference/cli"
)

// serveReference starts the service for a reference cluster that has just started.
func serveReference(cluster *reference.Cluster, o cli.FaultOptions) (_ cli.FaultService, err error) {
	s, err := newService(o, cluster.TLS())
	if err != nil {
		return nil, err
	}
	if s.serverTLS, err = serverTLS(cluster, o.Cluster.Config); err == nil {
		s.servers, err = newReferenceServers(cluster, o.Cluster.Config)
	}
	if err == nil {
		err = s.start(s.ctx, s.open)
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// serverTLS gives the gates the certificate of the nodes, and their demands on clients. It is nil without TLS.
func serverTLS(cluster *reference.Cluster, config map[string]string) (*tls.Config, error) {
	client := cluster.TLS()
	if client == nil {
		return nil, nil
	}
	certificate, key := cluster.Certificates().Node, cluster.Certificates().NodeKey
	if certificate == "" {
		certificate, key = config["tls-cert-file"], config["tls-key-file"]
	}
	pair, err := tls.LoadX509KeyPair(certificate, key)
	secured := &tls.Config{Certificates: []tls.Certificate{pair}, ClientCAs: client.RootCAs,
		ClientAuth: tls.RequireAndVerifyClientCert}
	if demand := config["tls-auth-clients"]; demand == "no" || demand == "optional" {
		secured.ClientAuth = tls.NoClientCert
	}
	return secured, err
}

// referenceServers is the reference cluster of `cluster start`.
type referenceServers struct {
	*reference.Cluster
	confName string
	confs    [][]byte // the nodes.conf of each node at the start
}

func newReferenceServers(cluster *reference.Cluster, config map[string]string) (*referenceServers, error) {
	c := &referenceServers{Cluster: cluster, confName: cmp.Or(config["cluster-config-file"], "nodes.conf")}
	for _, n := range cluster.Nodes() {
		conf, err := os.ReadFile(filepath.Join(n.Dir(), c.confName))
		if err != nil {
			return nil, err
		}
		c.confs = append(c.confs, conf)
	}
	return c, nil
}

// Nodes implements target.Cluster.
func (c *referenceServers) Nodes() (all []target.Node) {
	for i, n := range c.Cluster.Nodes() {
		all = append(all, referenceNode{n, target.Name(i)})
	}
	return all
}

// renew starts the same nodes with nothing but their first nodes.conf, so they keep their ids and ports.
func (c *referenceServers) renew(context.Context) (err error) {
	nodes := c.Cluster.Nodes()
	for _, n := range nodes {
		n.Kill()
	}
	c.Heal()
	for i, n := range nodes {
		err = errors.Join(err, os.RemoveAll(n.Dir()), os.Mkdir(n.Dir(), 0o755),
			os.WriteFile(filepath.Join(n.Dir(), c.confName), c.confs[i], 0o644))
	}
	for i := 0; i < len(nodes) && err == nil; i++ {
		err = nodes[i].Start()
	}
	return err
}

func (c *referenceServers) partition(apart []int) error {
	var nodes []*reference.Node
	for _, i := range apart {
		nodes = append(nodes, c.Cluster.Nodes()[i])
	}
	c.Partition(nodes...)
	return nil
}

func (c *referenceServers) heal() { c.Heal() }

// referenceNode is a node of the reference with the abilities of package target.
type referenceNode struct {
	inner *reference.Node
	name  string
}

func (n referenceNode) Name() string { return n.name }
func (n referenceNode) Addr() string { return n.inner.Addr() }
func (n referenceNode) BusPort() int { return n.inner.BusPort() }

func (n referenceNode) Kill(context.Context) error   { n.inner.Kill(); return nil }
func (n referenceNode) Pause(context.Context) error  { n.inner.Pause(); return nil }
func (n referenceNode) Resume(context.Context) error { n.inner.Resume(); return nil }

func (n referenceNode) Restart(ctx context.Context) error {
	return cmp.Or(n.inner.Stop(ctx), n.inner.Start())
}
