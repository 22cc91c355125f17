package engine

import (
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
)

// The RESP versions that HELLO supports.
const oldestProtocol, newestProtocol = 2, 3

func hello(c *Call) {
	s := c.Session
	version := int64(0)
	if len(c.Args) > 1 {
		var ok bool
		if version, ok = c.IntArgOr(1, "ERR Protocol version is not an integer or out of range"); !ok {
			return
		}
		if version < oldestProtocol || version > newestProtocol {
			c.Error("NOPROTO unsupported protocol version")
			return
		}
	}
	for i := 2; i < len(c.Args); i++ {
		left := len(c.Args) - 1 - i
		switch {
		case Is(c.Args[i], "AUTH") && left >= 2:
			if !c.authenticate(c.Args[i+1], c.Args[i+2]) {
				c.Error(errWrongPassword)
				return
			}
			i += 2
		case Is(c.Args[i], "SETNAME") && left >= 1:
			if !c.setName(c.Args[i+1]) {
				return
			}
			i++
		default:
			c.Error(fmt.Sprintf("ERR Syntax error in HELLO option '%s'", CString(c.Args[i], math.MaxInt)))
			return
		}
	}
	if !s.authenticated {
		version := ""
		if c.Differs(release.HelloNamesVersion) {
			version = "<proto> "
		}
		c.Error(fmt.Sprintf(errHelloNoAuth, version))
		return
	}
	if c.Defects.Has(defect.HelloResets) && version == 0 {
		version = oldestProtocol
	}
	if version != 0 {
		s.Reply.Proto = int(version)
		c.Reply.Proto = int(version)
	}
	c.replyHello()
	if c.Defects.Has(defect.RESP3InName) {
		s.Reply.Proto, c.Reply.Proto = oldestProtocol, oldestProtocol
	}
}

// replyHello writes the reply to HELLO.
func (c *Call) replyHello() {
	w := c.Reply
	w.Map(7)
	server, version := "redis", c.version()
	if c.Differs(release.ServerMode) {
		server, version = "valkey", c.dialect.version
	}
	w.BulkString("server")
	w.BulkString(server)
	w.BulkString("version")
	w.BulkString(version)
	w.BulkString("proto")
	w.Int(int64(max(w.Proto, oldestProtocol)))
	w.BulkString("id")
	w.Int(int64(c.Session.ID))
	w.BulkString("mode")
	w.BulkString(c.mode())
	w.BulkString("role")
	if c.replica {
		w.BulkString("replica")
	} else {
		w.BulkString("master")
	}
	w.BulkString("modules")
	c.describeModules()
}

// describeModules lists the modules. Redis 8 has vector sets as a module.
func (c *Call) describeModules() {
	w := c.Reply
	if !c.Differs(release.VectorSetModule) {
		w.Array(0)
		return
	}
	w.Array(1)
	w.Map(4)
	w.BulkString("name")
	w.BulkString("vectorset")
	w.BulkString("ver")
	w.Int(1)
	w.BulkString("path")
	w.BulkString("")
	w.BulkString("args")
	w.Array(0)
}

// mode is the server mode in HELLO and INFO.
func (e *Engine) mode() string {
	if e.Cluster != nil && !e.Defects.Has(defect.SaysStandalone) {
		return "cluster"
	}
	return "standalone"
}

func auth(c *Call) {
	user, password := []byte(acl.Default), c.Args[len(c.Args)-1]
	switch len(c.Args) {
	case 2:
		if c.OpenToAll() {
			c.Error(errNoPasswordSet)
			return
		}
	case 3:
		user = c.Args[1]
	default:
		c.Error(ErrSyntax)
		return
	}
	if c.isInternal(user, password) {
		c.Session.internal = true
		c.OK()
		return
	}
	if !c.authenticate(user, password) {
		if c.Defects.Has(defect.WrongPasswordLogsOut) {
			c.Session.authenticated = false
			c.guard(c.Session)
		}
		c.Error(errWrongPassword)
		return
	}
	c.OK()
}
