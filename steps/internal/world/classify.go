package world

import (
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file gives failures their class, and decides whether a stall of this machine could have caused them. A stall
// makes replies late, lets keys expire, and makes nodes suspect and replace each other. It changes nothing else.

// stateErrors are the codes with which a correct node answers while it or its peers are late.
var stateErrors = []string{"CLUSTERDOWN", "MASTERDOWN", "TRYAGAIN", "LOADING", "NOREPLICAS", "BUSY", "IOERR"}

// WrongData marks a failure without a class as one about keys that the cluster has acknowledged.
func (w *World) WrongData(err error) error {
	if d := verdict.DetailOf(err); d == nil || d.Class != "" {
		return err
	}
	return verdict.With(verdict.Detail{Class: reports.ClassWrongData,
		Certain: !w.Trace.HasExpiries() && !w.hadUnplannedFailover()}, err)
}

// WrongDataOn is WrongData for the keys of one node, or of the cluster if the name is "". They may still be on their
// way while a step waits, or if the node is a replica.
func (w *World) WrongDataOn(node string, err error) error {
	switch {
	case err == nil, w.awaiting > 0:
		return err
	case node != "" && (w.Cluster == nil || !w.isPrimary(w.Cluster.Member(node))):
		return verdict.With(verdict.Detail{Class: reports.ClassWrongData}, err)
	}
	return w.WrongData(err)
}

// classifyReply completes the failure of a reply. accepts reports whether the step would have accepted another one.
func (w *World) classifyReply(m *cluster.Member, got wire.Value, accepts func(wire.Value) bool, err error) error {
	err = verdict.Found(got, err)
	if w.Cluster == nil || w.Last.From != m || w.Last.Value.String() != got.String() {
		return err // it is not the reply to the last request
	}
	if written, is := w.written.before(w.Last); is && accepts(written) && !got.IsError() {
		return w.WrongData(err)
	}
	isCertain := w.awaiting == 0 && !slices.Contains(stateErrors, got.ErrorCode()) && w.isSequential() &&
		w.isPrimary(m) && !w.hadUnplannedFailover()
	return verdict.With(verdict.Detail{Certain: isCertain}, err)
}

// isSequential reports whether the scenario has only sent one request after the other, none of which involves time.
func (w *World) isSequential() bool {
	return !w.Trace.IsTimed() && w.Traffic == nil && w.Auditor == nil &&
		len(w.faults)+len(w.Puppets)+len(w.NamedClients)+len(w.Changed)+len(w.Scenario.Needs) == 0 &&
		w.Client("first").Pending.On == nil
}

// isPrimary reports whether a node says that it is a primary.
func (w *World) isPrimary(m *cluster.Member) bool {
	if m == nil || m.Down {
		return false
	}
	info, err := m.Info(w.Ctx, "INFO", "replication")
	return verdict.IsMissingCommand(err) || (err == nil && info["role"] != "slave" && info["role"] != "replica")
}

// hadUnplannedFailover reports whether a replica has replaced a running primary although nobody told it to.
func (w *World) hadUnplannedFailover() bool {
	return slices.ContainsFunc(w.Cluster.Members, func(m *cluster.Member) bool {
		primary := w.Cluster.Member(w.Cluster.Shape.PrimaryOf(m.Name))
		return primary != nil && !primary.Down && !slices.Contains(w.promoted, m) && w.isPrimary(m)
	})
}

// written has the value of the last plain SET that each node has acknowledged for each key.
type written map[writtenKey]string

type writtenKey struct {
	node *cluster.Member
	key  string
}

// note follows a request and its reply.
func (all written) note(r Reply) {
	if len(r.Request) == 3 && show.CommandName(r.Request) == "SET" && r.Value.Text == "OK" {
		all[writtenKey{r.From, r.Request[1]}] = r.Request[2]
	}
}

// before returns the value that was written to the key of a GET.
func (all written) before(r Reply) (wire.Value, bool) {
	if len(r.Request) != 2 || show.CommandName(r.Request) != "GET" {
		return wire.Value{}, false
	}
	value, is := all[writtenKey{r.From, r.Request[1]}]
	return wire.Value{Kind: wire.Bulk, Text: value}, is
}
