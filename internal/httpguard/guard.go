// Package httpguard decides who may use the HTTP APIs of the controller and of the fault service.
package httpguard

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// IsLoopback reports whether a listen address is reachable from this machine only.
func IsLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

type actorKey struct{}

// Actor names the client of a request that has passed the guard.
func Actor(ctx context.Context) string {
	name, _ := ctx.Value(actorKey{}).(string)
	return name
}

// open lists the paths that need no token, because they reveal nothing about the cluster.
var open = map[string]bool{"/": true, "/healthz": true, "/readyz": true, "/openapi.json": true}

// SameOrigin recognizes requests that a browser sends for a page of another site.
var SameOrigin = http.NewCrossOriginProtection()

// The reasons for refusing a request that a browser may have sent.
const (
	ForeignOrigin = "web pages of other origins may not change anything here"
	ForeignHost   = "without tokens, this service only accepts requests to localhost, not to the host name " +
		"in this request"
)

// Guard authenticates requests. Without tokens it only accepts requests addressed to this machine by name: this stops
// DNS rebinding, where a foreign page points its own name here.
func Guard(tokens Tokens, certificates bool, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
		role := Change
		if len(tokens) > 0 || certificates {
			role = RoleOf(tokens, r)
		} else if !IsOurName(r.Host) {
			WriteProblem(w, http.StatusForbidden, ForeignHost)
			return
		}
		reads := r.Method == http.MethodGet || r.Method == http.MethodHead
		switch {
		case open[r.URL.Path] && reads:
		case role == "":
			w.Header().Set("WWW-Authenticate", "Bearer")
			WriteProblem(w, http.StatusUnauthorized, wanted(len(tokens) > 0, certificates))
			return
		case role == Look && !reads:
			WriteProblem(w, http.StatusForbidden, "the role look only allows reading")
			return
		}
		if err := SameOrigin.Check(r); err != nil {
			WriteProblem(w, http.StatusForbidden, ForeignOrigin)
			return
		}
		// curl -d sends this type
		if kind := r.Header.Get("Content-Type"); kind == "" ||
			strings.HasPrefix(kind, "application/x-www-form-urlencoded") {
			r.Header.Set("Content-Type", "application/json")
		}
		host, _, _ := net.SplitHostPort(r.RemoteAddr)
		passed := r.WithContext(context.WithValue(r.Context(), actorKey{}, string(role)+" from "+host))
		if !reads { // the server itself still uses r.Body after the handler, so it is not replaced
			passed.Body = &plainBody{Reader: bufio.NewReader(r.Body), Closer: r.Body}
		}
		next.ServeHTTP(w, passed)
	})
}

// plainBody is a body without the byte-order mark that some editors write.
type plainBody struct {
	*bufio.Reader
	io.Closer
	begun bool
}

func (b *plainBody) Read(into []byte) (int, error) {
	if !b.begun {
		b.begun = true
		if first, _ := b.Peek(3); string(first) == "\ufeff" { // a read error shows up at the next Read
			_, _ = b.Discard(3)
		}
	}
	return b.Reader.Read(into)
}

// wanted says how a client may authenticate.
func wanted(tokens, certificates bool) string {
	switch {
	case !tokens:
		return "this needs a client certificate that is signed by the controller's certificate authority"
	case certificates:
		return "this needs a token or a client certificate: send the header Authorization: Bearer TOKEN"
	}
	return "this needs a token: send the header Authorization: Bearer TOKEN"
}

// IsOurName reports whether the host of a request names this machine.
func IsOurName(host string) bool {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = strings.Trim(host, "[]")
	}
	return name == "localhost" || IsLoopback(net.JoinHostPort(name, "0"))
}

// WriteProblem answers with an error in the format of RFC 9457.
func WriteProblem(w http.ResponseWriter, status int, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	problem := map[string]any{"type": "about:blank", "title": http.StatusText(status), "status": status,
		"detail": detail}
	_ = json.NewEncoder(w).Encode(problem) // fails only if the client is gone
}
