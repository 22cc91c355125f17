package access

import (
	"bufio"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/term"
)

// maxPassword limits a password that is read from a pipe.
const maxPassword = 64 << 10

// variables are the environment variables from which redis-cli and valkey-cli take a password.
var variables = [...]string{"REDISCLI_AUTH", "VALKEYCLI_AUTH"}

// Flags are redis-cli's flags for connecting, with the same meaning.
type Flags struct {
	tls, insecure, askpass bool
	cacert, cert, key, sni string
	user, pass             string
	asked                  *Access // the result of the first call of Access, which may have prompted
}

// Add defines the flags.
func (f *Flags) Add(flags *pflag.FlagSet) {
	flags.BoolVar(&f.tls, "tls", false, "connect with TLS; implied by rediss://")
	flags.StringVar(&f.cacert, "cacert", "",
		"CA certificate file (default: the system's certificates)")
	flags.StringVar(&f.cert, "cert", "", "client certificate file")
	flags.StringVar(&f.key, "key", "", "client private key file")
	flags.StringVar(&f.sni, "sni", "", "TLS server name (SNI)")
	flags.BoolVar(&f.insecure, "insecure", false, "skip certificate verification")
	flags.StringVar(&f.user, "user", "", "ACL user name (default: the default user)")
	flags.StringVar(&f.pass, "pass", "", "password; use REDISCLI_AUTH instead to keep it out of the process list")
	flags.BoolVar(&f.askpass, "askpass", false, "prompt for the password")
}

// Access evaluates flags and variables. It reads the certificates and prompts for the password if asked to, but only
// once.
func (f *Flags) Access() (Access, error) {
	if f.asked != nil {
		return *f.asked, nil
	}
	a := Access{User: f.user}
	var err error
	if a.Password, err = f.password(); err != nil {
		return a, err
	}
	if a.TLS, err = f.config(); err != nil {
		return a, err
	}
	for _, file := range [][2]string{{"--cacert", f.cacert}, {"--cert", f.cert}, {"--key", f.key}, {"--sni", f.sni}} {
		if file[1] != "" {
			a.Files = append(a.Files, file[:]...)
		}
	}
	if f.insecure {
		a.Files = append(a.Files, "--insecure")
	}
	f.asked = &a
	return a, nil
}

func (f *Flags) password() (Secret, error) {
	switch {
	case f.pass != "" && f.askpass:
		return "", errors.New("cannot combine --pass with --askpass")
	case f.pass != "":
		return Secret(f.pass), nil
	case f.askpass:
		password, err := askPassword()
		if err == nil && password == "" {
			err = errors.New("--askpass: no password was given")
		}
		return Secret(password), err
	}
	return Secret(cmp.Or(os.Getenv(variables[0]), os.Getenv(variables[1]))), nil
}

// config is the TLS configuration; nil without TLS.
func (f *Flags) config() (*tls.Config, error) {
	if !f.tls && !f.insecure && f.cacert == "" && f.cert == "" && f.key == "" && f.sni == "" { // each implies TLS
		return nil, nil
	}
	config := &tls.Config{ServerName: f.sni, InsecureSkipVerify: f.insecure}
	if (f.cert == "") != (f.key == "") {
		return nil, errors.New("--cert and --key must be given together")
	}
	if f.cert != "" {
		pair, err := tls.LoadX509KeyPair(f.cert, f.key)
		if err != nil {
			return nil, fmt.Errorf("--cert %s --key %s: %w", f.cert, f.key, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	if f.cacert != "" && !f.insecure {
		pem, err := os.ReadFile(f.cacert)
		if err != nil {
			return nil, fmt.Errorf("--cacert: %w", err)
		}
		authorities := x509.NewCertPool()
		if !authorities.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("--cacert %s: no PEM certificate found",
				f.cacert)
		}
		Trust(config, authorities)
	}
	return config, nil
}

// Trust makes a client accept every certificate signed by these authorities, whatever its name, as redis-cli does:
// nodes announce addresses that the certificates of a cluster rarely name.
func Trust(config *tls.Config, authorities *x509.CertPool) {
	config.RootCAs, config.InsecureSkipVerify = authorities, true
	config.VerifyConnection = func(state tls.ConnectionState) error {
		intermediates := x509.NewCertPool()
		for _, c := range state.PeerCertificates[1:] {
			intermediates.AddCert(c)
		}
		_, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: authorities, Intermediates: intermediates})
		return err
	}
}

// askPassword reads a line from the terminal without echo.
func askPassword() (string, error) {
	fmt.Fprint(os.Stderr, "Please input password: ")
	if input := int(os.Stdin.Fd()); term.IsTerminal(input) {
		defer fmt.Fprintln(os.Stderr)
		password, err := term.ReadPassword(input)
		return string(password), err
	}
	line, err := bufio.NewReader(io.LimitReader(os.Stdin, maxPassword)).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("--askpass: %w", err)
	}
	return strings.TrimRight(line, "\r\n"), nil
}

// Lend defines the flags that do not exist yet, and returns a function that evaluates them. It only uses types of the
// standard library, for packages that may not import this one.
func Lend(flags *pflag.FlagSet) func() (config *tls.Config, user, password string, err error) {
	f, own := &Flags{}, pflag.NewFlagSet("", pflag.ContinueOnError)
	f.Add(own)
	own.VisitAll(func(flag *pflag.Flag) {
		if flags.Lookup(flag.Name) == nil {
			flags.AddFlag(flag)
		}
	})
	return func() (*tls.Config, string, string, error) {
		a, err := f.Access()
		return a.TLS, a.User, string(a.Password), err
	}
}
