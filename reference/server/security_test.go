package server

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/ports"
)

// makeCertificates creates an authority with certificates.
func makeCertificates(t *testing.T) Certificates {
	t.Helper()
	c, err := MakeCertificates(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// startSecured starts a node that accepts only TLS.
func startSecured(t *testing.T, portable bool, c Certificates, more ...string) *Server {
	t.Helper()
	args := []string{"--cluster-enabled", "no", "--port", "0", "--tls-port", strconv.Itoa(ports.ForTest(t)),
		"--tls-cert-file", c.Node, "--tls-key-file", c.NodeKey, "--tls-ca-cert-file", c.Authority}
	return startServer(t, portable, t.TempDir(), append(args, more...)...)
}

// clientOf returns the configuration of a client, with a certificate if its files are given.
func clientOf(t *testing.T, c Certificates, certificate, key string) *tls.Config {
	t.Helper()
	authority, err := os.ReadFile(c.Authority)
	if err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(authority)
	if certificate != "" {
		pair, err := tls.LoadX509KeyPair(certificate, key)
		if err != nil {
			t.Fatal(err)
		}
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	return config
}

func dialSecured(t *testing.T, s *Server, config *tls.Config) *client {
	t.Helper()
	conn, err := tls.Dial("tcp", s.Addr(), config)
	if err != nil {
		t.Fatal(err)
	}
	return newClient(t, conn)
}

func TestSecuredRequestsOfEverySize(t *testing.T) {
	c := makeCertificates(t)
	onEveryLoop(t, func(t *testing.T, portable bool) {
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			config := clientOf(t, c, c.Client, c.ClientKey)
			config.MaxVersion = version
			client := dialSecured(t, startSecured(t, portable, c), config)
			for _, size := range []int{0, 1, 1000, 64 << 10, 64<<10 + 1, 8 << 20} {
				value := strings.Repeat("x", size)
				client.do(t, "+OK", "SET", "key", value)
				client.do(t, value, "GET", "key")
			}
			// more than fits in socket buffers, read late
			const requests = 300
			value := strings.Repeat("v", 100_000)
			client.do(t, "+OK", "SET", "key", value)
			go io.WriteString(client.conn, strings.Repeat("GET key\r\n", requests)+"QUIT\r\n")
			time.Sleep(50 * time.Millisecond)
			for i := range requests {
				if got := client.reply(t); got != value {
					t.Fatalf("reply %d is %d bytes that begin %.20q", i, len(got), got)
				}
			}
			// without close_notify this would be an error
			if rest, err := io.ReadAll(client.reader); string(rest) != "+OK\r\n" || err != nil {
				t.Errorf("the end is %q, %v", rest, err)
			}
		}
	})
}

// TestWhoMayConnect tests tls-auth-clients yes, optional and no, with clients that have or lack a certificate.
func TestWhoMayConnect(t *testing.T) {
	ours, foreign := makeCertificates(t), makeCertificates(t)
	onEveryLoop(t, func(t *testing.T, portable bool) {
		s := startSecured(t, portable, ours)
		admin := dialSecured(t, s, clientOf(t, ours, ours.Client, ours.ClientKey))
		for _, policy := range []string{"yes", "optional", "no"} {
			admin.do(t, "+OK", "CONFIG", "SET", "tls-auth-clients", policy)
			for name, may := range map[string]string{"without": "optional no", "own": "yes optional no",
				"foreign": "no"} {
				files := map[string][2]string{"own": {ours.Client, ours.ClientKey},
					"foreign": {foreign.Client, foreign.ClientKey}}[name]
				conn, err := tls.Dial("tcp", s.Addr(), clientOf(t, ours, files[0], files[1]))
				if err == nil { // in TLS 1.3 the client learns only later that its certificate was rejected
					io.WriteString(conn, "PING\r\n")
					_, err = io.ReadFull(conn, make([]byte, len("+PONG\r\n")))
					conn.Close()
				}
				if want := slices.Contains(strings.Fields(may), policy); want != (err == nil) {
					t.Errorf("tls-auth-clients %s, certificate %s: %v", policy, name, err)
				}
			}
		}
	})
}

// TestCertificatesAreReplaced changes the certificate of a node while clients use it.
func TestCertificatesAreReplaced(t *testing.T) {
	first, second := makeCertificates(t), makeCertificates(t)
	onEveryLoop(t, func(t *testing.T, portable bool) {
		s := startSecured(t, portable, first)
		old := dialSecured(t, s, clientOf(t, first, first.Client, first.ClientKey))
		old.do(t, "+OK", "SET", "key", "value")
		if got := old.ask(t, "CONFIG", "SET", "tls-cert-file", second.Node); !strings.Contains(got,
			"Unable to update TLS configuration") {
			t.Errorf("a certificate without its key: %s", got)
		}
		dialSecured(t, s, clientOf(t, first, first.Client, first.ClientKey)).do(t, "value", "GET", "key")
		old.do(t, "+OK", "CONFIG", "SET", "tls-cert-file", second.Node, "tls-key-file", second.NodeKey,
			"tls-ca-cert-file", second.Authority)
		old.do(t, "value", "GET", "key")
		dialSecured(t, s, clientOf(t, second, second.Client, second.ClientKey)).do(t, "value", "GET", "key")
		if conn, err := tls.Dial("tcp", s.Addr(), clientOf(t, first, first.Client, first.ClientKey)); err == nil {
			conn.Close()
			t.Error("the node still shows its old certificate")
		}
	})
}

// TestPortForTLSIsOpened enables and disables TLS at run time.
func TestPortForTLSIsOpened(t *testing.T) {
	c := makeCertificates(t)
	onEveryLoop(t, func(t *testing.T, portable bool) {
		s := startServer(t, portable, t.TempDir(), "--cluster-enabled", "no")
		plain, port := dial(t, s), strconv.Itoa(ports.ForTest(t))
		if got := plain.ask(t, "CONFIG", "SET", "tls-port", port); !strings.Contains(got,
			"Unable to update TLS configuration") {
			t.Errorf("a port for TLS without certificates: %s", got)
		}
		plain.do(t, "+OK", "CONFIG", "SET", "tls-port", port, "tls-cert-file", c.Node, "tls-key-file", c.NodeKey,
			"tls-ca-cert-file", c.Authority)
		conn, err := tls.Dial("tcp", "127.0.0.1:"+port, clientOf(t, c, c.Client, c.ClientKey))
		if err != nil {
			t.Fatal(err)
		}
		secured := newClient(t, conn)
		secured.do(t, "+PONG", "PING")
		plain.do(t, "+OK", "CONFIG", "SET", "tls-port", "0")
		secured.do(t, "+PONG", "PING")
		if conn, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			conn.Close()
			t.Error("the port is still open")
		}
	})
}

// TestOtherPortStaysOpen: while the port for TLS opens, moves and closes, nobody is refused at the other one.
func TestOtherPortStaysOpen(t *testing.T) {
	c := makeCertificates(t)
	onEveryLoop(t, func(t *testing.T, portable bool) {
		s := startServer(t, portable, t.TempDir(), "--cluster-enabled", "no", "--tls-cert-file", c.Node,
			"--tls-key-file", c.NodeKey, "--tls-ca-cert-file", c.Authority)
		changed := make(chan struct{})
		client, port := dial(t, s), strconv.Itoa(ports.ForTest(t))
		go func() {
			defer close(changed)
			for i := range 40 {
				if got := client.ask(t, "CONFIG", "SET", "tls-port", []string{port, "0"}[i%2]); got != "+OK" {
					t.Errorf("CONFIG SET tls-port gave %s", got)
				}
			}
		}()
		for {
			select {
			case <-changed:
				return
			default:
			}
			conn, err := net.Dial("tcp", s.Addr())
			if err != nil {
				t.Error(err)
				<-changed
				return
			}
			conn.Close()
		}
	})
}

// TestClientsThatDoNotShakeHands: clients that send nothing, or something else than TLS, do not block others.
func TestClientsThatDoNotShakeHands(t *testing.T) {
	c := makeCertificates(t)
	onEveryLoop(t, func(t *testing.T, portable bool) {
		s := startSecured(t, portable, c)
		dial(t, s) // without sending anything
		plain := dial(t, s)
		io.WriteString(plain.conn, "PING\r\n")
		plain.conn.SetReadDeadline(time.Now().Add(20 * time.Second))
		if rest, err := io.ReadAll(plain.conn); errors.Is(err, os.ErrDeadlineExceeded) ||
			bytes.Contains(rest, []byte("PONG")) {
			t.Errorf("a client without TLS got %q, %v", rest, err)
		}
		client := dialSecured(t, s, clientOf(t, c, c.Client, c.ClientKey))
		client.do(t, "+PONG", "PING")
		var busy atomic.Bool
		busy.Store(true)
		go func() { // clients that connect and disconnect
			for busy.Load() {
				if conn, err := net.Dial("tcp", s.Addr()); err == nil {
					conn.Write([]byte{22, 3, 1})
					conn.Close()
				}
			}
		}()
		for range 300 {
			client.do(t, "+PONG", "PING")
		}
		busy.Store(false)
	})
}

func TestProtectedBusNeedsTLS(t *testing.T) {
	c := makeCertificates(t)
	client := dial(t, startServer(t, false, t.TempDir(), "--cluster-enabled", "yes", "--"+busGuard, "no",
		"--tls-cert-file", c.Node, "--tls-key-file", c.NodeKey, "--tls-ca-cert-file", c.Authority))
	for _, step := range [][2]string{
		{busGuard + " yes", "can't enable " + busGuard},
		{busGuard + " yes tls-cluster yes", "+OK"},
		{"tls-cluster no", "can't disable tls-cluster"},
		{"tls-cluster no " + busGuard + " no", "+OK"},
	} {
		if got := client.ask(t, strings.Fields("CONFIG SET "+step[0])...); !strings.Contains(got, step[1]) {
			t.Errorf("CONFIG SET %s gave %s, want %s", step[0], got, step[1])
		}
	}
}

func TestTLSThatIsNotConfigured(t *testing.T) {
	c := makeCertificates(t)
	with := func(more ...string) []string {
		return append([]string{"--cluster-enabled", "no", "--tls-port", "1", "--tls-cert-file", c.Node,
			"--tls-key-file", c.NodeKey, "--tls-ca-cert-file", c.Authority}, more...)
	}
	for want, args := range map[string][]string{
		"No tls-cert-file configured!":            {"--tls-port", "1"},
		"No tls-key-file configured!":             {"--tls-port", "1", "--tls-cert-file", c.Node},
		"Either tls-ca-cert-file or":              with("--tls-ca-cert-file", ""),
		"Invalid tls-protocols specified (SSLv3)": with("--tls-protocols", "SSLv3"),
		"Failed to configure ciphers: NO-SUCH":    with("--tls-ciphers", "NO-SUCH"),
		"there is no certificate in " + c.NodeKey: with("--tls-ca-cert-file", c.NodeKey),
		"no-such-file":                            with("--tls-cert-file", "no-such-file"),
		"does not match":                          with("--tls-cert-file", c.Client),
		"it needs a password, and none is":        with("--tls-key-file", testKey(t, "key-pkcs8.pem")),
		"the password is wrong": with("--tls-key-file", testKey(t, "key-pkcs8.pem"),
			"--tls-key-file-pass", "wrong"),
		"convert it with openssl pkcs8": with("--tls-key-file", testKey(t, "key-scrypt.pem"),
			"--tls-key-file-pass", "secret"),
		"allows no cluster bus without TLS":         {"--" + busGuard, "yes"},
		"port and tls-port are 0: a node":           {"--port", "0"},
		"10000 above the port that tls-cluster":     with("--cluster-enabled", "yes", "--port", "0"),
		"Failed to configure CA certificate(s) fil": with("--tls-ca-cert-dir", "no-such-folder"),
	} {
		s, err := Start(Options{Config: parse(t, t.TempDir(),
			append([]string{"--cluster-enabled", "yes"}, args...)...)})
		if err == nil {
			s.Kill()
			t.Errorf("%q: the node started", args)
		} else if !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", args, err, want)
		}
	}
}

func testKey(t *testing.T, name string) string {
	path, err := filepath.Abs(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// TestKeysWithAPassword loads encrypted keys written by OpenSSL.
func TestKeysWithAPassword(t *testing.T) {
	for _, name := range []string{"key-pkcs8.pem", "key-traditional.pem"} {
		text, err := os.ReadFile(testKey(t, name))
		if err != nil {
			t.Fatal(err)
		}
		key, err := openKey(text, "secret")
		if err != nil || bytes.Contains(key, []byte("ENCRYPTED")) || !bytes.Contains(key, []byte("PRIVATE KEY")) {
			t.Errorf("%s: %q, %v", name, key, err)
		}
		if _, err := openKey(text, "wrong"); err == nil {
			t.Errorf("%s is opened by any password", name)
		}
	}
}

// TestCipherLists parses cipher lists from redis.conf.
func TestCipherLists(t *testing.T) {
	for list, want := range map[string][]uint16{
		"ECDHE-RSA-AES128-GCM-SHA256": {tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256},
		"ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256": {tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
			tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256},
		"ECDHE+CHACHA20:!ECDSA":        {tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256},
		"ECDHE-RSA-AES128-SHA RC4-MD5": {tls.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA},
		"AES128-SHA:-AES":              {},
		"DHE-RSA-AES128-SHA":           {},
	} {
		if got := cipherSuites(list); !slices.Equal(got, want) {
			t.Errorf("%s: %x, want %x", list, got, want)
		}
	}
	if all := cipherSuites("DEFAULT:!MEDIUM"); len(all) != len(opensslNames) {
		t.Errorf("DEFAULT:!MEDIUM are %d ciphers of %d", len(all), len(opensslNames))
	}
}
