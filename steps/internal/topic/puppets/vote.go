package puppets

import (
	"fmt"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) puppetVoteActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`puppet `+step.Puppet+` asks node `+step.Node+
			` for its vote in (the next|the same|an old) epoch( although its primary is up)?`, t.puppetRequestsVote),
		step.Define(`puppet `+step.Puppet+` asks node `+step.Node+` for a manual failover`, t.puppetSendsMFStart).
			Formerly(`puppet ` + step.Puppet + ` asks node ` + step.Node + ` to hand over`),
		step.Define(`puppet `+step.Puppet+` votes for (nobody|everybody)( in the epoch before)?`, t.puppetVotes),
		step.Define(`puppet `+step.Puppet+` answers the last request for its vote`, t.puppetVotesLate),
		step.Define(`puppet `+step.Puppet+` answers the last request of node `+step.Node+
			` again and again, until it gets the next`, t.puppetVotesUntilNext),
	}
}

func (t *topic) puppetVoteStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`node `+step.Node+` has asked puppet `+step.Puppet+` for its vote about `+slotOrRange+
			` with config epoch (\d+)`,
			t.hasRequestedVote),
		step.Define(`node `+step.Node+` has given puppet `+step.Puppet+` (\d+) votes?`, t.hasVoted),
		step.Define(`node `+step.Node+` has given puppet `+step.Puppet+` its vote or has ended`, t.hasVotedOrEnded),
		step.Define(`node `+step.Node+` has given puppets `+step.Puppet+` and `+step.Puppet+` 1 vote at most`,
			t.hasVotedOnce),
		step.Define(`node `+step.Node+` has asked puppet `+step.Puppet+` for its vote without the flag that forces it`,
			t.askedWithoutForceAck),
	}
}

func (t *topic) puppetRequestsVote(name, of, which, force string) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	if which != "the same" {
		info, err := m.Info(t.Ctx, "CLUSTER", "INFO")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		t.voteEpoch = uint64(parse.Number(info["cluster_current_epoch"]))
		if which == "the next" {
			t.voteEpoch++
		} else {
			t.voteEpoch--
		}
	}
	return t.SendFrame(p, m, bus.VoteRequest, func(f *bus.Frame) {
		f.CurrentEpoch = t.voteEpoch
		if force != "" {
			f.Message = bus.MessageForce
		}
	})
}

func (t *topic) puppetSendsMFStart(name, of string) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	return t.SendFrame(p, m, bus.ManualFailover, nil)
}

func (t *topic) puppetVotes(name, forWhom, before string) error {
	p, err := t.Puppet(name)
	if err == nil {
		late := uint64(0)
		if before != "" {
			late = 1
		}
		p.Vote(forWhom == "everybody", late)
	}
	return err
}

func (t *topic) puppetVotesLate(name string) error {
	p, err := t.Puppet(name)
	if err == nil && !p.VoteLate() {
		return verdict.InvalidStep("no node has asked puppet %s for its vote", name)
	}
	return err
}

// puppetVotesUntilNext makes sure that a late vote arrives just before the next election, whenever that begins.
func (t *topic) puppetVotesUntilNext(name, of string) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	lastEpoch := func() (epoch uint64) {
		for _, s := range p.Log.All() {
			if s.From == m.ID && s.Frame.Type == bus.VoteRequest {
				epoch = s.Frame.CurrentEpoch
			}
		}
		return epoch
	}
	late := lastEpoch()
	if late == 0 {
		return verdict.InvalidStep("node %s has not asked puppet %s for its vote", of, name)
	}
	return t.PollQuickly(10*t.NodeTimeout, func() error {
		if err := t.SendFrame(p, m, bus.Vote, func(f *bus.Frame) { f.CurrentEpoch = late }); err != nil {
			return err
		}
		return t.Check(of, lastEpoch() > late, "no further request", "a request for votes in a new epoch")
	})
}

// hasRequestedVote checks the last vote request.
func (t *topic) hasRequestedVote(of, name, slots string, epoch int) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	got := "no request"
	for _, s := range p.Log.All() {
		if s.From == m.ID && s.Frame.Type == bus.VoteRequest {
			got = fmt.Sprint(bus.Claim{ConfigEpoch: s.Frame.ConfigEpoch, Slots: s.Frame.Slots})
		}
	}
	want := fmt.Sprint(bus.Claim{ConfigEpoch: uint64(epoch), Slots: []wire.SlotRange{slotRange(slots)}})
	return t.Check(of, got == want, got, "a request with epoch and slots "+want)
}

// askedWithoutForceAck checks that the node's first FAILOVER_AUTH_REQUEST has no FORCEACK flag.
func (t *topic) askedWithoutForceAck(of, name string) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	const want = `a request without the flag "vote even if the primary is up"`
	for _, s := range p.Log.All() {
		if s.From == m.ID && s.Frame.Type == bus.VoteRequest {
			return t.Check(of, s.Frame.Message&bus.MessageForce == 0, "a request with the flag", want)
		}
	}
	return t.Check(of, false, "no request", want)
}

func (t *topic) hasVoted(of, name string, votes int) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	return verdict.Found(votesOf(m, p), t.CheckEqual(of, fmt.Sprintf("votes for %s: %d", name, votesOf(m, p)),
		fmt.Sprintf("votes for %s: %d", name, votes)))
}

// votesOf counts the votes that a node has sent to a puppet.
func votesOf(m *cluster.Member, p *puppet.Puppet) int {
	return p.Log.Count(func(s *bus.Seen) bool { return s.From == m.ID && s.Frame.Type == bus.Vote })
}

func (t *topic) hasVotedOrEnded(of, name string) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	voted := votesOf(m, p) > 0
	_, silent := m.Ask(t.Ctx, "PING")
	return t.Check(of, voted || silent != nil, "it is up and has not voted for "+name,
		"a vote for "+name+", or no answer")
}

func (t *topic) hasVotedOnce(of, one, other string) error {
	m, err := t.Node(of)
	if err != nil {
		return err
	}
	votes := 0
	for _, name := range []string{one, other} {
		p, err := t.Puppet(name)
		if err != nil {
			return err
		}
		votes += votesOf(m, p)
	}
	return t.Check(of, votes <= 1, fmt.Sprintf("votes for %s and %s: %d", one, other, votes), "1 vote at most")
}
