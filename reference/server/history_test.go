package server

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A history is a sequence of random events: writes, snapshots, changed options, kills and restarts. After each start,
// the node must have all acknowledged writes. The judge decides what other data is allowed.

// event is a step of a history.
type event struct {
	kind   eventKind
	words  [][]string // commands; several form a transaction
	script bool       // run the commands in a script
	n      int        // milliseconds, bytes or changes
	chance uint64     // seed for concurrent work
	member int        // in a cluster: the node, from 1
}

type eventKind uint8

const (
	request  eventKind = iota // commands, with expiry times relative to now: +milliseconds
	pass                      // advance the time by n milliseconds
	fill                      // limit the free space on the disk to n bytes; -1: no limit
	killSoon                  // kill the process during its n-th change on the disk from now
	killNow
	cutPower
	start // start with the options words[0], after a SHUTDOWN if the node is running
	shift // in a cluster, move keys to another node: words[0] has the way, and the hash tag of a slot
)

func (e event) String() string {
	if member := e.member; member > 0 {
		e.member = 0
		return fmt.Sprintf("node %d: %s", member, e.String())
	}
	switch e.kind {
	case pass:
		return fmt.Sprintf("%d ms pass", e.n)
	case fill:
		if e.n < 0 {
			return "the disk has room again"
		}
		return fmt.Sprintf("the disk has room for %d bytes", e.n)
	case killSoon:
		return fmt.Sprintf("kill -9 at change %d of the disk", e.n)
	case killNow:
		return "kill -9"
	case cutPower:
		return "the power goes"
	case start:
		return "start with " + strings.Join(e.words[0], " ")
	}
	var all []string
	for _, words := range e.words {
		var short []string
		for _, word := range words {
			short = append(short, abridge(word))
		}
		all = append(all, strings.Join(short, " "))
	}
	text := strings.Join(all, "; ")
	switch {
	case e.script:
		return "EVAL " + text
	case len(all) > 1:
		return "MULTI; " + text + "; EXEC"
	}
	return text
}

// abridge shortens long texts.
func abridge(text string) string {
	if len(text) < 100 {
		return text
	}
	return fmt.Sprintf("%.10s... (%d bytes)", text, len(text))
}

// drawHistory creates a random history. real is for processes and a disk that the test does not simulate.
func drawHistory(seed uint64, real bool) []event {
	r := rand.New(rand.NewPCG(seed, 0))
	var events []event
	longest := 1 << r.IntN(13)
	if real {
		longest = 50
	}
	add := func(kind eventKind, n int, words ...[]string) {
		events = append(events, event{kind: kind, n: n, words: words, chance: r.Uint64()})
	}
	for range 1 + r.IntN(3) {
		add(start, 0, drawOptions(r))
		for range r.IntN(16) {
			switch n := r.IntN(40); {
			case n < 24:
				add(request, 0, drawWrite(r, drawTTL(r, real, true)))
			case n < 27:
				add(request, 0, drawWrite(r, drawTTL(r, real, false)), drawWrite(r, drawTTL(r, real, false)),
					drawWrite(r, drawTTL(r, real, false)))
				events[len(events)-1].script = r.IntN(2) == 0
			case n < 34:
				add(request, 0, drawCommand(r))
				if r.IntN(2) == 0 { // and check the result
					add(pass, 200)
					add(request, 0, []string{"INFO", "persistence"})
				}
			case n < 37 || real:
				add(pass, 1+r.IntN(longest))
			case n == 37:
				add(fill, r.IntN(300))
			case n == 38:
				add(fill, -1)
			case n == 39:
				add(killSoon, 1+r.IntN(25))
			}
		}
		switch n := r.IntN(8); {
		case n < 4 && !real:
			add(killSoon, 1+r.IntN(8))
			add(request, 0, drawWrite(r, drawTTL(r, real, true)))
			add(request, 0, drawCommand(r))
			fallthrough
		case n < 6:
			add(killNow, 0)
		case n == 6 && !real:
			add(cutPower, 0)
		}
		if r.IntN(2) == 0 {
			add(pass, r.IntN(longest))
		}
	}
	add(start, 0, drawOptions(r))
	return events
}

func one(r *rand.Rand, of ...string) string { return of[r.IntN(len(of))] }

func drawOptions(r *rand.Rand) []string {
	return []string{
		"--appendonly", one(r, "yes", "yes", "no"), "--appendfsync", one(r, "always", "everysec", "no"), "--save",
		one(r, "", "3600 1", "1 1"),
		"--aof-timestamp-enabled", one(r, "no", "no", "yes"), "--rdbcompression", one(r, "yes", "no", "no"),
	}
}

// drawTTL returns a random time to live in milliseconds. As the timing of a real process is not exact, it is either
// short, for single commands, or long.
func drawTTL(r *rand.Rand, real, alone bool) int {
	millis := 1 + r.IntN(1<<r.IntN(14))
	if real && (millis > 100 || !alone) {
		millis += 1_000_000
	}
	return millis
}

// drawWrite returns a random write. Expiring keys live for life milliseconds.
func drawWrite(r *rand.Rand, life int) []string {
	value, soon := "v"+strconv.Itoa(r.IntN(1000)), "+"+strconv.Itoa(life)
	if r.IntN(200) == 0 {
		value += strings.Repeat("v", 100_000) // large enough for a snapshot in several steps
	}
	s, other, any := one(r, "s1", "s2", "s3"), one(r, "s1", "s2", "s3"), one(r, datasetKeys...)
	switch r.IntN(20) {
	case 0, 1, 2:
		return []string{"SET", s, value}
	case 3, 4, 5:
		return []string{"SET", s, value, "PXAT", soon}
	case 6:
		return []string{"SET", s, value, "KEEPTTL"}
	case 7:
		return []string{"APPEND", s, strings.Repeat(value, 1+r.IntN(9))}
	case 8, 9:
		return []string{"INCR", one(r, "n1", "n2")}
	case 10:
		return []string{"RPUSH", one(r, "l1", "l2"), value, "x"}
	case 11:
		return []string{"LPOP", one(r, "l1", "l2")}
	case 12:
		return []string{"HSET", one(r, "h1", "h2"), one(r, "a", "b"), value}
	case 13:
		return []string{"HDEL", one(r, "h1", "h2"), one(r, "a", "b")}
	case 14:
		return []string{one(r, "DEL", "UNLINK"), any}
	case 15:
		return []string{"PEXPIREAT", any, soon}
	case 16:
		return []string{"PERSIST", any}
	case 17:
		return []string{"RENAME", s, other}
	case 18:
		return []string{"COPY", s, other, "REPLACE"}
	}
	return []string{one(r, "FLUSHALL", "FLUSHALL", "FLUSHDB")}
}

// drawCommand returns a random command about persistence, or another one that writes nothing.
func drawCommand(r *rand.Rand) []string {
	switch r.IntN(14) {
	case 0, 1:
		return []string{"SAVE"}
	case 2, 3:
		return []string{"BGSAVE"}
	case 4, 5:
		return []string{"BGREWRITEAOF"}
	case 6, 7, 8:
		return []string{"CONFIG", "SET", "appendonly", one(r, "yes", "no")}
	case 9:
		return []string{"CONFIG", "SET", "appendfsync", one(r, "always", "everysec", "no")}
	case 10:
		return []string{"CONFIG", "SET", "save", one(r, "", "3600 1", "1 1")}
	case 11:
		return []string{"LIBRARY", "v" + strconv.Itoa(r.IntN(100))}
	case 12:
		return []string{"DEBUG", one(r, "RELOAD", "LOADAOF")}
	}
	return []string{"INFO", "persistence"}
}

// shrink removes events while the history still fails.
func shrink(events []event, fails func([]event) bool) []event {
	for size := len(events) / 2; size > 0; size /= 2 {
		for at := 0; at+size <= len(events); {
			fewer := slices.Concat(events[:at], events[at+size:])
			if fails(fewer) {
				events = fewer
			} else {
				at += size
			}
		}
		if size == 1 && len(events) > 2 {
			for at := 0; at < len(events); at++ { // a second time, as further events may have become unnecessary
				if fewer := slices.Concat(events[:at], events[at+1:]); fails(fewer) {
					events = fewer
					at--
				}
			}
		}
	}
	return events
}
