package engine

// CallingHost is a Host with further methods, which atomic slot migration and DEBUG need.
type CallingHost interface {
	Host
	// Connect opens a connection to the client port of another node. The node then calls Engine.Called, Answered and
	// HungUp.
	Connect(s *Session, ip string, port uint16)
	// Unwritten returns the number of unsent bytes for s.
	Unwritten(s *Session) int
	// Crash stops the node before anything of this turn is sent, like a kill.
	Crash(reason string)
}

// plainHost adds defaults to a Host without these methods: connections never succeed, so atomic migrations cannot, and
// a crash is a shutdown.
type plainHost struct{ Host }

func (plainHost) Connect(*Session, string, uint16) {}

func (plainHost) Unwritten(*Session) int { return 0 }

func (h plainHost) Crash(reason string) {
	h.Warn(reason)
	h.Shutdown()
}

func calling(h Host) CallingHost {
	if able, ok := h.(CallingHost); ok {
		return able
	}
	return plainHost{h}
}
