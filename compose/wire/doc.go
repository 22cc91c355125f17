// Package wire is the harness's own Redis client. Ordinary clients hide what a conformance suite has to see: they
// follow redirections, convert replies to Go values, and reword errors. This one sends exactly what it is told, keeps
// the type of every reply, and never acts on a reply.
//
// It shares no code with the reference cluster, because a mistake in common code would be invisible.
//
//	value.go     Value, a reply with its exact type, and its readable form
//	parser.go    the incremental reply parser
//	conn.go      Conn: dial, send, receive
//	slot.go      key slots
//	nodes.go     CLUSTER NODES and nodes.conf
//	topology.go  CLUSTER SLOTS and CLUSTER SHARDS
//	reading.go   how strictly these are read
//	info.go      INFO and CLUSTER INFO
package wire
