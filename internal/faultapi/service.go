// Package faultapi offers the faults that Go tests have to any application: over HTTP, and as subcommands of
// `clusterspec cluster`. It joins the reference to the gates of the harness, and belongs to neither.
//
//	service.go   starts the gates and the HTTP server
//	nodes.go     names the nodes, and describes them
//	actions.go   the faults
//	commands.go  the subcommands, which are clients of the service
package faultapi

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/reference"
	"github.com/clusterspec/clusterspec/reference/cli"
	"github.com/clusterspec/clusterspec/reference/control/server"
)

const (
	tokenVariable = "CLUSTERSPEC_TOKEN"
	shortestToken = 16
	// actionLimit is enough for a failover with the default node timeout.
	actionLimit      = time.Minute
	mostRequestBytes = 64 << 10
)

// service carries out faults in one cluster, one at a time.
type service struct {
	cluster *reference.Cluster
	options cli.FaultOptions
	gates   *gate.Gates
	nodes   []*node
	http    *http.Server
	url     string

	mutex      sync.Mutex
	injections []*reference.Injection
	moves      []*reference.Move // that are held open
}

func start(cluster *reference.Cluster, o cli.FaultOptions) (cli.FaultService, error) {
	tokens, err := readTokens(o)
	if err != nil {
		return nil, err
	}
	options := gate.Options{Hosts: o.Hosts, Ports: o.Ports, Announce: o.Announce, NodeTLS: cluster.TLS(),
		Password: o.Cluster.Config["requirepass"]}
	if options.ClientTLS, err = serverTLS(cluster, o.Cluster.Config); err != nil {
		return nil, err
	}
	s := &service{cluster: cluster, options: o, nodes: nodesOf(cluster, o.Cluster.Primaries)}
	if s.gates, err = gate.Open(cluster.Addrs(), options); err != nil {
		return nil, err
	}
	socket, err := net.Listen("tcp", o.Listen)
	if err != nil {
		s.gates.Close()
		return nil, fmt.Errorf("--faults: %w", err)
	}
	s.url = "http://" + socket.Addr().String()
	s.http = &http.Server{Handler: server.Guard(tokens, s.routes()), ReadTimeout: 10 * time.Second}
	go s.http.Serve(socket)
	return s, nil
}

func readTokens(o cli.FaultOptions) (tokens server.Tokens, err error) {
	switch token := os.Getenv(tokenVariable); {
	case o.TokenFile != "":
		tokens, _, err = server.ReadTokens(o.TokenFile)
	case len(token) >= shortestToken:
		tokens = server.Tokens{sha256.Sum256([]byte(token)): server.Change}
	case token != "":
		err = fmt.Errorf("%s must have at least %d characters", tokenVariable, shortestToken)
	case !server.IsLoopback(o.Listen):
		err = fmt.Errorf("--faults=%s is no loopback address with a port: set %s or --token-file, or use %s", o.Listen,
			tokenVariable, cli.FaultsAddress)
	}
	return tokens, err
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

func (s *service) URL() string { return s.url }

func (s *service) Addrs() (addrs []string) {
	for _, n := range s.nodes {
		addrs = append(addrs, s.addrOf(n))
	}
	return addrs
}

func (s *service) Stop() string {
	s.http.Close()
	s.gates.Close()
	return s.gates.Findings().String()
}

func (s *service) routes() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("GET /findings", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, http.StatusOK, s.gates.Findings())
	})
	routes.HandleFunc("GET /nodes", func(w http.ResponseWriter, r *http.Request) {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		answer(w, http.StatusOK, s.describe(r.Context()))
	})
	for _, a := range actions {
		routes.HandleFunc("POST /"+a.name, func(w http.ResponseWriter, r *http.Request) { s.act(w, r, a) })
	}
	return routes
}

// invalid is the error of a request that can never succeed.
type invalid struct{ error }

func invalidf(format string, args ...any) error { return invalid{fmt.Errorf(format, args...)} }

// outcome is the body of the answer to a POST.
type outcome struct {
	Done   string `json:"done,omitempty"`
	Detail string `json:"detail,omitempty"` // of an error, as in the answers of a controller
}

func (s *service) act(w http.ResponseWriter, r *http.Request, a action) {
	var asked request
	body := json.NewDecoder(http.MaxBytesReader(w, r.Body, mostRequestBytes))
	body.DisallowUnknownFields()
	if err := body.Decode(&asked); err != nil && !errors.Is(err, io.EOF) {
		answer(w, http.StatusBadRequest, outcome{Detail: "the body: " + err.Error()})
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	ctx, cancel := context.WithTimeout(r.Context(), actionLimit)
	defer cancel()
	switch done, err := a.do(s, ctx, asked); {
	case errors.As(err, new(invalid)):
		answer(w, http.StatusBadRequest, outcome{Detail: err.Error()})
	case err != nil:
		answer(w, http.StatusConflict, outcome{Detail: err.Error()})
	default:
		answer(w, http.StatusOK, outcome{Done: done})
	}
}

func answer(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client is gone
}
