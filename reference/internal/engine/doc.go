// Package engine executes the requests of clients: the command table, dispatch, redirection, sessions, and all commands
// except those of the data types. They are in package datatype, which the engine does not import; package command puts
// both together.
//
// An Engine has no connections and no timers. The node passes requests to it (Execute, Apply) and the time (Now, Tick),
// and does what needs connections, files or other I/O (Host).
//
// A request passes dispatch.go (checks for all commands, statistics), redirect.go (does this node serve the key?) and
// perhaps multi.go (queueing), and then runs the function of its command. Commands access the keyspace only through
// key_access.go, which handles expiry, WATCH and propagation.
//
// Files are named after a family of commands. In this map, NAME* stands for NAME.go and all files NAME_*.go.
//
// The engine:
//
//	engine, host, session    the Engine, what it needs from the node, and the state of a client
//	request, dispatch        command lookup and prefetching; the checks before a command runs
//	redirect*                routing: the facts, the decision table, the replies MOVED and ASK
//	table*                   the command table: keys, flags, syntax, help; table.go lists the families
//	args*, reply, errors     parsers of arguments; parts of replies; error replies
//	blocking*                clients that wait: for a key, for a pause to end, for a key to be migrated
//	dialect*, rename_command differences between releases of Redis and Valkey; the option rename-command
//	defect*, defects*        deliberate errors: helpers of the edits in defects.edits, and the code generated from them
//	inject                   errors that tests of clients inject
//
// Keys of any type:
//
//	key*                     expiry of keys and hash fields, SCAN, SORT, OBJECT, DUMP and RESTORE
//	database, eviction*      several databases; maxmemory
//	multi, script*           transactions; EVAL and FUNCTION
//	pubsub*                  channels and keyspace notifications
//
// Cluster, replication and persistence:
//
//	cluster*                 CLUSTER: cluster.go has queries, cluster_admin.go changes, cluster_topology.go SLOTS
//	                         and SHARDS, cluster_atomic.go and the files named after it atomic slot migration
//	migrate                  MIGRATE
//	replication*, waitaof    PSYNC, REPLCONF, REPLICAOF, ROLE, FAILOVER, WAIT; WAITAOF
//	snapshot*, aof*, loading RDB files; the append-only file; the state while one of them is loaded
//
// Connections and the server:
//
//	connection*              PING, SELECT, RESET, HELLO, AUTH, ASKING, READONLY
//	client*, acl*            CLIENT and client-side caching; users
//	config, time, shutdown   CONFIG, TIME, SHUTDOWN
//	command, module          COMMAND, MODULE
//	info*, memory, doctor    INFO; MEMORY; LATENCY DOCTOR, MEMORY DOCTOR and LOLWUT
//	latency*, monitor        LATENCY, MONITOR
//	slowlog, commandlog      SLOWLOG, COMMANDLOG
//	hotkeys, debug*          HOTKEYS, DEBUG
package engine
