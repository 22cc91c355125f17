package storm

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/slot"
)

const (
	keysPerSlot = 4
	// meanPause is the mean time between two writes of a client. Around an event, the clients write in bursts.
	meanPause  = 400 * time.Millisecond
	burstPause = 2 * time.Millisecond
	burstLasts = 60 * time.Millisecond
)

// key is a list to which one client appends unique numbers. Every second key has a counter of its length, which the
// same transaction increments.
type key struct {
	name, counter string
	before        []int // what the last audit has read
	writes        []*write
}

// write is an append that was not refused.
type write struct {
	value      int
	by         *machine // that acknowledged it; nil: its outcome is unknown
	at         time.Duration
	replicated bool // WAIT has counted all replicas
}

// client writes the keys of one slot, and never repeats a write.
type client struct {
	*caller
	slot     int
	keys     []*key
	at       *machine // that it takes for the owner
	last     int      // the last value
	isBusy   bool
	servedAt time.Duration // when its last acknowledged write was sent
	plans    int           // only the last planned write takes place
}

// newClient returns a client with a slot of a range.
func newClient(w *world, first, last int) *client {
	c := &client{caller: newCaller(w), at: w.machines[0], slot: -1}
	tag := ""
	for i := 0; c.slot < first || c.slot > last; i++ {
		tag = "{" + strconv.Itoa(i) + "}"
		c.slot = int(slot.OfString(tag))
	}
	for i := range keysPerSlot {
		k := &key{name: tag + "list" + strconv.Itoa(i)}
		if i%2 == 1 {
			k.counter = tag + "length" + strconv.Itoa(i)
		}
		c.keys = append(c.keys, k)
	}
	return c
}

// burst makes the clients write quickly for a moment, so that writes are on their way when an event strikes.
func (w *world) burst() {
	w.round.burstUntil = w.Now + burstLasts
	for _, c := range w.clients {
		if !c.isBusy {
			c.plan()
		}
	}
	w.Pass(w.UpTo(burstLasts / 2))
}

// plan plans the next write.
func (c *client) plan() {
	pause := meanPause
	if c.Now < c.round.burstUntil {
		pause = burstPause
	}
	c.isBusy = false
	c.plans++
	number := c.plans
	c.After(c.UpTo(2*pause), func() {
		if number == c.plans && !c.round.isOver {
			c.write()
		}
	})
}

func (c *client) write() {
	const redirections = 5
	c.isBusy = true
	c.last++
	k := c.keys[c.Chance.IntN(len(c.keys))]
	commands := [][]string{{"RPUSH", k.name, strconv.Itoa(c.last)}}
	if k.counter != "" {
		commands = [][]string{{"MULTI"}, commands[0], {"INCR", k.counter}, {"EXEC"}}
	}
	c.send(k, c.at, commands, nil, redirections)
}

func (c *client) send(k *key, to *machine, commands, asking [][]string, redirections int) {
	sent := c.Now
	c.call(to, nodeTimeout, slices.Concat(asking, commands), func(replies []reply) {
		w := &write{value: c.last, at: c.Now}
		refusal := slices.IndexFunc(replies, func(r reply) bool { return r.isError })
		if refusal < 0 {
			k.writes = append(k.writes, w)
		}
		if replies != nil && refusal < 0 {
			w.by, c.servedAt = to, sent
			c.wait(w)
			return
		}
		if replies != nil && redirections > 0 {
			switch code, next := c.redirection(replies[refusal]); code {
			case "MOVED":
				c.at = next
				c.send(k, next, commands, nil, redirections-1)
				return
			case "ASK":
				c.reach(asked)
				c.send(k, next, commands, [][]string{{"ASKING"}}, redirections-1)
				return
			}
		}
		c.at = c.machines[c.Chance.IntN(len(c.machines))]
		c.plan()
	})
}

// redirection returns the code of an error, and the node that it names.
func (c *client) redirection(r reply) (code string, next *machine) {
	code, _, _ = strings.Cut(r.text, " ")
	port, _ := strconv.Atoi(r.text[strings.LastIndexByte(r.text, ':')+1:])
	switch next := c.withPort(port); {
	case code == "MOVED" || code == "ASK":
		if next != nil {
			return code, next
		} else if port < firstPort || port >= firstPort+c.ports {
			fail("clients are redirected only to addresses that nodes have had", "%s", r.text)
		}
		return "", nil
	case code == "CLUSTERDOWN":
		c.reach(clusterDown)
	case !slices.Contains([]string{"TRYAGAIN", "LOADING", "READONLY", "UNBLOCKED"}, code):
		fail("clients get only the errors of a cluster that changes", "%s", r.text)
	}
	return code, nil
}

// wait follows some writes by WAIT.
func (c *client) wait(w *write) {
	replicas := len(c.round.shardOf(w.by)) - 1
	if replicas == 0 || c.Chance.IntN(3) > 0 {
		c.plan()
		return
	}
	c.call(w.by, nodeTimeout, [][]string{{"WAIT", strconv.Itoa(replicas), "20"}}, func(replies []reply) {
		w.replicated = replies != nil && replies[0].number() >= replicas
		c.plan()
	})
}
