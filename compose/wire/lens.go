package wire

import "context"

// A Lens rewrites the requests and replies of a connection. On a running cluster, the suite uses it to add a prefix to
// the keys of scenarios. Each connection has its own lens.
type Lens interface {
	// Request returns what is sent instead of a command, and further commands to send after it in the same write, whose
	// replies are dropped. An error means that nothing is sent.
	Request(args []string) (sent []string, behind [][]string, err error)
	// Raw does the same for SendRaw.
	Raw(b []byte) ([]byte, error)
	// Reply returns what the client sees instead of a reply.
	Reply(v Value) Value
}

type lensKey struct{}

// Through returns a context in which each new connection gets a lens; nil: none.
func Through(ctx context.Context, lens func() Lens) context.Context {
	return context.WithValue(ctx, lensKey{}, lens)
}

func lensOf(ctx context.Context) Lens {
	if lens, _ := ctx.Value(lensKey{}).(func() Lens); lens != nil {
		return lens()
	}
	return nil
}
