package driven

import (
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

const (
	// mostRefusals is how often a call is refused if it pauses for 50 ms each time, until callLimit.
	mostRefusals = 300
	// tripsPerAttempt is how many round trips to a node an attempt without a pause may take: it passes the driver and a
	// gate.
	tripsPerAttempt = 4
	// timedTrips is over how many round trips their time is averaged.
	timedTrips = 10

	wantPauses = "pauses between attempts"
)

// doesNotSpin judges the rate of refusals, as the gates see it.
func (t *topic) doesNotSpin() error {
	if spinning := t.gates.Findings().Spinning; spinning.Count > 0 && !t.maySpin {
		return t.demand(false, "spinning: "+spinning.First, wantPauses)
	}
	return nil
}

// hasPaused judges the number of refusals in a call, since a slow machine can keep a library below that rate. One that
// is slower still shows nothing: its own delays look like pauses.
func (t *topic) hasPaused(c *call) error {
	refused := slices.DeleteFunc(t.exchangesSince(c.sent), func(e gate.Exchange) bool { return !e.Reply.IsError() })
	switch {
	case t.maySpin || len(refused) == 0:
		return nil
	case len(refused) >= mostRefusals:
		return t.demand(false, fmt.Sprintf("spinning: %d refusals in one call", len(refused)), wantPauses)
	}
	last := refused[len(refused)-1]
	if c.isAnswered() || time.Since(last.At) > time.Second {
		return nil
	}
	if trip := t.roundTrip(last.Node); tripsPerAttempt*trip > callLimit/time.Duration(len(refused)) {
		return &verdict.Missed{Reason: fmt.Sprintf("a request took %s, which hides whether the library pauses",
			trip.Round(time.Millisecond))}
	}
	return nil
}

// roundTrip returns how long a node takes to answer the harness, or 0 if it does not answer.
func (t *topic) roundTrip(name string) time.Duration {
	m, err := t.Node(name)
	began := time.Now()
	for i := 0; i < timedTrips && err == nil; i++ {
		_, err = m.Ask(t.Ctx, "PING")
	}
	if err != nil {
		return 0
	}
	return time.Since(began) / timedTrips
}
