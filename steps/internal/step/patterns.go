package step

// Patterns for nodes in steps: one name, a list of names, and a subject, which World.Who resolves.
const (
	Node  = `([A-Z]\d?)`
	Nodes = `([A-Z]\d?(?:, [A-Z]\d?)*)`
	Who   = `((?:every|each)(?: running)? node|all nodes|nodes? [A-Z]\d?(?:, [A-Z]\d?)*)`
)

// Patterns for the steps of puppets. A puppet is a simulated node on the bus. Its name is X, Y or Z, which also works
// where a step names nodes.
const (
	Puppet = `([XYZ])`
	Frame  = `(ping|pong|meet|fail|publish|auth-req|auth-ack|update|mfstart|publishshard)`
)

// Texts matches a list of quoted keys.
const Texts = `("[^"]*"(?:, "[^"]*")*)`
