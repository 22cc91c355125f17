package cluster

import (
	"context"
	"regexp"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Scenarios do not mention passwords and certificates. This file adds what a secured cluster needs.

// tlsOptions maps options of the client port to those of nodes that speak only TLS.
var tlsOptions = map[string]string{"port": "tls-port", "cluster-announce-port": "cluster-announce-tls-port"}

// AdaptRequest returns a scenario's request as this node needs it, with TLS options and passwords.
func (m *Member) AdaptRequest(args []string) []string {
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
	return m.Access.WithLogin(args)
}

// migrateTimeout matches the error of MIGRATE for a target that hangs.
var migrateTimeout = regexp.MustCompile(`IOERR error or timeout (reading|writing)`)

// AdaptExpectation adapts an expected reply to TLS. The handshake needs a reply of the target, so MIGRATE to a hanging
// node reports that it cannot connect, unless it has a connection from an earlier MIGRATE.
func (m *Member) AdaptExpectation(text string, got wire.Value) string {
	const unconnected = "IOERR error or timeout connecting"
	if m.kit != nil && m.kit.TLS && got.IsError() && strings.HasPrefix(got.Text, unconnected) {
		return migrateTimeout.ReplaceAllString(text, unconnected)
	}
	return text
}

// SpareConn opens a connection for the next client that blocks. Redis accepts no connections during a MIGRATE, but
// still reads requests from those that exist.
func (m *Member) SpareConn(ctx context.Context, args []string) (*wire.Conn, error) {
	if m.kit == nil || !strings.EqualFold(args[0], "MIGRATE") {
		return nil, nil
	}
	return wire.Dial(ctx, m.Addr())
}

// LoginAgain logs in again after RESET, which ends the login.
func (m *Member) LoginAgain(ctx context.Context, conn *wire.Conn, args []string) error {
	if len(args) == 1 && strings.EqualFold(args[0], "RESET") {
		return conn.Login(ctx)
	}
	return nil
}
