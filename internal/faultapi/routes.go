package faultapi

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"syscall"
	"time"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/cli"
)

const (
	tokenVariable    = "CLUSTERSPEC_TOKEN"
	mostRequestBytes = 64 << 10
)

type answer = faultclient.Answer

// invalid is the error of a request that can never succeed.
type invalid struct{ error }

func invalidf(format string, args ...any) error { return invalid{fmt.Errorf(format, args...)} }

// connKey is the key of a request's connection in its context.
type connKey struct{}

func readTokens(o cli.FaultOptions) (tokens httpguard.Tokens, err error) {
	switch token := os.Getenv(tokenVariable); {
	case o.TokenFile != "":
		tokens, _, err = httpguard.ReadTokens(o.TokenFile)
	case len(token) >= httpguard.ShortestToken:
		tokens = httpguard.Tokens{sha256.Sum256([]byte(token)): httpguard.Change}
	case token != "":
		err = fmt.Errorf("%s must have at least %d characters", tokenVariable, httpguard.ShortestToken)
	case !httpguard.IsLoopback(o.Listen):
		err = fmt.Errorf("--faults=%s is no loopback address with a port: set %s or --token-file, or use %s", o.Listen,
			tokenVariable, cli.FaultsAddress)
	}
	return tokens, err
}

// listen starts the HTTP server. Requests wait for the mutex.
func (s *service) listen() error {
	tokens, err := readTokens(s.options)
	if err != nil {
		return err
	}
	socket, err := net.Listen("tcp", s.options.Listen)
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%s is in use by another program: choose another address with --faults=HOST:PORT",
			s.options.Listen)
	} else if err != nil {
		return fmt.Errorf("--faults: %w", err)
	}
	s.url = "http://" + socket.Addr().String()
	s.http = &http.Server{Handler: httpguard.Guard(tokens, false, s.routes()), ReadTimeout: 10 * time.Second,
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, c)
		}}
	go s.http.Serve(socket)
	return nil
}

func (s *service) routes() http.Handler {
	routes := http.NewServeMux()
	get := func(path string, do func(context.Context) (any, error)) {
		routes.HandleFunc("GET "+path, func(w http.ResponseWriter, r *http.Request) { s.serve(w, r, do) })
	}
	get("/nodes", func(ctx context.Context) (any, error) { return s.describe(ctx), nil })
	get("/findings", func(context.Context) (any, error) { return s.gates.Findings(), nil })
	get("/injections", func(context.Context) (any, error) { return s.listInjections(), nil })
	for _, a := range actions {
		routes.HandleFunc("POST /"+a.name, func(w http.ResponseWriter, r *http.Request) { s.post(w, r, a) })
	}
	return routes
}

func (s *service) post(w http.ResponseWriter, r *http.Request, a action) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, mostRequestBytes))
	var asked request
	if err == nil {
		asked, err = parseRequest(body, a)
	}
	if err != nil {
		httpguard.WriteProblem(w, http.StatusBadRequest, "the body: "+err.Error())
		return
	}
	if a.name == "reset" {
		s.beginEra()
	}
	s.serve(w, r, func(ctx context.Context) (any, error) { return s.act(ctx, a, asked) })
}

// serve answers a request with the mutex held.
func (s *service) serve(w http.ResponseWriter, r *http.Request, do func(context.Context) (any, error)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.gates == nil || s.ctx.Err() != nil {
		httpguard.WriteProblem(w, http.StatusServiceUnavailable, "the cluster is stopping")
		return
	}
	ctx, cancel := s.bounded(context.WithValue(s.era.Load(), connKey{}, r.Context().Value(connKey{})))
	defer cancel()
	defer context.AfterFunc(r.Context(), cancel)()
	switch result, err := do(ctx); {
	case errors.As(err, new(invalid)):
		httpguard.WriteProblem(w, http.StatusBadRequest, err.Error())
	case err != nil:
		httpguard.WriteProblem(w, http.StatusConflict, err.Error())
	default:
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(result) // fails only if the client is gone
	}
}
