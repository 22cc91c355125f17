package access

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/internal/dialer"
	"github.com/clusterspec/clusterspec/internal/syserr"
)

// A server that speaks plain text may wait forever for the end of a line during a TLS handshake.
const (
	handshakeLimit = 5 * time.Second
	probeLimit     = time.Second
)

// Dial connects to host:port without authenticating. Its errors name the cause and the flag that helps.
func (a Access) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return a.DialThrough(ctx, addr, func(plain net.Conn) net.Conn { return plain })
}

// DialThrough is like Dial, but lets the caller wrap the TCP connection below TLS.
func (a Access) DialThrough(ctx context.Context, addr string, through func(plain net.Conn) net.Conn) (net.Conn, error) {
	plain, err := dialer.Dial(ctx, addr)
	if err != nil {
		var op *net.OpError
		if errors.As(err, &op) {
			err = op.Err // the outer error only adds the address
		}
		return nil, fmt.Errorf("dialing %s: %w", addr, err)
	}
	if a.TLS == nil {
		return through(plain), nil
	}
	limited, cancel := context.WithTimeout(ctx, handshakeLimit)
	defer cancel()
	secured := tls.Client(through(plain), a.configFor(addr))
	if err := secured.HandshakeContext(limited); err != nil {
		plain.Close()
		err = a.Explain(ctx, addr, err)
		if known := (*Trouble)(nil); errors.As(err, &known) {
			return nil, known
		}
		return nil, fmt.Errorf("dialing %s with TLS: %w", addr, err)
	}
	return secured, nil
}

// configFor sets the server name unless the configuration has one. Nodes of managed services announce IP addresses,
// while their certificates are for the service's name; so that name is used for them.
func (a Access) configFor(addr string) *tls.Config {
	config := a.TLS.Clone()
	config.DynamicRecordSizingDisabled = true // sends a pipeline as one TLS record, as OpenSSL does
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(addr)
		if a.name != "" && net.ParseIP(config.ServerName) != nil {
			config.ServerName = a.name
		}
	}
	return config
}

// Trouble is a connection error with a known cause.
type Trouble struct {
	Text string // cause and remedy
	Err  error
}

func (t *Trouble) Error() string { return t.Text }

func (t *Trouble) Unwrap() error { return t.Err }

// Explain replaces a connection error by a Trouble if it recognizes the cause, such as TLS on one side only or an
// untrusted certificate. It may connect again to find out.
func (a Access) Explain(ctx context.Context, addr string, err error) error {
	if known := (*Trouble)(nil); err == nil || errors.As(err, &known) {
		return err
	}
	if text := a.diagnose(ctx, addr, err); text != "" {
		return &Trouble{text, err}
	}
	return err
}

func (a Access) diagnose(ctx context.Context, addr string, err error) string {
	if a.TLS == nil {
		// A TLS server closes a plain connection or sends an alert, neither of which is a reply.
		if !isTimeout(err) && !syserr.Refused(err) && speaksTLS(ctx, addr) {
			return fmt.Sprintf("%s speaks TLS, not plain text: add --tls (and --cacert FILE), or use rediss://", addr)
		}
		return ""
	}
	var (
		noTLS     tls.RecordHeaderError
		authority x509.UnknownAuthorityError
		name      x509.HostnameError
		invalid   x509.CertificateInvalidError
	)
	alert := alertIn(err)
	if alert == "" && (syserr.Reset(err) || errors.Is(err, io.EOF)) {
		alert = a.alertOf(ctx, addr) // the reset that followed our data discarded the alert
	}
	switch {
	case errors.As(err, &noTLS), isTimeout(err) && speaksPlain(ctx, addr):
		return fmt.Sprintf("%s speaks plain text, not TLS: remove --tls, or use redis://", addr)
	case errors.As(err, &authority):
		by := "an authority"
		if authority.Cert != nil && authority.Cert.Issuer.String() != "" {
			by = fmt.Sprintf("%q", authority.Cert.Issuer)
		}
		return fmt.Sprintf(
			"the certificate of %s is signed by %s, which is not trusted: add --cacert FILE with that CA's "+
				"certificate, or --insecure to skip verification", addr, by)
	case errors.As(err, &name):
		return fmt.Sprintf(
			"the certificate of %s is for another name (%v): add --sni NAME, or add --cacert FILE to trust every "+
				"certificate of its CA", addr, err)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return fmt.Sprintf(
			"the certificate of %s is only valid from %s to %s: renew it, or add --insecure to skip verification",
			addr,
			invalid.Cert.NotBefore.Format(time.RFC3339), invalid.Cert.NotAfter.Format(time.RFC3339))
	case (strings.Contains(alert, "certificate") || strings.Contains(alert, "handshake failure")) &&
		len(a.TLS.Certificates) == 0:
		return fmt.Sprintf("%s requires a client certificate (%s): add --cert FILE --key FILE", addr, alert)
	case strings.Contains(alert, "certificate"):
		return fmt.Sprintf("%s rejected the client certificate: %s", addr, alert)
	}
	return ""
}

func isTimeout(err error) bool {
	var timeout net.Error
	return errors.Is(err, context.DeadlineExceeded) || errors.As(err, &timeout) && timeout.Timeout()
}

// alertIn returns the TLS alert with which the server ended a handshake, or "".
func alertIn(err error) string {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "remote error" {
		return op.Err.Error()
	}
	return ""
}

// alertOf connects without sending data, so that an alert after the handshake can be read.
func (a Access) alertOf(ctx context.Context, addr string) string {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	plain, err := Access{}.Dial(ctx, addr)
	if err != nil {
		return ""
	}
	defer plain.Close()
	secured := tls.Client(plain, a.configFor(addr))
	if err = secured.HandshakeContext(ctx); err == nil {
		deadline, _ := ctx.Deadline()
		secured.SetReadDeadline(deadline)
		_, err = secured.Read(make([]byte, 1))
	}
	return alertIn(err)
}

// speaksTLS reports whether the server answers a TLS handshake, even if it refuses it.
func speaksTLS(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	conn, err := Access{}.Dial(ctx, addr)
	if err != nil {
		return false
	}
	defer conn.Close()
	err = tls.Client(conn, &tls.Config{InsecureSkipVerify: true}).HandshakeContext(ctx)
	return err == nil || alertIn(err) != ""
}

// speaksPlain reports whether the server answers PING in plain text.
func speaksPlain(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), probeLimit)
	defer cancel()
	conn, err := Access{}.Dial(ctx, addr)
	if err != nil {
		return false
	}
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	conn.SetDeadline(deadline)
	first := make([]byte, 1)
	if _, err := io.WriteString(conn, "PING\r\n"); err != nil {
		return false
	}
	_, err = io.ReadFull(conn, first)
	return err == nil && (first[0] == '+' || first[0] == '-')
}

// Refused explains an error reply to AUTH or to the first command.
func (a Access) Refused(addr, reply string) error {
	who := "the default user"
	if a.User != "" {
		who = "user " + a.User
	}
	code, _, _ := strings.Cut(reply, " ")
	text := fmt.Sprintf("%s refused to authenticate %s: %s", addr, who, a.HideIn(reply))
	switch code {
	case "WRONGPASS":
		text = fmt.Sprintf(
			"%s rejected the password of %s (WRONGPASS): set the password with REDISCLI_AUTH, --askpass or --pass, "+
				"and the user with --user", addr, who)
	case "NOAUTH":
		text = fmt.Sprintf(
			"%s asks for a password: set it with REDISCLI_AUTH, --askpass or --pass, and an ACL user with --user", addr)
	}
	return &Trouble{text, nil}
}
