package tool

import (
	"context"
	"fmt"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// startStandalone starts and fills a server of the target's kind without cluster mode. Its keys become the dataset that
// cluster clients expect later.
func (t *topic) startStandalone(count int) error {
	options := cluster.NodeOptions(t.NodeTimeout)
	options["cluster-enabled"] = "no"
	started, err := cluster.StartNodes(t.Ctx, t.Pool.Target,
		target.Topology{Nodes: 1, Options: options, Neighbours: true})
	if err != nil {
		return err
	}
	t.server, t.Standalone = started, &cluster.Member{Node: started.Nodes()[0], Name: "S"}
	if err := t.acceptPlainText(t.Ctx, t.Standalone); err != nil {
		return err
	}
	t.Data.Fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	var commands [][]string
	for _, key := range t.Data.Keys() {
		commands = append(commands, []string{"SET", key, t.Data.Values[key]})
	}
	values, err := t.Client("first").Pipeline(t.Standalone, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		err = t.CheckEqual("S", values[i].String(), `simple "OK"`)
	}
	return err
}

func (t *topic) standaloneHasAllKeys() error {
	held, err := t.KeysHeld([]*cluster.Member{t.Standalone})
	if err != nil {
		return err
	}
	return t.CheckKeys(t.Standalone, held[t.Standalone], t.Data.Keys())
}

func (t *topic) standaloneIsEmpty() error {
	n, err := t.AskInt(t.Standalone, "DBSIZE")
	if err != nil {
		return err
	}
	return t.CheckEqual("S", fmt.Sprintf("%d keys", n), "0 keys")
}

// stopStandalone stops the server without cluster mode.
func (t *topic) stopStandalone() {
	if t.server != nil {
		t.Standalone.Disconnect()
		t.server.Close()
	}
}

// acceptPlainText makes a node of a secured target accept plain text on a port of its own, without a password, because
// redis-cli can import keys only from such a node. Other clients still use TLS.
func (t *topic) acceptPlainText(ctx context.Context, m *cluster.Member) error {
	kit := secure.Of(t.Pool.Target)
	if kit == nil {
		return nil
	}
	m.Access = kit.Access()
	if kit.Auth {
		if err := m.ExpectOK(ctx, "CONFIG", "SET", "requirepass", ""); err != nil {
			return err
		}
	}
	if kit.TLS {
		port, err := t.UnusedPort()
		if err != nil {
			return err
		}
		if err := m.ExpectOK(ctx, "CONFIG", "SET", "port", port); err != nil {
			return err
		}
		m.Disconnect()
		m.Node = nodeAt{m.Node, "127.0.0.1:" + port}
	}
	m.Access = access.Access{}
	return nil
}

// nodeAt is a node with another address.
type nodeAt struct {
	target.Node
	addr string
}

// Addr implements target.Node.
func (n nodeAt) Addr() string { return n.addr }
