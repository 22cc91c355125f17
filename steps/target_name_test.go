package steps

import "testing"

func TestNamesOfPrograms(t *testing.T) {
	for line, want := range map[string]string{
		"./my-server --port {port}":                       "my-server",
		"/opt/redis/bin/redis-server":                     "redis-server",
		"env CONFIG={conf} godis":                         "godis",
		"python3 -u ./server.py {port}":                   "server.py",
		"env 'MODE=a b' /usr/bin/python3.11 tiny.py 1":    "tiny.py",
		"java -Xmx1g -jar build/server.jar --port {port}": "server.jar",
		"python3": "python3",
	} {
		if got := programOf(line); got != want {
			t.Errorf("%s: %q and not %q", line, got, want)
		}
	}
}
