package server

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
)

// Certificates are the controller's own certificate and the authorities that it trusts.
type Certificates struct {
	Own     tls.Certificate
	Clients *x509.CertPool // sign the certificates of clients and other controllers; nil: clients need a token
}

// ReadCertificates reads PEM files. Without an authority, clients need a token.
func ReadCertificates(certificate, key, authority string) (*Certificates, error) {
	own, err := tls.LoadX509KeyPair(certificate, key)
	if err != nil {
		return nil, fmt.Errorf("the certificate %s with the key %s: %w", certificate, key, err)
	}
	c := &Certificates{Own: own}
	if authority != "" {
		c.Clients, err = ReadAuthority(authority)
	}
	return c, err
}

// ReadAuthority reads certificates of authorities from a PEM file.
func ReadAuthority(path string) (*x509.CertPool, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("reading the authority: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no certificate; it has to be a file in PEM form", path)
	}
	return pool, nil
}

// listening is the TLS configuration of a listener. Other controllers must have a certificate; clients of the API may
// use a token instead.
func (c *Certificates) listening(others bool) *tls.Config {
	config := &tls.Config{Certificates: []tls.Certificate{c.Own}, ClientCAs: c.Clients, MinVersion: tls.VersionTLS12}
	switch {
	case c.Clients != nil && others:
		config.ClientAuth = tls.RequireAndVerifyClientCert
	case c.Clients != nil:
		config.ClientAuth = tls.VerifyClientCertIfGiven
	}
	return config
}

// calling is the TLS configuration for calls to other controllers. It checks who signed their certificates, not the
// name in them: a group has one authority, and its members may move.
func (c *Certificates) calling() *tls.Config {
	config := &tls.Config{Certificates: []tls.Certificate{c.Own}, MinVersion: tls.VersionTLS12}
	if c.Clients != nil {
		SignedBy(config, c.Clients)
	}
	return config
}

// SignedBy makes a client accept any server certificate signed by these authorities, whatever its name.
func SignedBy(config *tls.Config, authorities *x509.CertPool) {
	config.InsecureSkipVerify = true // skips the check of the name; VerifyConnection does the rest
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if len(state.PeerCertificates) == 0 {
			return errors.New("the server has no certificate")
		}
		between := x509.NewCertPool()
		for _, certificate := range state.PeerCertificates[1:] {
			between.AddCert(certificate)
		}
		_, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: authorities, Intermediates: between})
		return err
	}
}
