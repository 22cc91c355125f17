package catalog

import (
	"net"
	"os/exec"
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/near"
)

// lowestPort distinguishes the port of a server (server:7000) from the tag of an image (redis:7).
const lowestPort = 1000

// image matches an image with a tag or digest, or with a folder: redis:7.4, valkey/valkey.
var image = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]*(:[0-9]+)?(/[a-z0-9._-]+)*([:@][A-Za-z0-9._:-]+)?$`)

// Meant returns the likely spelling of a mistyped target, or "". It is only shown to the user, never used as a target.
func Meant(spec string) string {
	spec = strings.TrimSpace(spec)
	if _, isForm := formOf(spec); isForm {
		return spec
	}
	if name, rest, found := strings.Cut(spec, "="); found && !strings.ContainsAny(name, " :") && rest != "" &&
		!strings.Contains(rest, "=") {
		if target := suggestWithoutPrefix(rest); target != "" {
			return name + "=" + target
		}
	}
	return suggestWithoutPrefix(spec)
}

func suggestWithoutPrefix(spec string) string {
	first, _, several := strings.Cut(spec, " ")
	_, notThere := exec.LookPath(first)
	switch {
	case spec == "":
		return ""
	case areAddresses(spec):
		return "addr:" + spec
	case strings.HasPrefix(first, ".") || strings.HasPrefix(first, "/") || strings.HasPrefix(first, "~"),
		several && notThere == nil:
		return "exec:" + spec
	case spec == "redis" || spec == "valkey":
		return spec + "-server"
	}
	if form := suggestPrefix(spec); form != "" {
		return form
	}
	switch {
	case strings.ContainsAny(spec, ":/@") && image.MatchString(spec):
		return "docker:" + spec
	case notThere == nil, several && strings.Contains(spec, "{"):
		return "exec:" + spec
	}
	return ""
}

// areAddresses reports whether a text is a list of addresses without its prefix addr:.
func areAddresses(spec string) bool {
	for _, addr := range strings.Split(spec, ",") {
		host, port, err := net.SplitHostPort(strings.TrimSpace(addr))
		number, notNumber := strconv.ParseUint(port, 10, 16)
		if err != nil || notNumber != nil || host == "" || strings.ContainsAny(host, " /") ||
			number < lowestPort && net.ParseIP(host) == nil {
			return false
		}
	}
	return true
}

// suggestPrefix corrects the prefix of a spec: refrence, dokcer:redis:7.4, exec ./my-server.
func suggestPrefix(spec string) string {
	var words []string
	for _, form := range Forms() {
		words = append(words, strings.TrimSuffix(form.prefix, ":"))
	}
	end := strings.IndexAny(spec, ": ")
	if end < 0 {
		return near.Word(spec, words)
	}
	word := near.Word(spec[:end], words)
	if _, isForm := formOf(word + ":"); !isForm {
		return ""
	}
	return word + ":" + strings.TrimSpace(spec[end+1:])
}

// Quoted quotes a target for the shell.
func Quoted(spec string) string {
	if strings.ContainsAny(spec, " {}'\"$&;|<>()*?\\") {
		return "'" + strings.ReplaceAll(spec, "'", `'\''`) + "'"
	}
	return spec
}
