package main

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
)

// asProgram is the variable that makes this test the program itself.
const asProgram = "CLUSTERSPEC_TEST_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
	}
	os.Exit(m.Run())
}

// fixedReplyServer starts a server that gives every request the same reply, or none for "", and returns its address.
func fixedReplyServer(t *testing.T, words string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				request := make([]byte, 1<<16)
				for {
					if _, err := conn.Read(request); err != nil {
						return
					}
					if _, err := io.WriteString(conn, words); err != nil {
						return
					}
				}
			}()
		}
	}()
	return listener.Addr().String()
}

// closedPort is an address of this machine where nobody listens.
func closedPort(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().String()
}

// No command exits with 0 or reports success without a working server. steps/cli tests the commands that start one.
func TestNoCommandSucceedsWithoutAServer(t *testing.T) {
	needs.Time(t)
	ways := map[string]string{
		"nobody listens there": closedPort(t),
		"it is no RESP":        fixedReplyServer(t, "HTTP/1.1 400 Bad Request\r\n\r\n"),
		"it says yes to all":   fixedReplyServer(t, "+OK\r\n"),
		"it knows no command":  fixedReplyServer(t, "-ERR unknown command\r\n"),
		"it never answers":     fixedReplyServer(t, ""),
	}
	plan := func(addr string) string {
		file := filepath.Join(t.TempDir(), "plan.yaml")
		text := fmt.Sprintf("addrs: [%q]\nrate: 100\nduration: 1s\nkeys: 10\nstart: %s\n", addr,
			time.Now().Add(time.Minute).Format(time.RFC3339))
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return file
	}
	gates := filepath.Join(t.TempDir(), "gates.yaml")
	if err := os.WriteFile(gates,
		[]byte("gates:\n- {name: reads, series: get-p1, metric: throughput, ratio: at least 0.1}\n"),
		0o644); err != nil {
		t.Fatal(err)
	}
	for way, addr := range ways {
		_, port, _ := net.SplitHostPort(addr)
		for _, args := range [][]string{
			{"check", addr, "--timeout", "500ms"},
			{"check", addr, "--timeout", "500ms", "--json"},
			{"check", addr, "--timeout", "500ms", "--prometheus"},
			{"check", addr, "--timeout", "500ms", "--lose", "node:" + addr},
			{"cluster", "check", "--port", port},
			{"ctl", "info", "--address", "http://" + addr},
			{"ctl", "nodes", "--address", "http://" + addr},
			{"run", "--target", "addr:" + addr, "--own-keys", "--no-report"},
			{"run", "--target", "addr:" + addr, "--destructive", "--id", "distribution/slot/1", "--no-report"},
			{"run", "--target", "addr:" + addr, "--tls", "--insecure", "--no-report"},
			{"ladder", "--target", "addr:" + addr, "--destructive"},
			{"bench", "--target", "addr:" + addr, "--part", "serving", "--workload", "get", "--duration", "3s",
				"--sweep=false"},
			{"bench", "--target", "reference", "--target", "addr:" + addr, "--part", "figures", "--figures",
				"redirection"},
			{"bench", "worker", plan(addr), "--destructive"},
			{"bench", "gate", "--file", gates, "--target", "reference", "--target", "addr:" + addr, "--destructive",
				"--budget", "3s"},
		} {
			t.Run(way+"/"+strings.Join(args[:2], " "), func(t *testing.T) {
				t.Parallel()
				cmd := exec.Command(os.Args[0], args...)
				cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), asProgram+"=1")
				var out bytes.Buffer
				cmd.Stdout, cmd.Stderr = &out, &out
				if err := cmd.Start(); err != nil {
					t.Fatal(err)
				}
				patience := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Signal(os.Interrupt) })
				defer patience.Stop()
				_ = cmd.Wait()
				code := cmd.ProcessState.ExitCode()
				isGood := func(words string) bool { return strings.Contains(out.String(), words) }
				if code == reports.ExitExpected ||
					slices.ContainsFunc([]string{"as declared", "healthy:", "healthy 1\n", "reached"}, isGood) {
					t.Errorf("clusterspec %q: exit %d\n%s", args, code, &out)
				}
				if code == reports.ExitUsage || out.Len() == 0 {
					t.Errorf("clusterspec %q does not get to its server: exit %d\n%s", args, code, &out)
				}
			})
		}
	}
}

// A controller waits for its cluster: it goes on running, and says to whoever asks that it is of no use yet.
func TestControllerWithoutACluster(t *testing.T) {
	for way, words := range map[string]string{
		"it is no RESP":        "HTTP/1.1 400 Bad Request\r\n\r\n",
		"it says yes to all":   "+OK\r\n",
		"it knows no command":  "-ERR unknown command\r\n",
		"it never answers":     "",
		"nobody listens there": "closed",
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			addr := closedPort(t)
			if words != "closed" {
				addr = fixedReplyServer(t, words)
			}
			api := closedPort(t)
			cmd := exec.Command(os.Args[0], "control", "--cluster", addr, "--listen", api, "--dir", t.TempDir())
			cmd.Env = append(os.Environ(), asProgram+"=1")
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			defer cmd.Wait()
			defer cmd.Process.Kill()
			status, answer := 0, ""
			for deadline := time.Now().Add(time.Minute); status == 0 &&
				time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
				if reply, err := http.Get("http://" + api + "/readyz"); err == nil {
					text, _ := io.ReadAll(reply.Body)
					reply.Body.Close()
					status, answer = reply.StatusCode, string(text)
				}
			}
			if status != http.StatusServiceUnavailable {
				t.Errorf("/readyz: %d %s", status, answer)
			}
			ask := exec.Command(os.Args[0], "ctl", "info", "--address", "http://"+api)
			ask.Env = cmd.Env
			if told, err := ask.CombinedOutput(); err == nil {
				t.Errorf("clusterspec ctl info ends with 0:\n%s", told)
			}
		})
	}
}
