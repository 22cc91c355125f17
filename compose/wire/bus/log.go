package bus

import (
	"sync"
	"time"
)

// logFrames is how many frames a Log keeps. A cluster of six nodes sends about twenty per second.
const logFrames = 8192

// Seen is a frame with the names of its sender and receiver.
type Seen struct {
	At       time.Time
	From, To string
	Frame    *Frame
	Dropped  bool // by a filter
}

// Log keeps the last frames and counts all votes. It is safe for concurrent use.
type Log struct {
	mutex sync.Mutex
	last  []Seen
	next  int // index of the oldest frame once the log is full
	votes map[ballot]int
}

type ballot struct {
	voter string // node id
	epoch uint64
}

// Add records a frame. If the log is full, it replaces the oldest one.
func (l *Log) Add(s Seen) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if s.Frame.Type == Vote {
		if l.votes == nil {
			l.votes = map[ballot]int{}
		}
		l.votes[ballot{s.Frame.Sender, s.Frame.CurrentEpoch}]++
	}
	if len(l.last) < logFrames {
		l.last = append(l.last, s)
		return
	}
	l.last[l.next] = s
	l.next = (l.next + 1) % logFrames
}

// All returns the frames in the log, oldest first.
func (l *Log) All() []Seen {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return append(append([]Seen(nil), l.last[l.next:]...), l.last[:l.next]...)
}

// Count counts the frames for which wanted returns true.
func (l *Log) Count(wanted func(*Seen) bool) int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	n := 0
	for i := range l.last {
		if wanted(&l.last[i]) {
			n++
		}
	}
	return n
}

// DoubleVote finds a node that voted more than once in an epoch.
func (l *Log) DoubleVote() (voter string, epoch uint64, found bool) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for b, n := range l.votes {
		if n > 1 {
			return b.voter, b.epoch, true
		}
	}
	return "", 0, false
}

// Clear empties the log.
func (l *Log) Clear() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.last, l.next, l.votes = nil, 0, nil
}
