// Package server runs a node. It has the sockets, the clock, the files and the log, and carries out what the node
// decides, in the order that package node prescribes.
//
//	server.go          Server: starts, stops, kills and pauses a node
//	driver.go          carries out a node's Effects at the end of each turn
//	epoll_linux.go     the event loop of Linux: one goroutine, non-blocking sockets
//	portable.go        the same with package net, for other systems
//	security.go        TLS by the options tls-*; secured_linux.go and pipe.go connect it to the event loop of Linux
//	listen.go          listening ports; listen_*.go: adds them to an event loop
//	links.go           connections to other nodes, which tests can cut
//	seeds.go           finds the cluster by the option cluster-seeds
//	memory_linux.go    memory for keys, outside the Go heap
//	disk.go            the file system; memorydisk.go simulates one that fails
//	virtual.go         a node on that disk, with the time and the network of a simulator
//	nodesfile*.go      nodes.conf: locked, replaced atomically
//	dumpfile.go        dump.rdb: written in the background, replaced atomically
//	appendfile.go      the append-only file: written before replies are sent, fsynced in the background
//	pager.go           large files: mapped, and paged out as they are loaded; spool.go: snapshots on their way
//	configfile.go      the configuration file, for CONFIG REWRITE
//	log.go             the log, in redis-server's form
//	process.go         the process in INFO; usage_*.go, descriptors_*.go: its resource usage and limits
//	main.go            the program `clusterspec node`; daemon_unix.go: daemonize yes
package server
