package check

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/reference/control"
)

// slot has the keys with the tag first.
const slot = "3300"

// slotStories run with a user and a password, and with two databases where the server has them.
func slotStories(t *testing.T, spec string) {
	c := startCluster(t, t.Context(), spec, 4)
	c.form("no-replica", "full-coverage", "no-persistence")
	c.all("ACL", "SETUSER", "admin", "on", ">pass word", "~*", "&*", "+@all")
	c.all("CONFIG", "SET", "masteruser", "admin", "masterauth", "pass word")
	c.ctx = access.With(c.ctx, access.Access{User: "admin", Password: "pass word"})
	c.all("ACL", "SETUSER", "default", "off")

	owner, other, bystander := 0, 1, 2
	swap := func() { owner, other = other, owner }
	setSlot := func(node int, state string, with int) { c.do(node, "CLUSTER", "SETSLOT", slot, state, c.ids[with]) }
	open := func() { setSlot(other, "IMPORTING", owner); setSlot(owner, "MIGRATING", other) }
	stable := func(node int) { c.do(node, "CLUSTER", "SETSLOT", slot, "STABLE") }
	lastDB := "0"
	if !c.try(0, "SELECT", "1").IsError() {
		lastDB = "1"
	}
	// migrate sends some keys of the last database to a node.
	migrate := func(to, from, end int, options ...string) {
		host, port, _ := net.SplitHostPort(c.nodes[to].Addr())
		command := slices.Concat([]string{"MIGRATE", host, port, "", lastDB, "5000"}, options,
			[]string{"AUTH2", "admin", "pass word", "KEYS"})
		for i := from; i < end; i++ {
			command = append(command, first+strconv.Itoa(i))
		}
		if reply := c.send(c.nodes[owner].Addr(), []string{"SELECT", lastDB}, command); reply.IsError() {
			c.Fatal(reply)
		}
	}
	hidesKeys := numberIn(c.info(0, "redis_version")) >= 8.4 && strings.HasPrefix(spec, "exec:")
	toldFirst := "slots-unserved"
	if c.info(0, "server_name") == "valkey" { // whose target takes the slot by itself
		toldFirst = ""
	}
	var finish func()
	atomic := c.do(0, "COMMAND", "LIST", "FILTERBY", "PATTERN", "cluster|migrat*")
	if spec == server("") && len(atomic.Items) > 0 {
		c.tell(c.atomicStory())
	}
	c.tell(
		story{name: "a command for all nodes needs the password", want: "full-coverage", says: "REDISCLI_AUTH",
			typed: true, cause: func() { c.options.Accept = []string{"no-replica", "no-persistence"} },
			restore: func() { c.all("CONFIG", "SET", "cluster-require-full-coverage", "yes") }},
		story{name: "a slot with keys has no owner", want: "slots-unserved", typed: true,
			cause: func() { c.do(0, "CLUSTER", "DELSLOTS", "5", slot) }},
		// https://github.com/redis/redis/issues/3776: a migration was interrupted between its last steps.
		story{name: "two nodes redirect to each other", want: "slots-unserved", typed: true,
			cause: func() { c.do(1, "CLUSTER", "SETSLOT", "5461", "NODE", c.ids[0]) }},
		// https://github.com/redis/redis/issues/11304
		story{name: "slots are importing, and no key has moved", want: "slots-open", says: "STABLE", typed: true,
			cause: func() {
				setSlot(other, "IMPORTING", owner)
				c.do(other, "CLUSTER", "SETSLOT", "7", "IMPORTING", c.ids[0])
			}},
		// https://github.com/redis/redis/issues/1616: MIGRATE ran into its timeout.
		story{name: "keys are on both sides, some twice", want: "slots-open", typed: true, restore: swap,
			cause: func() {
				open()
				migrate(other, 0, 10)
				migrate(other, 10, 12, "COPY")
				c.set(place{lastDB, first + "10"}, "newer than its copy")
				c.set(place{"0", first + "new"}, "created on the target")
			}},
		story{name: "the source has forgotten the migration", want: "slots-open", typed: true, restore: swap,
			says:  "10 keys there that no client can read",
			cause: func() { open(); migrate(other, 0, 10); stable(owner) }},
		story{name: "the target has forgotten the migration", want: "slots-open", typed: true, restore: swap,
			cause: func() { open(); migrate(other, 0, 10); stable(other) }},
		story{name: "both have forgotten the migration", want: "keys-stray", says: "10 keys", typed: !hidesKeys,
			restore: swap, cause: func() { open(); migrate(other, 0, 10); stable(owner); stable(other) },
			byHand: func() {
				if hidesKeys {
					setSlot(other, "IMPORTING", owner)
					c.ctl("move", slot, "--to", c.ids[other])
				}
			}},
		story{name: "the source was told first", want: toldFirst, typed: toldFirst != "", restore: swap,
			cause: func() { c.hold(c.ids[other])(false); setSlot(owner, "NODE", other) }},
		story{name: "a third node is importing too", want: "slots-open", typed: true, restore: swap,
			cause: func() { open(); migrate(other, 0, 5); setSlot(bystander, "IMPORTING", owner) }},
		story{name: "two targets have keys", want: "slots-open", says: "no command is safe", restore: swap,
			cause: func() {
				open()
				setSlot(bystander, "IMPORTING", owner)
				migrate(other, 0, 5)
				migrate(bystander, 5, 6, "COPY")
			},
			byHand: func() {
				c.send(c.nodes[bystander].Addr(), []string{"SELECT", lastDB}, []string{"ASKING"},
					[]string{"DEL", first + "5"})
				stable(bystander)
				c.ctl("move", slot, "--to", c.ids[other])
			}},
		story{name: "a client is moving the slot", want: "slots-moving", says: "MIGRATE", restore: swap,
			cause: func() {
				open()
				ctx, stop := context.WithCancel(c.ctx)
				stopped := make(chan struct{})
				go func() {
					defer close(stopped)
					for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
						migrate(other, 0, 1, "COPY", "REPLACE")
					}
				}()
				finish = func() { stop(); <-stopped; c.ctl("move", slot, "--to", c.ids[other]) }
			},
			byHand: func() { finish() }},
		story{name: "a controller holds the slot", want: "slots-moving", says: "operation op-", restore: swap,
			cause:  func() { stop := c.hold(c.ids[other]); finish = func() { stop(true) } },
			byHand: func() { finish() }},
		story{name: "one shard has most slots", want: "uneven", typed: true,
			cause: func() { c.limit(func(l *Limits) { l.Uneven = 1.01 }); c.ctl("move", "0-99", "--to", c.ids[2]) }},
		story{name: "the source has failed over", want: "slots-open", typed: true,
			cause: func() {
				owner, other = 0, 1
				c.ctl("move", slot, "--to", c.ids[owner])
				open()
				migrate(other, 0, 10)
				c.do(3, "CLUSTER", "FAILOVER")
				c.until("it has failed over", func() bool { return c.info(owner, "role") == "slave" })
			}},
	)
}

// atomicStory starts an atomic migration whose snapshot never ends.
func (c *testCluster) atomicStory() story {
	node, start, cancel := 1, "MIGRATION IMPORT "+slot+" "+slot, "MIGRATION CANCEL ALL"
	if c.info(0, "server_name") == "valkey" {
		node, start, cancel = 0, "MIGRATESLOTS SLOTSRANGE "+slot+" "+slot+" NODE "+c.ids[1], "CANCELSLOTMIGRATIONS"
	}
	return story{name: "an atomic migration runs", want: "slots-moving", says: "atomic",
		cause: func() {
			c.all("CONFIG", "SET", "rdb-key-save-delay", "30000000")
			c.do(node, strings.Fields("CLUSTER "+start)...)
		},
		byHand: func() {
			c.do(node, strings.Fields("CLUSTER "+cancel)...)
			c.all("CONFIG", "SET", "rdb-key-save-delay", "0")
		}}
}

// ctl runs a command with a controller of its own.
func (c *testCluster) ctl(args ...string) {
	c.Helper()
	c.shell(strings.Join(slices.Concat([]string{os.Args[0], "ctl"}, args, []string{"--cluster", c.nodes[0].Addr()},
		access.Of(c.ctx).Flags()), " "))
}

// hold starts a controller that moves the keys of the slot and keeps it open. The result stops the controller, after
// it has completed the move if that is wanted.
func (c *testCluster) hold(to string) (stop func(complete bool)) {
	ctx, cancel := context.WithCancel(c.ctx)
	way, stopped := access.Of(c.ctx), make(chan error, 1)
	lines, out := io.Pipe()
	cmd := control.CommandWith("test", access.Lend)
	cmd.SetOut(out)
	cmd.SetArgs([]string{"--cluster", c.nodes[0].Addr(), "--listen", "127.0.0.1:0", "--dir", c.TempDir(),
		"--user", way.User, "--pass", string(way.Password)})
	go func() { stopped <- cmd.ExecuteContext(ctx); out.Close() }()
	line, _ := bufio.NewReader(lines).ReadString('\n')
	ctl := os.Args[0] + " ctl --address " + strings.TrimPrefix(strings.TrimSpace(line), "controller 1: ")
	c.shell("until " + ctl + " move " + slot + " --hold --to " + to + "; do sleep 0.1; done")
	return func(complete bool) {
		if complete { // a cancelled operation finishes its open slots
			c.shell(ctl + " cancel $(" + ctl + " operations | cut -d' ' -f1) && " + ctl + " operations --watch")
		}
		cancel()
		c.must(<-stopped)
	}
}
