// Package offsetlog is a Raft whose log is a struct with an offset and no dummy entry. Its host must approve each snapshot.
//
// Each server runs an election timer, an applier and one replicator per peer.
// One mutex guards all state. It is never held during an RPC or a delivery.
package offsetlog

import (
	"math/rand"
	"sync"
	"time"

	"fixtures/host"
)

const (
	heartbeatInterval  = 100 * time.Millisecond
	minElectionTimeout = 350 * time.Millisecond
	maxElectionTimeout = 700 * time.Millisecond

	noVote = -1
)

type role int

const (
	follower role = iota
	candidate
	leader
)

// Replica is one server of a Raft cluster.
type Replica struct {
	mu       sync.Mutex
	host     host.Host
	me, size int
	rng      *rand.Rand

	// These fields are persisted before mu is released.
	term     int
	vote     int
	log      entryLog
	snapshot []byte // covers every index below log.offset; never modified in place

	role       role
	electionAt time.Time
	committed  int         // highest index known to be committed
	delivered  int         // highest index handed to the state machine
	progress   []*progress // indexed by peer; nil for this server

	applyReady      *sync.Cond
	incoming        *host.Snapshot // a leader's snapshot, waiting for the applier
	awaitingInstall bool           // the state machine has yet to call Adopt
}

// Launch starts a server from its persisted state. After a restart, the host
// reads the persisted snapshot itself, and commands resume after that snapshot.
func Launch(h host.Host) *Replica {
	me, size := h.Membership()
	n := &Replica{
		host:     h,
		me:       me,
		size:     size,
		rng:      rand.New(rand.NewSource(time.Now().UnixNano() + int64(me))),
		vote:     noVote,
		log:      entryLog{offset: 1},
		progress: make([]*progress, size),
	}
	n.applyReady = sync.NewCond(&n.mu)

	n.mu.Lock()
	defer n.mu.Unlock()
	n.restore()
	n.committed = n.log.baseIndex()
	n.delivered = n.log.baseIndex()
	n.resetElectionTimer()

	for peer := range n.progress {
		if peer != me {
			n.progress[peer] = &progress{wake: sync.NewCond(&n.mu)}
			go n.replicator(peer)
		}
	}
	go n.electionTimer()
	go n.applier()
	return n
}

// Status returns the current term and whether this server believes it is the leader.
func (n *Replica) Status() host.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return host.Status{Term: n.term, Leads: n.role == leader}
}

// Propose appends a command without waiting for it to commit.
func (n *Replica) Propose(command string) *host.Position {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != leader {
		return nil
	}
	n.log.add(Entry{Term: n.term, Command: command})
	n.persist()
	n.advanceCommit() // A single-server cluster gets no replies to trigger this.
	n.wakeReplicators()
	return &host.Position{Index: n.log.lastIndex(), Term: n.term}
}

func (n *Replica) majority() int {
	return n.size/2 + 1
}

// still reports whether the server is in the given role and term.
func (n *Replica) still(r role, term int) bool {
	return n.role == r && n.term == term
}

// observeTerm steps down to follower if term is newer than the current term.
func (n *Replica) observeTerm(term int) {
	if term <= n.term {
		return
	}
	if n.role == leader {
		// A deposed leader gives its successor a full timeout to make contact.
		n.resetElectionTimer()
	}
	n.role, n.term, n.vote = follower, term, noVote
	n.persist()
}

// acceptLeader follows the leader of term. It returns false if that leader is stale.
func (n *Replica) acceptLeader(term int) bool {
	if term < n.term {
		return false
	}
	n.observeTerm(term)
	n.role = follower
	n.resetElectionTimer()
	return true
}
