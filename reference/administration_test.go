package reference_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/reference"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

var administrations = flag.Int("administrations", 2, "how many sequences of commands TestAdministration draws")

// Each sequence runs on three primaries and two replicas.
const (
	administered       = 5
	commandsOfSequence = 30
)

// TestAdministration sends the same random commands to a cluster of the reference and to one of redis-server. It
// compares each reply, and after each CLUSTER command what all nodes know.
func TestAdministration(t *testing.T) {
	for seed := range *administrations {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			options := map[string]string{"cluster-node-timeout": "1500"}
			var servers []string
			for range administered {
				s := oracle.Start(t, "--cluster-enabled", "yes", "--cluster-node-timeout", "1500")
				servers = append(servers, net.JoinHostPort("127.0.0.1", strconv.Itoa(s.Port)))
			}
			options["compatibility"] = "redis-7.0"
			ours := reference.StartCluster(t, reference.Options{Nodes: administered, Config: options})
			a, b := administer(t, servers), administer(t, ours.Addrs())
			var log []string
			r := rand.New(rand.NewPCG(uint64(seed), 0))
			for range commandsOfSequence {
				node, words := r.IntN(administered), randomCommand(r)
				want, got := a.do(node, words...), b.do(node, words...)
				log = append(log, fmt.Sprintf("%c: %s: %s", 'A'+node, strings.Join(words, " "), want))
				if got != want {
					t.Fatalf("%s\nthe reference says %s", strings.Join(log, "\n"), got)
				}
				if words[0] == "CLUSTER" && !sameState(a, b) {
					t.Fatalf("%s\nredis-server:\n%s\nreference:\n%s", strings.Join(log, "\n"), a.state(), b.state())
				}
			}
		})
	}
}

// sameState waits until both clusters have the same state, and still have it a moment later.
func sameState(a, b *administration) bool {
	const patience, moment = 15 * time.Second, 150 * time.Millisecond
	equal := 0
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(moment) {
		equal++
		if a.state() != b.state() {
			equal = 0
		}
		if equal == 3 {
			return true
		}
	}
	return false
}

// randomCommand draws a command. "id 2" and "port 2" stand for those of a node.
func randomCommand(r *rand.Rand) []string {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	id, port := fmt.Sprint("id ", r.IntN(administered)), fmt.Sprint("port ", r.IntN(administered))
	key := func() string { return pick("hello", "{hello}2", "foo", "world", "alpha") }
	slots := func() string { return pick("866", "866", "12182", "9059", "0", "5460", "16383", "16384", "x") }
	commands := [][]string{
		{"CLUSTER", "SETSLOT", slots(), "MIGRATING", id}, {"CLUSTER", "SETSLOT", slots(), "IMPORTING", id},
		{"CLUSTER", "SETSLOT", slots(), "NODE", id}, {"CLUSTER", "SETSLOT", slots(), "STABLE"},
		{"CLUSTER", "ADDSLOTS", slots(), slots()}, {"CLUSTER", "DELSLOTS", slots()},
		{"CLUSTER", "ADDSLOTSRANGE", slots(), slots()}, {"CLUSTER", "DELSLOTSRANGE", slots(), slots()},
		{"CLUSTER", "REPLICATE", id}, {"CLUSTER", "MEET", "127.0.0.1", port},
		{"CLUSTER", "RESET", pick("SOFT", "HARD", "x")}, {"CLUSTER", "FAILOVER", pick("TAKEOVER", "x")},
		{"CLUSTER", "COUNTKEYSINSLOT", slots()}, {"CLUSTER", "GETKEYSINSLOT", slots(), pick("-1", "0", "3")},
		{"SET", key(), "1"}, {"SET", key(), "2"}, {"GET", key()}, {"GET", key()}, {"DEL", key()},
		{"MGET", key(), key()}, {"MSET", key(), "1", key(), "2"}, {"ASKING"}, {"READONLY"}, {"READWRITE"}, {"FLUSHALL"},
		{"MIGRATE", "127.0.0.1", port, key(), "0", "1000"}, {"EVAL", "return redis.call('GET', KEYS[1])", "1", key()},
	}
	return commands[r.IntN(len(commands))]
}

// administration is a cluster whose nodes are called A, B, C, ... in replies, whatever their ids and ports are.
type administration struct {
	t       *testing.T
	clients []*redis.Client // one connection each, since ASKING and READONLY belong to a connection
	ports   []string
	ids     []string
	names   []string // pairs for strings.NewReplacer, with all ids that the nodes ever had
}

// administer forms the cluster: three primaries, the others are replicas.
func administer(t *testing.T, addrs []string) *administration {
	a := &administration{t: t, ids: make([]string, len(addrs))}
	for i, addr := range addrs {
		client := redis.NewClient(&redis.Options{Addr: addr, PoolSize: 1, MaxRetries: -1, DisableIdentity: true,
			Protocol: 2, ReadTimeout: time.Minute})
		t.Cleanup(func() { client.Close() })
		_, port, _ := net.SplitHostPort(addr)
		a.clients, a.ports = append(a.clients, client), append(a.ports, port)
		a.names = append(a.names, ":"+port, fmt.Sprintf(":<%c>", 'A'+i))
	}
	a.learnIDs()
	first := []string{"0", "5461", "10923", "16384"}
	for i := range addrs {
		a.do(i, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		a.do(0, "CLUSTER", "MEET", "127.0.0.1", fmt.Sprint("port ", i))
		if i < len(first)-1 {
			last, _ := strconv.Atoi(first[i+1])
			a.do(i, "CLUSTER", "ADDSLOTSRANGE", first[i], strconv.Itoa(last-1))
		}
	}
	known := func() bool {
		state := a.state()
		return strings.Count(state, "10923-16383") == len(addrs) &&
			strings.Count(state, "cluster_state:ok") == len(addrs)
	}
	eventually(t, "all nodes know each other", known)
	for i := len(first) - 1; i < len(addrs); i++ {
		a.do(i, "CLUSTER", "REPLICATE", fmt.Sprint("id ", i-len(first)+1))
	}
	eventually(t, "the replicas are known", func() bool {
		return strings.Count(a.state(), "slave") == len(addrs)*(len(addrs)-len(first)+1)
	})
	return a
}

func (a *administration) learnIDs() {
	for i := range a.clients {
		if id := a.do(i, "CLUSTER", "MYID"); id != a.ids[i] && !strings.HasPrefix(id, "<") {
			a.ids[i] = id
			a.names = append(a.names, id, fmt.Sprintf("<%c>", 'A'+i))
		}
	}
}

// do sends a command and returns the reply or error.
func (a *administration) do(node int, words ...string) string {
	a.t.Helper()
	var args []any
	for _, word := range words {
		var n int
		if _, err := fmt.Sscanf(word, "id %d", &n); err == nil {
			word = a.ids[n]
		} else if _, err := fmt.Sscanf(word, "port %d", &n); err == nil {
			word = a.ports[n]
		}
		args = append(args, word)
	}
	reply, err := a.clients[node].Do(a.t.Context(), args...).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		reply = err
	}
	return strings.NewReplacer(a.names...).Replace(fmt.Sprint(reply))
}

// passing matches what depends on time in a line of CLUSTER NODES: the bus port, suspicion, times and epoch.
var passing = regexp.MustCompile(`@\d+|,fail\?|( \d+){3} `)

// state returns what each node knows of the cluster, and how many keys it has.
func (a *administration) state() string {
	a.learnIDs()
	var all []string
	for i := range a.clients {
		lines := strings.Split(passing.ReplaceAllString(a.do(i, "CLUSTER", "NODES"), " "), "\n")
		lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, "handshake") })
		slices.Sort(lines)
		health, _, _ := strings.Cut(a.do(i, "CLUSTER", "INFO"), "\r\n")
		all = append(all, fmt.Sprintf("%c: %s, %s keys", 'A'+i, health, a.do(i, "DBSIZE")), strings.Join(lines, "\n"))
	}
	return strings.Join(all, "\n")
}
