package docker

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The files have the format of `docker context create` and `docker context use`.
func TestDockerContext(t *testing.T) {
	config := t.TempDir()
	const colima = "f24fd3749c1368328e2b149bec149cb6795619f244c5b584e844961215dadd16" // SHA-256 of the name
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(config, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("contexts/meta/"+colima+"/meta.json",
		`{"Name":"colima","Metadata":{"Description":"colima"},"Endpoints":{"docker":{"Host":"unix:///home/me/.colima/default/docker.sock","SkipTLSVerify":false}}}`)
	for _, test := range []struct {
		config      string
		environment map[string]string
		want        string
	}{
		{"", nil, "map[]"},
		{`{"auths":{}}`, nil, "map[]"},
		{`{"currentContext":"default"}`, nil, "map[]"},
		{`{"currentContext":"colima"}`, nil, "map[DOCKER_HOST:unix:///home/me/.colima/default/docker.sock]"},
		{"", map[string]string{"DOCKER_CONTEXT": "colima"},
			"map[DOCKER_HOST:unix:///home/me/.colima/default/docker.sock]"},
		{`{"currentContext":"colima"}`, map[string]string{"DOCKER_CONTEXT": "default"}, "map[]"},
		{`{"currentContext":"colima"}`, map[string]string{"DOCKER_HOST": "unix:///var/run/docker.sock"}, "map[]"},
		{`{"currentContext":"gone"}`, nil, `unknown docker context "gone"`},
		{`{"currentContext`, nil, "config.json: unexpected end"},
	} {
		os.Remove(filepath.Join(config, "config.json"))
		if test.config != "" {
			write("config.json", test.config)
		}
		name, err := chosenContext(func(variable string) string { return test.environment[variable] }, config)
		var got map[string]string
		if err == nil {
			got, err = environmentOf(name, config)
		}
		if text := fmt.Sprint(got, err); !strings.Contains(text, test.want) {
			t.Errorf("%+v: %s", test, text)
		}
	}
}
