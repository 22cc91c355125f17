package cluster

import "time"

// Time limits of one request of the harness. Polling repeats a request after AskLimit. Requests that form a cluster are
// sent only once, so they get more time on a busy machine.
const (
	AskLimit   = 2 * time.Second
	SetupLimit = 15 * time.Second
)

// ClientLimit bounds one command of a client. It is long, because WAIT and MIGRATE take seconds.
const ClientLimit = 15 * time.Second

// PollInterval is the initial time between two attempts while the harness waits for a condition.
const PollInterval = 25 * time.Millisecond

// NextPoll returns the time until the next attempt. It grows with the time waited, since every reply costs the nodes
// processor time.
func NextPoll(waited time.Duration) time.Duration {
	const part, longest = 10, 4 * PollInterval
	return min(max(PollInterval, waited/part), longest)
}
