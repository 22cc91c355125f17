package access

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

// defaultPort is the port of a URL without one.
const defaultPort = "6379"

// schemes are the URL schemes of redis-cli and valkey-cli; true means TLS.
var schemes = map[string]bool{"redis": false, "rediss": true, "valkey": false, "valkeys": true}

// nextURL is a comma that separates two URLs, not two addresses within one.
var nextURL = regexp.MustCompile(`(,\s*)((?:redis|valkey)s?://)`)

// IsURL reports whether a text begins with one of the schemes.
func IsURL(text string) bool {
	scheme, _, found := strings.Cut(text, "://")
	_, known := schemes[strings.ToLower(scheme)]
	return found && known
}

// Parse reads host:port or a URL, or several separated by commas. Settings in a URL override the defaults. All
// addresses of a list share one Access.
//
// Errors never contain a password.
func Parse(text string, otherwise Access) (addrs []string, a Access, err error) {
	a = otherwise
	parts := strings.Split(nextURL.ReplaceAllString(text, "\n$2"), "\n")
	for i, part := range parts {
		own, hosts, err := parseURL(strings.TrimSpace(part), otherwise)
		if err != nil {
			return nil, Access{}, err
		}
		if i > 0 && (own.User != a.User || own.Password != a.Password || (own.TLS == nil) != (a.TLS == nil)) {
			return nil, Access{},
				fmt.Errorf("%s: all URLs of a cluster must have the same scheme, user and password", Hide(text))
		}
		a = own
		addrs = append(addrs, hosts...)
	}
	a.name = commonName(addrs)
	return addrs, a, nil
}

// commonName is the host name that all addresses share; "" if they differ or it is an IP address.
func commonName(addrs []string) (name string) {
	for i, addr := range addrs {
		host, _, _ := net.SplitHostPort(addr)
		if i > 0 && host != name || net.ParseIP(host) != nil {
			return ""
		}
		name = host
	}
	return name
}

// parseURL reads one URL or plain address; either may list several addresses.
func parseURL(text string, otherwise Access) (a Access, addrs []string, err error) {
	a = otherwise
	rest := text
	scheme, inURL, isURL := strings.Cut(text, "://")
	if isURL {
		rest = inURL
		secured, known := schemes[strings.ToLower(scheme)]
		if !known {
			return a, nil, fmt.Errorf("%s: a URL must begin with redis:// or, for TLS, with rediss://", Hide(text))
		}
		switch {
		case secured && a.TLS == nil:
			a.TLS = &tls.Config{}
		case !secured && a.TLS != nil:
			return a, nil, fmt.Errorf("%s: redis:// is plain text: use rediss://, or remove --tls", Hide(text))
		}
		if at := strings.LastIndex(rest, "@"); at >= 0 {
			if err := a.login(rest[:at]); err != nil {
				return a, nil, fmt.Errorf("%s: %w", Hide(text), err)
			}
			rest = rest[at+1:]
		}
		host, path, _ := strings.Cut(rest, "/")
		if database := strings.Trim(path, "/"); database != "" && database != "0" {
			return a, nil, fmt.Errorf("%s: a cluster only has database 0", Hide(text))
		}
		rest = host
	}
	for _, addr := range strings.Split(rest, ",") {
		addr, err := parseAddr(strings.TrimSpace(addr), isURL)
		if err != nil {
			return a, nil, err
		}
		addrs = append(addrs, addr)
	}
	return a, addrs, nil
}

// login reads the part before the @. As in redis-cli, a single word is the password. An empty password means that a
// flag or variable provides it.
func (a *Access) login(text string) error {
	user, password, both := strings.Cut(text, ":")
	if !both {
		user, password = "", user
	}
	user, userErr := url.PathUnescape(user)
	password, passwordErr := url.PathUnescape(password)
	if userErr != nil || passwordErr != nil {
		return errors.New("a % in a user name or password must be written as %25")
	}
	a.User = cmp.Or(user, a.User)
	a.Password = cmp.Or(Secret(password), a.Password)
	return nil
}

// parseAddr returns host:port. Only a URL may omit the port.
func parseAddr(text string, isURL bool) (string, error) {
	host, port, err := net.SplitHostPort(text)
	if err != nil && isURL && text != "" {
		host, port, err = net.SplitHostPort(text + ":" + defaultPort)
	}
	if number, portErr := strconv.ParseUint(port, 10, 16); err != nil || portErr != nil || host == "" || number == 0 ||
		strings.ContainsAny(host, "/@ ") {
		return "", fmt.Errorf("%q is not host:port", hideURL(text))
	}
	return net.JoinHostPort(host, port), nil
}
