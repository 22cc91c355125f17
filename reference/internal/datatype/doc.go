// Package datatype has what the commands of several data types share. Each type is a package below this one:
//
//	str      strings, counters, bitmaps and HyperLogLogs; SET is in str/set.go
//	list     lists
//	set      sets
//	zset     sorted sets and GEO
//	hash     hashes
//	stream   streams
//	array    arrays
//	vector   vector sets
//
// They emulate Redis, and know nothing of the cluster: the engine has routed a request before its function runs. A file
// begins with the rows of its commands, and table.go joins them. No type imports another.
//
// A command gets an *engine.Call, and uses these parts of it:
//
//	keys        LookupRead, LookupWrite, ReadObject, WriteObject, Store, StoreObject, Modified, Delete
//	arguments   Args, IntArg, RangeArg, CountArg, ScoreArg
//	replies     Reply, OK, Error
//	effects     Changed counts changes, Rewrite says what replicas get, NameEvent names the keyspace event
//	blocking    WaitForKeys, WasBlocked, InTransaction, InScript
//	releases    Differs and Lacks, with a constant of package release
package datatype
