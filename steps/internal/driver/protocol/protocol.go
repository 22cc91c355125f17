// Package protocol has the lines that the harness and a driver exchange. docs/drivers.md defines them.
package protocol

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"sync"
)

// What a request does. All but the first two are also abilities.
const (
	Open        = "open"
	Call        = "call"
	Pipeline    = "pipeline"
	Transaction = "transaction"
	Subscribe   = "subscribe"
	Unsubscribe = "unsubscribe"
	Close       = "close"
)

// Listen is like Subscribe, for a plain channel, and need not be answered. Only the drivers that ship get it, when a
// server is judged. So it is with MSET, PUBLISH, Cert, Key, and a Password without a User.
const Listen = "listen"

// The other abilities.
const (
	Watch    = "watch"
	Script   = "script"
	Timeout  = "timeout"
	Replicas = "replicas"
	Login    = "login"
	TLS      = "tls"
	Threads  = "threads"
)

// Abilities lists all that a driver can name in its greeting.
var Abilities = []string{Pipeline, Transaction, Watch, Script, Subscribe, Unsubscribe, Close, Timeout, Replicas, Login,
	TLS, Threads}

// Greeting is the first line of a driver.
type Greeting struct {
	Library string   `json:"library"`
	Version string   `json:"version"`
	Can     []string `json:"can"`
	// AtMostOnce promises that the library never sends a write again that may have been executed.
	AtMostOnce bool `json:"atMostOnce,omitempty"`
	// SplitsTransactions says that the library, as documented, runs a transaction on each node with one of its keys.
	SplitsTransactions bool `json:"splitsTransactions,omitempty"`
	// Accepts has the names of the options that a user may give.
	Accepts []string `json:"accepts,omitempty"`
	// Options names the library's options that change its "retries" and its "recovery".
	Options map[string]string `json:"options,omitempty"`
}

// Request is a line of the harness.
type Request struct {
	ID int    `json:"id"`
	Do string `json:"do"`

	Seeds         []Seed         `json:"seeds,omitempty"`
	TimeoutMillis int            `json:"timeoutMillis,omitempty"`
	Replicas      bool           `json:"replicas,omitempty"`
	User          string         `json:"user,omitempty"`
	Password      string         `json:"password,omitempty"`
	CA            string         `json:"ca,omitempty"` // the file with the authority's certificate, for TLS
	Cert          string         `json:"cert,omitempty"`
	Key           string         `json:"key,omitempty"`
	Secured       *tls.Config    `json:"-"` // in place of the files, for a driver in the harness's process
	Options       map[string]any `json:"options,omitempty"`

	Commands [][]string `json:"commands,omitempty"`
	Watch    string     `json:"watch,omitempty"`
	Channel  string     `json:"channel,omitempty"`
	// Thread asks that the request runs beside those that follow.
	Thread bool `json:"thread,omitempty"`
}

// TLS returns the configuration that Open asks for, or nil.
func (r Request) TLS() (*tls.Config, error) {
	if r.CA == "" || r.Secured != nil {
		return r.Secured, nil
	}
	authority, err := os.ReadFile(r.CA)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(authority)
	return config, err
}

// Seed is the address of a node.
type Seed struct {
	Host string `json:"host"`
	Port int    `json:"port"`
}

func (s Seed) String() string { return net.JoinHostPort(s.Host, strconv.Itoa(s.Port)) }

// Line is a later line of a driver: an answer if it has an ID, and otherwise an event of a subscription.
type Line struct {
	ID int `json:"id,omitempty"`
	// Values has one for each command. That of a command which has failed alone is a Failed.
	Values []any   `json:"values,omitempty"`
	Error  *string `json:"error,omitempty"`

	Channel string  `json:"channel,omitempty"`
	Message *string `json:"message,omitempty"`
	Ended   *string `json:"ended,omitempty"`
}

// Failed returns the value of a command that has failed.
func Failed(err error) any { return map[string]any{"error": err.Error()} }

// Client is a library in Go. Do gets every request, beginning with Open, and may call tell at any later time.
type Client interface {
	Do(r Request, tell func(Line)) ([]any, error)
}

// Answer has a client carry out a request.
func Answer(c Client, r Request, tell func(Line)) {
	if values, err := c.Do(r, tell); err != nil {
		tell(Line{ID: r.ID, Error: new(err.Error())})
	} else {
		tell(Line{ID: r.ID, Values: values})
	}
}

// Serve is the loop of a driver in Go.
func Serve(in io.Reader, out io.Writer, g Greeting, c Client) error {
	var writing sync.Mutex
	lines := json.NewEncoder(out)
	tell := func(l Line) {
		writing.Lock()
		defer writing.Unlock()
		_ = lines.Encode(l) // if the harness is gone, the input ends too
	}
	if err := lines.Encode(g); err != nil {
		return err
	}
	for requests := json.NewDecoder(in); ; {
		var r Request
		if err := requests.Decode(&r); err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("reading a request: %w", err)
		}
		if r.Thread {
			go Answer(c, r, tell)
		} else {
			Answer(c, r, tell)
		}
	}
}

// Main is a driver in Go.
func Main(g Greeting, c Client) {
	if err := Serve(os.Stdin, os.Stdout, g, c); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}
