package httpguard

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
)

// Role is what a client may do.
type Role string

const (
	Look   Role = "look"
	Change Role = "change"
)

// ShortestToken is the least number of characters of a token.
const ShortestToken = 16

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
		if len(words[0]) < ShortestToken {
			return nil, "", fmt.Errorf("%s, line %d: a token must have at least %d characters", path, number,
				ShortestToken)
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

// tokenRole is the role of the token in a request.
func tokenRole(t Tokens, r *http.Request) Role {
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

// certified is the role of a client certificate: look if its organizational unit is "look", else change.
func certified(r *http.Request) Role {
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		return ""
	}
	if slices.Contains(r.TLS.PeerCertificates[0].Subject.OrganizationalUnit, string(Look)) {
		return Look
	}
	return Change
}

// RoleOf is the role of a request by its token, or else by its certificate; "" if it has neither.
func RoleOf(tokens Tokens, r *http.Request) Role { return cmp.Or(tokenRole(tokens, r), certified(r)) }
