package engine

// See REPL-5.
func (c coreCall) waitForReplicas() {
	if c.replica {
		c.Error("ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica " +
			"is configured to be writable (which is not the default) writes to replicas are just local and are not " +
			"propagated.")
		return
	}
	wants, ok := c.IntArg(1)
	if !ok {
		return
	}
	deadline, ok := c.TimeoutArg(2)
	if !ok {
		return
	}
	f := &c.Session.following
	upTo := f.written
	if have := c.replicasWith(upTo); int64(have) >= wants || c.InTransaction {
		c.Reply.Int(int64(have))
		return
	}
	f.wants, f.upTo, f.waiting = int(wants), upTo, true
	// while writes are paused the offset must not grow; replicas send an ACK each second anyway
	if !c.pauses.stopWrites() {
		c.tellReplicas([]byte("REPLCONF"), []byte("GETACK"), []byte("*"))
	}
	c.Block(deadline, c.endWait)
}

// endWait replies to WAIT or WAITAOF.
func (e *Engine) endWait(s *Session) {
	if then := s.following.then; then != nil {
		s.following.waiting, s.following.then = false, nil
		then(s, e.replicasWith(s.following.upTo))
		return
	}
	forFile := s.following.forFile
	s.following.waiting, s.following.forFile = false, false
	if forFile {
		e.answerFileWait(s.lateReply(), s)
		return
	}
	s.lateReply().Int(int64(e.replicasWith(s.following.upTo)))
}

// endWaits replies to the clients for which enough replicas have acknowledged.
func (e *Engine) endWaits() {
	for _, s := range append([]*Session(nil), e.blocked...) {
		f := &s.following
		switch {
		case !f.waiting:
		case f.forFile && f.wantsLocal && e.file.phase == fileOff:
			f.waiting, f.forFile = false, false
			s.lateReply().Error(errNoFileToWaitFor)
			e.Unblock(s)
		case f.forFile && e.fileHasReached(f), !f.forFile && e.replicasWith(f.upTo) >= f.wants:
			e.endWait(s)
			e.Unblock(s)
		}
	}
}

// replicasWith counts the replicas that have reached an offset.
func (e core) replicasWith(offset int64) (n int) {
	for _, s := range e.replicas {
		if s.Replica.Online && s.Replica.AckOffset >= offset {
			n++
		}
	}
	return n
}

// RequestDone stores the offsets that the session's next WAIT or WAITAOF refers to. The node calls it after each
// request. A WAIT that blocks changes nothing: its own REPLCONF GETACK is no write.
func (e *Engine) RequestDone(s *Session) {
	if s.following.waiting {
		return
	}
	s.following.written = e.Source.Offset()
	if e.file.recording {
		s.following.recorded = e.reached().recorded
	}
}
