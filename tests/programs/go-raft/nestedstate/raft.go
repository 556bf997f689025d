// Package nestedstate is a Raft with nested persistent state, indexes in its entries, and roles as strings.
package nestedstate

import (
	"sync"
	"time"

	"fixtures/host"
)

const (
	follower  = "follower"
	candidate = "candidate"
	leader    = "leader"

	nobody = -1

	heartbeatInterval  = 100 * time.Millisecond
	minElectionTimeout = 350 * time.Millisecond
	maxElectionTimeout = 700 * time.Millisecond
)

// Replica is one server of a cluster. Its unexported methods expect the caller to
// hold mu, except for the loops and the send methods, which run as goroutines.
type Replica struct {
	mu       sync.Mutex
	host     host.Host
	me, size int

	stable   stableState
	snapshot []byte // Covers the log up to and including the sentinel.

	role      string
	committed int          // Highest index known to be committed.
	delivered int          // Highest index that applyLoop has taken for the state machine.
	votes     map[int]bool // Servers that voted for this candidate.
	progress  []progress   // The leader's view of each follower.

	electionTimer  *time.Timer
	electionDue    time.Time
	heartbeatTimer *time.Timer

	applyReady chan struct{}
	appended   chan struct{}
}

// Launch starts a server as a follower, with whatever state it last persisted.
func Launch(h host.Host) *Replica {
	n := &Replica{
		host:           h,
		stable:         stableState{Vote: nobody, Entries: entryLog{{}}},
		role:           follower,
		electionTimer:  time.NewTimer(maxElectionTimeout),
		heartbeatTimer: time.NewTimer(heartbeatInterval),
		applyReady:     make(chan struct{}, 1),
		appended:       make(chan struct{}, 1),
	}
	n.me, n.size = h.Membership()
	n.restore()

	// After a restart, the host reads the persisted snapshot itself.
	n.committed = n.stable.Entries.base().Index
	n.delivered = n.committed
	n.resetElectionTimer()

	go n.eventLoop()
	go n.applyLoop()
	return n
}

// Status returns the current term and whether this server believes it is the leader.
func (n *Replica) Status() host.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return host.Status{Term: n.stable.Term, Leads: n.role == leader}
}

// Propose appends a command without waiting for it to commit.
func (n *Replica) Propose(command string) *host.Position {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != leader {
		return nil
	}
	entry := Entry{Index: n.stable.Entries.last().Index + 1, Term: n.stable.Term, Command: command}
	n.stable.Entries = append(n.stable.Entries, entry)
	n.persist()
	n.advanceCommit() // A cluster of one server gets no replies.
	notify(n.appended)
	return &host.Position{Index: entry.Index, Term: entry.Term}
}

// notify wakes the receiver of ch without blocking. Pending wake-ups are merged.
func notify(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}

func (n *Replica) eventLoop() {
	for {
		var handle func()
		select {
		case <-n.electionTimer.C:
			handle = n.onElectionTimeout
		case <-n.heartbeatTimer.C:
			handle = n.broadcast
		case <-n.appended:
			handle = n.broadcast
		}
		n.mu.Lock()
		handle()
		n.mu.Unlock()
	}
}

// applyLoop makes every delivery, so indexes arrive in increasing order.
// It delivers without the lock because the state machine may be calling Compact.
func (n *Replica) applyLoop() {
	for {
		n.mu.Lock()
		deliver := n.takeDelivery()
		n.mu.Unlock()
		deliver()
	}
}

// takeDelivery returns the next call to the state machine and marks it delivered. If
// there is none, it returns a function that waits for one.
func (n *Replica) takeDelivery() func() {
	if base := n.stable.Entries.base(); n.delivered < base.Index {
		n.delivered = base.Index
		snapshot := host.Snapshot{Position: host.Position{Index: base.Index, Term: base.Term}, Data: n.snapshot}
		return func() { n.host.Install(snapshot) }
	}
	if n.delivered < n.committed {
		n.delivered++
		entry := n.stable.Entries.at(n.delivered)
		return func() { n.host.Execute(entry.Index, entry.Command) }
	}
	return func() { <-n.applyReady }
}

// commitThrough raises the commit index to index. It never lowers it.
func (n *Replica) commitThrough(index int) {
	if index > n.committed {
		n.committed = index
		notify(n.applyReady)
	}
}
