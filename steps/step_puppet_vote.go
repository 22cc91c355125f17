package steps

import (
	"fmt"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

func (w *World) puppetVoteActions() []sentence {
	return []sentence{
		{`puppet ` + puppetName + ` asks node ` + one +
			` for its vote in (the next|the same|an old) epoch( although its primary is up)?`, w.puppetRequestsVote},
		{`puppet ` + puppetName + ` asks node ` + one + ` to hand over`, w.puppetSendsMFStart},
		{`puppet ` + puppetName + ` votes for (nobody|everybody)( in the epoch before)?`, w.puppetVotes},
		{`puppet ` + puppetName + ` answers the last request for its vote`, w.puppetVotesLate},
	}
}

func (w *World) puppetVoteStatements() []sentence {
	return []sentence{
		{`node ` + one + ` has asked puppet ` + puppetName + ` for its vote about ` + slotOrRange +
			` with config epoch (\d+)`,
			w.hasRequestedVote},
		{`node ` + one + ` has given puppet ` + puppetName + ` (\d+) votes?`, w.hasVoted},
		{`node ` + one + ` has given puppet ` + puppetName + ` its vote or has ended`, w.hasVotedOrEnded},
		{`node ` + one + ` has given puppets ` + puppetName + ` and ` + puppetName + ` 1 vote at most`, w.hasVotedOnce},
		{`node ` + one + ` has asked puppet ` + puppetName + ` for its vote without the flag that forces it`,
			w.askedWithoutForceAck},
	}
}

func (w *World) puppetRequestsVote(name, of, which, force string) error {
	p, m, err := w.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	if which != "the same" {
		info, err := m.info(w.ctx, "CLUSTER", "INFO")
		if err != nil {
			return w.noAnswer(m, err)
		}
		w.bus.epoch = uint64(number(info["cluster_current_epoch"]))
		if which == "the next" {
			w.bus.epoch++
		} else {
			w.bus.epoch--
		}
	}
	return w.sendFrame(p, m, bus.VoteRequest, func(f *bus.Frame) {
		f.CurrentEpoch = w.bus.epoch
		if force != "" {
			f.Message = bus.MessageForce
		}
	})
}

func (w *World) puppetSendsMFStart(name, of string) error {
	p, m, err := w.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	return w.sendFrame(p, m, bus.ManualFailover, nil)
}

func (w *World) puppetVotes(name, forWhom, before string) error {
	p, err := w.puppet(name)
	if err == nil {
		late := uint64(0)
		if before != "" {
			late = 1
		}
		p.Vote(forWhom == "everybody", late)
	}
	return err
}

func (w *World) puppetVotesLate(name string) error {
	p, err := w.puppet(name)
	if err == nil && !p.VoteLate() {
		return invalidStep("no node has asked puppet %s for its vote", name)
	}
	return err
}

// hasRequestedVote checks the last vote request.
func (w *World) hasRequestedVote(of, name, slots string, epoch int) error {
	p, m, err := w.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	got := "no request"
	for _, s := range p.Log.All() {
		if s.From == m.id && s.Frame.Type == bus.VoteRequest {
			got = fmt.Sprint(bus.Claim{ConfigEpoch: s.Frame.ConfigEpoch, Slots: s.Frame.Slots})
		}
	}
	want := fmt.Sprint(bus.Claim{ConfigEpoch: uint64(epoch), Slots: []wire.SlotRange{slotRange(slots)}})
	return w.check(of, got == want, got, "a request with epoch and slots "+want)
}

// askedWithoutForceAck checks that the node's first FAILOVER_AUTH_REQUEST has no FORCEACK flag.
func (w *World) askedWithoutForceAck(of, name string) error {
	p, m, err := w.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	const want = `a request without the flag "vote even if the primary is up"`
	for _, s := range p.Log.All() {
		if s.From == m.id && s.Frame.Type == bus.VoteRequest {
			return w.check(of, s.Frame.Message&bus.MessageForce == 0, "a request with the flag", want)
		}
	}
	return w.check(of, false, "no request", want)
}

func (w *World) hasVoted(of, name string, votes int) error {
	p, m, err := w.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	return w.checkEqual(of, fmt.Sprintf("votes for %s: %d", name, votesOf(m, p)),
		fmt.Sprintf("votes for %s: %d", name, votes))
}

// votesOf counts the votes that a node has sent to a puppet.
func votesOf(m *member, p *puppet.Puppet) int {
	return p.Log.Count(func(s *bus.Seen) bool { return s.From == m.id && s.Frame.Type == bus.Vote })
}

func (w *World) hasVotedOrEnded(of, name string) error {
	p, m, err := w.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	voted := votesOf(m, p) > 0
	_, silent := m.ask(w.ctx, "PING")
	return w.check(of, voted || silent != nil, "it is up and has not voted for "+name,
		"a vote for "+name+", or no answer")
}

func (w *World) hasVotedOnce(of, one, other string) error {
	m, err := w.node(of)
	if err != nil {
		return err
	}
	votes := 0
	for _, name := range []string{one, other} {
		p, err := w.puppet(name)
		if err != nil {
			return err
		}
		votes += votesOf(m, p)
	}
	return w.check(of, votes <= 1, fmt.Sprintf("votes for %s and %s: %d", one, other, votes), "1 vote at most")
}
