package steps

import (
	"context"
	"regexp"
	"strings"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Scenarios do not mention passwords and certificates. This file adds what a secured cluster needs.

// tlsOptions maps options of the client port to those of nodes that speak only TLS.
var tlsOptions = map[string]string{"port": "tls-port", "cluster-announce-port": "cluster-announce-tls-port"}

// adaptRequest returns a scenario's request as this node needs it, with TLS options and passwords.
func (m *member) adaptRequest(args []string) []string {
	const named = 3 // CONFIG SET option
	if m.kit != nil && m.kit.TLS && len(args) > named && strings.EqualFold(args[0], "CONFIG") &&
		strings.EqualFold(args[1], "SET") {
		args = append([]string(nil), args...)
		for i := named - 1; i < len(args); i += 2 {
			if name := tlsOptions[strings.ToLower(args[i])]; name != "" {
				args[i] = name
			}
		}
	}
	return m.access.WithLogin(args)
}

// migrateTimeout matches the error of MIGRATE for a target that hangs.
var migrateTimeout = regexp.MustCompile(`IOERR error or timeout (reading|writing)`)

// adaptExpectation adapts an expected reply to TLS. The handshake needs a reply of the target, so MIGRATE to a hanging
// node reports that it cannot connect, unless it has a connection from an earlier MIGRATE.
func (m *member) adaptExpectation(text string, got wireValue) string {
	const unconnected = "IOERR error or timeout connecting"
	if m.kit != nil && m.kit.TLS && got.IsError() && strings.HasPrefix(got.Text, unconnected) {
		return migrateTimeout.ReplaceAllString(text, unconnected)
	}
	return text
}

// spareConn opens a connection for the next client that blocks. Redis accepts no connections during a MIGRATE, but
// still reads requests from those that exist.
func (m *member) spareConn(ctx context.Context, args []string) (*wire.Conn, error) {
	if m.kit == nil || !strings.EqualFold(args[0], "MIGRATE") {
		return nil, nil
	}
	return wire.Dial(ctx, m.Addr())
}

// loginAgain logs in again after RESET, which ends the login.
func (m *member) loginAgain(ctx context.Context, conn *wire.Conn, args []string) error {
	if len(args) == 1 && strings.EqualFold(args[0], "RESET") {
		return conn.Login(ctx)
	}
	return nil
}

// acceptPlainText makes a node of a secured target accept plain text on a port of its own, without a password, because
// redis-cli can import keys only from such a node. Other clients still use TLS.
func (w *World) acceptPlainText(ctx context.Context, m *member) error {
	kit := secure.Of(w.pool.target)
	if kit == nil {
		return nil
	}
	m.access = kit.Access()
	if kit.Auth {
		if err := m.expectOK(ctx, "CONFIG", "SET", "requirepass", ""); err != nil {
			return err
		}
	}
	if kit.TLS {
		port, err := w.unusedPort()
		if err != nil {
			return err
		}
		if err := m.expectOK(ctx, "CONFIG", "SET", "port", port); err != nil {
			return err
		}
		m.disconnect()
		m.Node = nodeAt{m.Node, "127.0.0.1:" + port}
	}
	m.access = access.Access{}
	return nil
}

// nodeAt is a node with another address.
type nodeAt struct {
	target.Node
	addr string
}

// Addr implements target.Node.
func (n nodeAt) Addr() string { return n.addr }
