// Package secure adds TLS and a password to the clusters that the suite starts. It creates its own CA for each run.
//
//	secure.go        certificates and password as options for nodes, and as connection settings
//	certificates.go  issues certificates, including invalid ones
//	target.go        makes a target start secured clusters
package secure

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
)

// Means selects TLS, a password or both.
type Means struct {
	TLS  bool // on all ports: clients, bus, replication and migration
	Auth bool // the default user has a password
}

// ParseMeans parses a list such as "tls,auth".
func ParseMeans(text string) (m Means, err error) {
	for word := range strings.SplitSeq(text, ",") {
		switch strings.TrimSpace(word) {
		case "tls":
			m.TLS = true
		case "auth":
			m.Auth = true
		default:
			return m, fmt.Errorf("unknown mode %q; use tls, auth or tls,auth", word)
		}
	}
	return m, nil
}

func (m Means) String() string {
	var words []string
	if m.TLS {
		words = append(words, "tls")
	}
	if m.Auth {
		words = append(words, "auth")
	}
	return strings.Join(words, ",")
}

// Kit holds the CA, the certificates and the password that all clusters of a run share.
type Kit struct {
	Means

	// Dir holds the certificates, readable for every user that runs a node.
	Dir string

	root      string // parent of Dir, closed to other users
	authority authority
	node      tls.Certificate
	client    tls.Certificate
	renewed   tls.Certificate
	password  access.Secret
}

// NewKit makes a kit. Close removes its files.
func NewKit(means Means) (_ *Kit, err error) {
	k := &Kit{Means: means}
	defer func() {
		if err != nil {
			k.Close()
			err = fmt.Errorf("making certificates: %w", err)
		}
	}()
	if means.Auth {
		k.password = access.Secret(rand.Text())
	}
	if !means.TLS {
		return k, nil
	}
	if k.root, err = os.MkdirTemp("", "clusterspec-"); err != nil {
		return k, err
	}
	// The server in a container may run as any user, so the files in Dir are readable for all. Other users of this
	// machine cannot reach them through root.
	k.Dir = filepath.Join(k.root, "tls")
	if err := os.Mkdir(k.Dir, 0o755); err != nil {
		return k, err
	}
	if k.authority, err = newAuthority(); err != nil {
		return k, err
	}
	if err := k.write("ca", tls.Certificate{Certificate: [][]byte{k.authority.certificate.Raw}}); err != nil {
		return k, err
	}
	if k.node, err = k.Issue("node", Good); err != nil {
		return k, err
	}
	if k.client, err = k.Issue("client", Good); err != nil {
		return k, err
	}
	k.renewed, err = k.Issue(Renewed, Good)
	return k, err
}

// Renewed is the name of a second certificate, with which nodes can replace their first.
const Renewed = "renewed"

// Renewal is that certificate in DER form.
func (k *Kit) Renewal() []byte { return k.renewed.Certificate[0] }

// Close removes the files.
func (k *Kit) Close() error {
	if k == nil || k.root == "" {
		return nil
	}
	return os.RemoveAll(k.root)
}

// File is the path of a certificate made by Issue. The CA certificate is named "ca".
func (k *Kit) File(name string) string { return filepath.Join(k.Dir, name+".crt") }

// KeyFile is the path of its private key.
func (k *Kit) KeyFile(name string) string { return filepath.Join(k.Dir, name+".key") }

// Options are the redis.conf settings of a secured node.
func (k *Kit) Options() map[string]string {
	options := map[string]string{}
	if k.TLS {
		options = map[string]string{
			target.TLSOption: "yes", "tls-replication": "yes",
			"tls-cert-file": k.File("node"), "tls-key-file": k.KeyFile("node"), "tls-ca-cert-file": k.File("ca"),
		}
	}
	if k.Auth {
		options["requirepass"], options["masterauth"] = string(k.password), string(k.password)
	}
	return options
}

// Access says how clients connect to such a node.
func (k *Kit) Access() access.Access {
	way := access.Access{Password: k.password}
	if k.TLS {
		way.TLS = k.Dials(k.client)
		way.Files = k.Flags()[1:] // without --tls
	}
	return way
}

// Dials returns the TLS configuration of a client with these certificates.
func (k *Kit) Dials(shown ...tls.Certificate) *tls.Config {
	config := &tls.Config{Certificates: shown}
	if len(shown) > 0 { // sent even if the server does not list our authority
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return &shown[0],
				nil
		}
	}
	access.Trust(config, k.pool())
	return config
}

// Peer is the TLS configuration of a simulated node, for connections it opens and accepts; nil: plain text.
func (k *Kit) Peer() (dials, serves *tls.Config) {
	if k == nil || !k.TLS {
		return nil, nil
	}
	return k.Dials(k.node),
		&tls.Config{Certificates: []tls.Certificate{k.node}, ClientCAs: k.pool(),
			ClientAuth: tls.VerifyClientCertIfGiven}
}

func (k *Kit) pool() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AddCert(k.authority.certificate)
	return pool
}

// Environment tells other programs how to connect.
func (k *Kit) Environment() []string {
	if k == nil {
		return nil
	}
	var variables []string
	if k.TLS {
		variables = append(variables, "CLUSTERSPEC_CACERT="+k.File("ca"), "CLUSTERSPEC_CERT="+k.File("client"),
			"CLUSTERSPEC_KEY="+k.KeyFile("client"))
	}
	if k.Auth {
		variables = append(variables, "REDISCLI_AUTH="+string(k.password))
	}
	return variables
}

// Flags are redis-cli's flags for connecting. The password is in Environment.
func (k *Kit) Flags() []string {
	if k == nil || !k.TLS {
		return nil
	}
	return []string{"--tls", "--cacert", k.File("ca"), "--cert", k.File("client"), "--key", k.KeyFile("client")}
}

type key struct{}

// With returns a context in which connections are made to clusters of this kit.
func With(ctx context.Context, k *Kit) context.Context {
	if k == nil {
		return ctx
	}
	return context.WithValue(access.With(ctx, k.Access()), key{}, k)
}

// In returns the kit of a context; nil if there is none.
func In(ctx context.Context) *Kit {
	k, _ := ctx.Value(key{}).(*Kit)
	return k
}
