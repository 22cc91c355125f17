package control

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/server"
)

// client calls the API of a controller.
type client struct {
	http                  *http.Client
	address, tokenFile    string
	token                 string
	cacert, cert, key     string
	json                  bool
	out                   io.Writer       // for text; with --json it is discarded
	answer                json.RawMessage // the last that call has got
	force, dryRun, follow bool            // for requests that start an operation
	lost                  bool
	dropKeysOf            []string
	own                   ownController
}

// readCertificates sets up TLS if a flag asks for it.
func (c *client) readCertificates() error {
	if c.cacert == "" && c.cert == "" && c.key == "" {
		return nil
	}
	config := &tls.Config{}
	if c.cacert != "" {
		authority, err := server.ReadAuthority(c.cacert)
		if err != nil {
			return err
		}
		server.SignedBy(config, authority)
	}
	if c.cert != "" || c.key != "" {
		own, err := tls.LoadX509KeyPair(c.cert, c.key)
		if err != nil {
			return fmt.Errorf("--cert %s --key %s: %w", c.cert, c.key, err)
		}
		config.Certificates = []tls.Certificate{own}
	}
	c.http.Transport = &http.Transport{TLSClientConfig: config}
	c.address = "https://" + strings.TrimPrefix(strings.TrimPrefix(c.address, "http://"), "https://")
	return nil
}

func (c *client) readToken() error {
	c.token = os.Getenv("CLUSTERSPEC_TOKEN")
	if err := c.readCertificates(); err != nil {
		return err
	}
	if !strings.Contains(c.address, "://") {
		c.address = "http://" + c.address
	}
	if at, err := url.Parse(c.address); err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https" {
		return fmt.Errorf("--address %s is not an address: write HOST:PORT or http://HOST:PORT", c.address)
	}
	if c.tokenFile == "" {
		return nil
	}
	_, token, err := server.ReadTokens(c.tokenFile)
	c.token = token
	return err
}

// call sends a request and decodes the answer into a value. The last answer is what --json prints.
func (c *client) call(ctx context.Context, method, path string, body, into any) error {
	var data json.RawMessage
	if err := c.fetch(ctx, method, path, body, &data); err != nil {
		return err
	}
	c.answer = data
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s is not a controller: %w", c.address, err)
	}
	return nil
}

// fetch sends a request and decodes the answer into a value, unless that is nil.
func (c *client) fetch(ctx context.Context, method, path string, body, into any) error {
	var content io.Reader
	if body != nil {
		data, err := json.Marshal(body)
		if err != nil {
			return err
		}
		content = bytes.NewReader(data)
	}
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(c.address, "/")+path, content)
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return fmt.Errorf(
			"no controller answers at %s (start one with clusterspec control, or name it with --address): %w",
			c.address, err)
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode >= 400 {
		problem := &refusal{Status: response.StatusCode, document: data}
		if json.Unmarshal(data, problem) == nil && problem.Detail != "" {
			return problem
		}
		return fmt.Errorf("%s answers %s", c.address, response.Status)
	}
	if into == nil {
		return nil
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s is not a controller: %w", c.address, err)
	}
	return nil
}
