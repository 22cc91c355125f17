package replication

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// Steps in which a puppet is the primary of a node. In follower.go a client acts as the replica.

func (t *topic) replicationActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`puppet `+step.Puppet+` answers (PSYNC|AUTH|PING|REPLCONF) with "([^"]*)"`, t.answersWith),
		step.Define(`puppet `+step.Puppet+` answers PSYNC with CONTINUE( and a new replication id)?`, t.continues),
		step.Define(`puppet `+step.Puppet+
			` answers PSYNC with a snapshot with its length in which "([^"]*)" is "([^"]*)"`,
			t.sendsSnapshot(false)),
		step.Define(`puppet `+step.Puppet+
			` answers PSYNC with a snapshot between two marks in which "([^"]*)" is "([^"]*)"`,
			t.sendsSnapshot(true)),
		step.Define(`puppet `+step.Puppet+` answers PSYNC with a snapshot, and at once with "([^"]*)"`,
			t.sendsSnapshotAndStream),
		step.Define(`puppet `+step.Puppet+` answers PSYNC with a snapshot that does not end`, t.sendsEndlessSnapshot),
		step.Define(`puppet `+step.Puppet+` sends its replica "([^"]*)"`, t.sendsToReplica),
		step.Define(`puppet `+step.Puppet+` closes the link to its replica`, t.closesReplicaLink),
		step.Define(`puppet `+step.Puppet+
			` answers PSYNC with a snapshot that begins with its length in which "([^"]*)" is "([^"]*)"`,
			t.sendsSnapshot(false)).Deprecated(),
		step.Define(`puppet `+step.Puppet+
			` answers PSYNC with a snapshot (?:that begins with its length|between two marks) in which`+
			` "[^"]*" is "[^"]*", of which the end is missing`, t.sendsEndlessSnapshot).Deprecated(),
	}
}

func (t *topic) replicationStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the replica of puppet `+step.Puppet+` has asked for a snapshot`, t.hasAskedForSnapshot),
		step.Define(`the replica of puppet `+step.Puppet+
			` has asked to continue(?: and to repeat the last (\d+) commands)?`,
			t.hasAskedToContinue),
		step.Define(`the replica of puppet `+step.Puppet+` has sent (no )?"([^"]*)"`, t.hasSent),
		step.Define(`the replica of puppet `+step.Puppet+` has acknowledged every byte`, t.hasAcknowledged),
		step.Define(`the replica of puppet `+step.Puppet+` has acknowledged nothing`, t.hasNotAcknowledged),
		step.Define(`the replica of puppet `+step.Puppet+` has sent nothing but acknowledgements`,
			t.hasOnlyAcknowledged),
		step.Define(`the replica of puppet `+step.Puppet+` acknowledges every second`, t.acknowledgesEverySecond),
	}
}

// snapshotOffset is the offset of every snapshot of a puppet.
const snapshotOffset = 1000

// newReplicationID returns the next replication id of a puppet: 40 times 1, then 40 times 2, and so on.
func newReplicationID(p *puppet.Puppet) string {
	digit := "1"
	if id := p.Replication().ID; id != "" {
		digit = strconv.Itoa(parse.Number(id[:1])%9 + 1)
	}
	return strings.Repeat(digit, 40)
}

// answersWith sets the puppet's reply to a command. No data follows such a reply to PSYNC.
func (t *topic) answersWith(name, command, line string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		if command == "PSYNC" {
			p.AnswerPSYNC(puppet.Answer{Pieces: []string{line + "\r\n"}})
		} else {
			p.Reply(command, line)
		}
		return nil
	})
}

func (t *topic) continues(name, renamed string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		answer := puppet.Answer{Pieces: []string{"+CONTINUE\r\n"}, ID: p.Replication().ID, Continues: true}
		if renamed != "" {
			answer.ID = newReplicationID(p)
			answer.Pieces = []string{"+CONTINUE " + answer.ID + "\r\n"}
		}
		p.AnswerPSYNC(answer)
		return nil
	})
}

func (t *topic) sendsSnapshot(marked bool) func(name, key, value string) error {
	return func(name, key, value string) error {
		text, err := t.Resolve(value)
		if err != nil {
			return err
		}
		return t.WithPuppet(name, func(p *puppet.Puppet) error {
			p.AnswerPSYNC(snapshotAnswer(newReplicationID(p), marked, snapshotWith(key, text)))
			return nil
		})
	}
}

// sendsSnapshotAndStream sends the first command of the stream in one piece with the end of the snapshot.
func (t *topic) sendsSnapshotAndStream(name, command string) error {
	args, err := t.Command(command)
	if err != nil {
		return err
	}
	first := string(wire.AppendCommand(nil, args...))
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		answer := snapshotAnswer(newReplicationID(p), false, snapshotWith("hello", "x"))
		answer.Pieces[len(answer.Pieces)-1] += first
		answer.Offset += int64(len(first))
		p.AnswerPSYNC(answer)
		return nil
	})
}

// sendsEndlessSnapshot sends all of a snapshot but its last piece.
func (t *topic) sendsEndlessSnapshot(name string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		answer := snapshotAnswer(newReplicationID(p), true, snapshotWith("hello", "x"))
		answer.Pieces = answer.Pieces[:len(answer.Pieces)-1]
		p.AnswerPSYNC(answer)
		return nil
	})
}

// snapshotAnswer returns the answer to PSYNC with an RDB file. An empty line comes first, as from a primary that is
// still preparing it. Lines and file arrive in pieces. The last piece begins within the second mark, if there is one.
func snapshotAnswer(id string, marked bool, file string) puppet.Answer {
	head, rest := fmt.Sprintf("$%d\r\n", len(file)), file
	if marked {
		mark := strings.Repeat("0123456789", 4)
		head, rest = "$EOF:"+mark+"\r\n", file+mark
	}
	const split = 3 // bytes of the head
	last := len(rest) - 10
	return puppet.Answer{ID: id, Offset: snapshotOffset, Pieces: []string{
		"\n+FULL", fmt.Sprintf("RESYNC %s %d\r\n", id, snapshotOffset),
		head[:split], head[split:] + rest[:last], rest[last:],
	}}
}

// snapshotWith returns an RDB file with one string, in a version that every server reads, and without a checksum.
func snapshotWith(key, value string) string {
	const version, selectDB, isString, end = "REDIS0009", "\xfe\x00", "\x00", "\xff"
	return version + selectDB + isString + rdbString(key) + rdbString(value) + end + strings.Repeat("\x00", 8)
}

// rdbString encodes a text of less than 64 bytes for an RDB file.
func rdbString(text string) string { return string([]byte{byte(len(text))}) + text }

// sendsToReplica sends a command as soon as the replica is ready for it.
func (t *topic) sendsToReplica(name, command string) error {
	args, err := t.Command(command)
	if err != nil {
		return err
	}
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		return t.Within(world.JoinTimeouts, func() error {
			if err := p.Stream(wire.AppendCommand(nil, args...)); err != nil {
				return &verdict.Failure{Node: name, Want: []string{"a replica that reads the stream"}, Got: err.Error()}
			}
			return nil
		})
	})
}

func (t *topic) closesReplicaLink(name string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		p.HangUp()
		return nil
	})
}

func (t *topic) hasAskedForSnapshot(name string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		has := p.Replication()
		return t.Check("", has.Asked.Fresh, lastRequest(has), "a PSYNC without the replication id of puppet "+name)
	})
}

func (t *topic) hasAskedToContinue(name, again string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		has := p.Replication()
		at := has.Asked
		return t.Check("", at.Asked && !at.Fresh && at.Again == parse.Number(again), lastRequest(has),
			fmt.Sprintf("a PSYNC with the offset of %d commands ago", parse.Number(again)))
	})
}

// hasSent looks for a request that begins with a text.
func (t *topic) hasSent(name, no, text string) error {
	text, err := t.Resolve(text)
	if err != nil {
		return err
	}
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		requests := p.Replication().Requests
		found := slices.ContainsFunc(requests, func(request string) bool {
			return strings.HasPrefix(strings.ToUpper(request), strings.ToUpper(text))
		})
		return t.Check("", found == (no == ""), fmt.Sprintf("%q", requests), no+text)
	})
}

func lastRequest(has puppet.Replication) string {
	if len(has.Requests) == 0 {
		return "no request"
	}
	return has.Requests[len(has.Requests)-1]
}

func (t *topic) hasAcknowledged(name string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		has := p.Replication()
		return t.CheckEqual("", fmt.Sprintf("REPLCONF ACK %d", has.Acked), fmt.Sprintf("REPLCONF ACK %d", has.Offset))
	})
}

// acknowledgesEverySecond measures the time between two acknowledgements, each of a PING. A busy machine delays some,
// so the shortest of a few counts.
func (t *topic) acknowledgesEverySecond(name string) error {
	const tries, most = 5, 1500 * time.Millisecond
	var last time.Time
	for try := 0; ; try++ {
		if err := t.sendsToReplica(name, "PING"); err != nil {
			return err
		}
		if err := t.Within(world.JoinTimeouts, func() error { return t.hasAcknowledged(name) }); err != nil {
			return err
		}
		if gap := time.Since(last); gap < most || try == tries {
			return t.Check("", gap < most, "an ACK after "+gap.Round(time.Millisecond).String(), "one each second")
		}
		last = time.Now()
	}
}

func (t *topic) hasNotAcknowledged(name string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		online := p.Replication().Online
		return t.Check("", !online, "REPLCONF ACK", "no REPLCONF ACK yet")
	})
}

func (t *topic) hasOnlyAcknowledged(name string) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		has := p.Replication()
		last := lastRequest(has)
		return t.Check("", strings.HasPrefix(strings.ToUpper(last), "PSYNC "), last+" after PSYNC",
			"nothing after PSYNC but REPLCONF ACK")
	})
}
