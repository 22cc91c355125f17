package target

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target/internal/waiting"
)

// noticeAfter is how long a node may take to start before the user is notified.
const noticeAfter = 3 * time.Second

// WithNotice returns a context that calls notify once for each node that takes longer than noticeAfter to answer,
// and every few seconds while an image is pulled.
func WithNotice(ctx context.Context, notify func(string)) context.Context {
	return waiting.With(ctx, notify)
}

// notice starts the timer for a node at an address. The returned function stops it; notify is not called after that.
func notice(ctx context.Context, addr string) (done func()) {
	limit := startLimit
	if end, limited := ctx.Deadline(); limited {
		limit = min(limit, time.Until(end)).Round(time.Second)
	}
	var notifying sync.WaitGroup
	notifying.Add(1)
	timer := time.AfterFunc(noticeAfter, func() {
		defer notifying.Done()
		waiting.Notify(ctx, fmt.Sprintf("no PONG from %s yet; waiting up to %v", addr, limit))
	})
	return func() {
		if timer.Stop() {
			notifying.Done()
		}
		notifying.Wait()
	}
}
