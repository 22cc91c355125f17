package server

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/node"
)

// security is the TLS configuration of a node, from the options tls-*. It is immutable; changes replace it.
type security struct {
	clients *tls.Config // for the client port
	peers   *tls.Config // for the bus port, where certificates are always required
	dials   *tls.Config // for connections to other nodes
}

// speaksTLS reports whether any option enables TLS.
func speaksTLS(o *config.Config) bool {
	return o.Int("tls-port") != 0 || o.Bool("tls-cluster") || o.Bool("tls-replication")
}

// busGuard is the option that forbids a cluster bus without TLS.
const busGuard = "cluster-bus-port-protected-mode"

// breaksBusGuard reports whether the options ask for a bus that busGuard forbids.
func breaksBusGuard(o *config.Config) bool {
	return o.Bool(busGuard) && o.Bool("cluster-enabled") && !o.Bool("tls-cluster")
}

// newSecurity loads keys and certificates. It returns nil without TLS.
func newSecurity(o *config.Config) (*security, error) {
	if !speaksTLS(o) {
		return nil, nil
	}
	own, err := certificate(o, "tls-")
	if err != nil {
		return nil, err
	}
	shown := own
	if o.String("tls-client-cert-file") != "" && o.String("tls-client-key-file") != "" {
		if shown, err = certificate(o, "tls-client-"); err != nil {
			return nil, err
		}
	}
	trusted, err := authorities(o)
	if err != nil {
		return nil, err
	}
	if trusted == nil && (o.String("tls-auth-clients") != "no" || o.Bool("tls-cluster") || o.Bool("tls-replication")) {
		//lint:ignore ST1005 what scripts look for in the log
		return nil, errors.New(
			"Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster, tls-replication or " +
				"tls-auth-clients are enabled!")
	}
	usual, err := usualTLS(o)
	if err != nil {
		return nil, err
	}
	s := &security{clients: usual.Clone(), peers: usual.Clone(), dials: usual}
	s.clients.Certificates, s.clients.ClientCAs = []tls.Certificate{*own}, trusted
	s.clients.ClientAuth = map[string]tls.ClientAuthType{
		"yes": tls.RequireAndVerifyClientCert, "optional": tls.VerifyClientCertIfGiven, "no": tls.NoClientCert,
	}[o.String("tls-auth-clients")]
	s.peers.Certificates, s.peers.ClientCAs, s.peers.ClientAuth = s.clients.Certificates, trusted,
		tls.RequireAndVerifyClientCert
	if defects, _ := defect.Parse(o.String("defect")); defects.Has(defect.BusAcceptsNoCertificate) { // it is valid
		s.peers.ClientAuth = tls.NoClientCert
	}
	s.dials.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return shown, nil }
	// as in Redis, the host name is not checked, because nodes use IP addresses; isTrusted checks the chain
	s.dials.InsecureSkipVerify = true
	s.dials.VerifyConnection = func(state tls.ConnectionState) error {
		return isTrusted(state.PeerCertificates,
			trusted)
	}
	return s, nil
}

// isTrusted verifies the certificate chain, but not the host name.
func isTrusted(shown []*x509.Certificate, trusted *x509.CertPool) error {
	if len(shown) == 0 {
		return errors.New("the other node has sent no certificate")
	}
	between := x509.NewCertPool()
	for _, c := range shown[1:] {
		between.AddCert(c)
	}
	_, err := shown[0].Verify(x509.VerifyOptions{Roots: trusted, Intermediates: between,
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
	return err
}

// usualTLS returns the settings that all connections share.
func usualTLS(o *config.Config) (*tls.Config, error) {
	c := &tls.Config{DynamicRecordSizingDisabled: true, SessionTicketsDisabled: !o.Bool("tls-session-caching")}
	var err error
	if c.MinVersion, c.MaxVersion, err = protocolVersions(o.String("tls-protocols")); err != nil {
		return nil, err
	}
	if ciphers := o.String("tls-ciphers"); ciphers != "" {
		if c.CipherSuites = cipherSuites(ciphers); len(c.CipherSuites) == 0 {
			return nil, fmt.Errorf("Failed to configure ciphers: %s", ciphers) //lint:ignore ST1005 scripts look for this text in the log
		}
	}
	return c, nil
}

// protocolVersions parses tls-protocols. Versions in between are enabled too.
func protocolVersions(text string) (lowest, highest uint16, err error) {
	if text == "" {
		return tls.VersionTLS12, tls.VersionTLS13, nil
	}
	versions := map[string]uint16{"tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12,
		"tlsv1.3": tls.VersionTLS13}
	for word := range strings.FieldsSeq(text) {
		version, known := versions[strings.ToLower(word)]
		if !known {
			//lint:ignore ST1005 what scripts look for in the log
			return 0, 0, fmt.Errorf(
				"Invalid tls-protocols specified (%s). Use a combination of TLSv1, TLSv1.1, TLSv1.2 and TLSv1.3.", word)
		}
		if lowest == 0 || version < lowest {
			lowest = version
		}
		highest = max(highest, version)
	}
	return lowest, highest, nil
}

// certificate loads the files of the options with this prefix.
func certificate(o *config.Config, prefix string) (*tls.Certificate, error) {
	certFile, keyFile := o.String(prefix+"cert-file"), o.String(prefix+"key-file")
	if certFile == "" {
		return nil, fmt.Errorf("No %scert-file configured!", prefix) //lint:ignore ST1005 scripts look for this text in the log
	}
	if keyFile == "" {
		return nil, fmt.Errorf("No %skey-file configured!", prefix) //lint:ignore ST1005 likewise
	}
	chain, err := os.ReadFile(inDir(o, certFile))
	if err != nil {
		return nil, fmt.Errorf("Failed to load certificate: %w", err) //lint:ignore ST1005 what scripts look for in the log
	}
	key, err := os.ReadFile(inDir(o, keyFile))
	if err == nil {
		key, err = openKey(key, o.String(prefix+"key-file-pass"))
	}
	if err != nil {
		return nil, fmt.Errorf("Failed to load private key: %s: %w", keyFile, err) //lint:ignore ST1005 what scripts look for in the log
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		return nil, fmt.Errorf("Failed to load certificate: %s with %s: %w", certFile, keyFile, err) //lint:ignore ST1005 what scripts look for in the log
	}
	return &pair, nil
}

// authorities loads the trusted certificates; nil without such an option.
func authorities(o *config.Config) (*x509.CertPool, error) {
	var files []string
	if file := o.String("tls-ca-cert-file"); file != "" {
		files = append(files, inDir(o, file))
	}
	if dir := o.String("tls-ca-cert-dir"); dir != "" {
		entries, err := os.ReadDir(inDir(o, dir))
		if err != nil {
			return nil, fmt.Errorf("Failed to configure CA certificate(s) file/directory: %w", err) //lint:ignore ST1005 what scripts look for in the log
		}
		for _, entry := range entries {
			if !entry.IsDir() {
				files = append(files, filepath.Join(inDir(o, dir), entry.Name()))
			}
		}
	}
	if len(files) == 0 {
		return nil, nil
	}
	pool, found := x509.NewCertPool(), false
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("Failed to configure CA certificate(s) file/directory: %w", err) //lint:ignore ST1005 what scripts look for in the log
		}
		found = pool.AppendCertsFromPEM(text) || found
	}
	if !found {
		//lint:ignore ST1005 what scripts look for in the log
		return nil, fmt.Errorf("Failed to configure CA certificate(s) file/directory: there is no certificate in %s",
			strings.Join(files, ", "))
	}
	return pool, nil
}

// dialsSecured reports whether a connection that we open uses TLS.
func dialsSecured(o *config.Config, kind node.Kind) bool {
	if kind == node.Primary || kind == node.Peer {
		return o.Bool("tls-replication")
	}
	return o.Bool("tls-cluster")
}
