package server

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"strings"
)

// Role is what a client may do.
type Role string

const (
	Look   Role = "look"
	Change Role = "change"
)

// Tokens maps the SHA-256 of each token to its role.
type Tokens map[[sha256.Size]byte]Role

// ReadTokens reads a file with one token a line, optionally after its role: "look TOKEN" or "change TOKEN". The default
// role is change.
func ReadTokens(path string) (Tokens, string, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, "", fmt.Errorf("reading the tokens: %w", err)
	}
	defer file.Close()
	tokens, first := Tokens{}, ""
	lines := bufio.NewScanner(file)
	for number := 1; lines.Scan(); number++ {
		words := strings.Fields(strings.TrimPrefix(lines.Text(), "\ufeff"))
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		role := Change
		if len(words) == 2 {
			role, words = Role(words[0]), words[1:]
		}
		if len(words) != 1 || role != Look && role != Change {
			return nil, "", fmt.Errorf("%s, line %d: write \"look TOKEN\" or \"change TOKEN\"", path, number)
		}
		if len(words[0]) < 16 {
			return nil, "", fmt.Errorf("%s, line %d: a token must have at least 16 characters",
				path, number)
		}
		tokens[sha256.Sum256([]byte(words[0]))] = role
		if first == "" && role == Change {
			first = words[0]
		}
	}
	if err := lines.Err(); err != nil {
		return nil, "", fmt.Errorf("reading the tokens: %w", err)
	}
	if first == "" {
		return nil, "", fmt.Errorf("%s has no token with the role change", path)
	}
	return tokens, first, nil
}

// role is the role of the token in a request.
func (t Tokens) role(r *http.Request) Role {
	token, found := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !found {
		return ""
	}
	sum := sha256.Sum256([]byte(strings.TrimSpace(token)))
	for known, role := range t {
		if subtle.ConstantTimeCompare(known[:], sum[:]) == 1 {
			return role
		}
	}
	return ""
}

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

// actor names the client in the journal.
func actor(ctx context.Context) string {
	name, _ := ctx.Value(actorKey{}).(string)
	return name
}

// open lists the paths that need no token, because they reveal nothing about the cluster.
var open = map[string]bool{"/": true, "/healthz": true, "/readyz": true, "/openapi.json": true}

// sameOrigin recognizes requests that a browser sends for a page of another site.
var sameOrigin = http.NewCrossOriginProtection()

const (
	foreignOrigin = "web pages of other origins may not change anything here"
	foreignHost   = "without tokens, this service only accepts requests to localhost, not to the host name " +
		"in this request"
)

// Guard protects another HTTP service as the API of a controller is protected.
func Guard(tokens Tokens, next http.Handler) http.Handler { return guard(tokens, false, next) }

// guard authenticates requests. Without tokens it only accepts requests addressed to this machine by name: this stops
// DNS rebinding, where a foreign page points its own name here.
func guard(tokens Tokens, certificates bool, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
		role := Change
		if len(tokens) > 0 || certificates {
			role = cmp.Or(tokens.role(r), certified(r))
		} else if !isOurName(r.Host) {
			writeProblem(w, http.StatusForbidden, foreignHost)
			return
		}
		reads := r.Method == http.MethodGet || r.Method == http.MethodHead
		switch {
		case open[r.URL.Path] && reads:
		case role == "":
			w.Header().Set("WWW-Authenticate", "Bearer")
			writeProblem(w, http.StatusUnauthorized, wanted(len(tokens) > 0, certificates))
			return
		case role == Look && !reads:
			writeProblem(w, http.StatusForbidden, "the role look only allows reading")
			return
		}
		if err := sameOrigin.Check(r); err != nil {
			writeProblem(w, http.StatusForbidden, foreignOrigin)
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

func isOurName(host string) bool {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = strings.Trim(host, "[]")
	}
	return name == "localhost" || IsLoopback(net.JoinHostPort(name, "0"))
}

func writeProblem(w http.ResponseWriter, status int, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(newProblem(status, detail)) // fails only if the client is gone
}
