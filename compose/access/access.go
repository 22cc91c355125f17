// Package access describes how to connect to a server: in plain text or with TLS, as which user, with which password.
// All connections of the harness use it.
//
//	access.go    Access, and how a context passes it on to the code that connects
//	url.go       redis://user:password@host:port and rediss://...
//	flags.go     redis-cli's flags and variables: --tls --cacert ... REDISCLI_AUTH
//	dial.go      connects, and explains why a connection fails
//	hide.go      removes secrets from texts and command lines
package access

import (
	"context"
	"crypto/tls"
	"slices"
	"strings"
)

// Access says how to connect. The zero value is plain text without a password.
type Access struct {
	// TLS is the client's TLS configuration; nil: plain text.
	TLS *tls.Config
	// User is the ACL user; empty: the default user.
	User string
	// Password is empty if there is none.
	Password Secret
	// Files are the redis-cli flags that TLS was configured from, such as "--cacert", "ca.crt".
	Files []string

	// name is the cluster's DNS name, if it was given by one.
	name string
}

// Secret is a string that prints as "(hidden)" in reports, logs and errors.
type Secret string

// hidden replaces a secret.
const hidden = "(hidden)"

// String implements fmt.Stringer, so that printing a secret by mistake does not reveal it.
func (s Secret) String() string {
	if s == "" {
		return ""
	}
	return hidden
}

// GoString implements fmt.GoStringer.
func (s Secret) GoString() string { return `"` + s.String() + `"` }

// MarshalText implements encoding.TextMarshaler.
func (s Secret) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// Flags are redis-cli's flags for connecting this way. The password goes into Environment.
func (a Access) Flags() (flags []string) {
	if a.TLS != nil {
		flags = append([]string{"--tls"}, a.Files...)
	}
	if a.User != "" {
		flags = append(flags, "--user", a.User)
	}
	return flags
}

// Environment returns the variables that pass the password to redis-cli.
func (a Access) Environment() []string {
	if a.Password == "" {
		return nil
	}
	return []string{variables[0] + "=" + string(a.Password)}
}

// Login is the AUTH command, or nil without a password.
func (a Access) Login() []string {
	switch {
	case a.Password == "":
		return nil
	case a.User == "":
		return []string{"AUTH", string(a.Password)}
	}
	return []string{"AUTH", a.User, string(a.Password)}
}

type key struct{}

// With returns a context in which connections are made according to a.
func With(ctx context.Context, a Access) context.Context { return context.WithValue(ctx, key{}, a) }

// Of returns the Access that With stored in a context, or else plain text without a password.
func Of(ctx context.Context) Access {
	a, _ := ctx.Value(key{}).(Access)
	return a
}

// WithLogin adds AUTH or AUTH2 to a MIGRATE, so that the source can authenticate at the target. It leaves other
// commands alone, and a MIGRATE that has one already.
func (a Access) WithLogin(args []string) []string {
	const first = 6 // MIGRATE host port key database timeout
	if a.Password == "" || len(args) < first || !strings.EqualFold(args[0], "MIGRATE") {
		return args
	}
	for _, arg := range args[first:] {
		if word := strings.ToUpper(arg); word == "AUTH" || word == "AUTH2" {
			return args
		} else if word == "KEYS" {
			break
		}
	}
	login := []string{"AUTH", string(a.Password)}
	if a.User != "" {
		login = []string{"AUTH2", a.User, string(a.Password)}
	}
	return slices.Concat(args[:first], login, args[first:])
}
