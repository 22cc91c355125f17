package wire

// Reading says how closely CLUSTER NODES and CLUSTER SLOTS have to follow the form of Redis.
type Reading int

const (
	// Strict accepts only what Redis writes.
	Strict Reading = iota
	// Lenient also accepts what makes no difference to client libraries: any word as an id, or none in CLUSTER SLOTS;
	// an address without a bus port; a range of one slot; more white space; simple strings for bulks.
	Lenient
)

// IsNodeID reports whether a word can be the id of a node.
func (r Reading) IsNodeID(word string) bool { return isNodeID(word) || r == Lenient && word != "" }

func (r Reading) isString(v Value) bool { return v.Kind == Bulk || r == Lenient && v.Kind == Simple }
