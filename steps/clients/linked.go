package clients

import (
	"context"
	"sync"

	"github.com/redis/go-redis/v9/logging"

	"github.com/clusterspec/clusterspec/steps/internal/driver/goredis"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

// go-redis would log every refused connection to the terminal.
var quiet = sync.OnceFunc(logging.Disable)

// openGoRedis runs the driver in this process, where it gets TLS with all that the user has configured.
func openGoRedis(ctx context.Context, host, port string, reads Reads) (Client, error) {
	quiet()
	greeting, client := goredis.New()
	c := &driven{can: greeting.Can, opening: opening(ctx, host, port, reads),
		running: &linked{client: client, answers: make(chan protocol.Line), closed: make(chan struct{})}}
	c.opening.Options = map[string]any{"ClusterStateReloadInterval": "1s"} // how soon it notices a lost node
	return c, c.open(ctx)
}

// linked is a driver in this process.
type linked struct {
	client  protocol.Client
	answers chan protocol.Line
	closed  chan struct{}
}

func (l *linked) Send(r protocol.Request) { go protocol.Answer(l.client, r, l.tell) }

func (l *linked) tell(line protocol.Line) {
	select {
	case l.answers <- line:
	case <-l.closed:
	}
}

func (l *linked) lines() <-chan protocol.Line { return l.answers }

func (l *linked) Err() error { return nil }

func (l *linked) Close() {
	close(l.closed)
	protocol.Answer(l.client, protocol.Request{Do: protocol.Close}, l.tell)
}
