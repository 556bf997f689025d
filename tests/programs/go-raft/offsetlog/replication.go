package offsetlog

import (
	"sort"
	"sync"
	"time"
)

// AppendEntriesArgs carries the entries that follow AfterIndex in the leader's log.
type AppendEntriesArgs struct {
	Term       int
	AfterIndex int
	AfterTerm  int
	Batch      []Entry
	Committed  int
}

// AppendEntriesReply carries the result and, on a mismatch, hints for fast backup.
type AppendEntriesReply struct {
	Term      int
	Accepted  bool
	HintTerm  int // follower's term at AfterIndex, or 0 if its log is too short
	HintIndex int // first stored index of HintTerm, or the first missing index
}

// progress is the leader's view of one follower.
type progress struct {
	sendFrom int  // first index of the next request
	acked    int  // highest index known to match the leader's log
	due      bool // the replicator should send a request
	wake     *sync.Cond
}

func (p *progress) schedule() {
	p.due = true
	p.wake.Signal()
}

// AppendEntries stores the leader's entries if both logs agree on the preceding entry.
func (n *Replica) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	current := n.acceptLeader(args.Term)
	reply.Term = n.term
	if !current {
		return
	}

	if args.AfterIndex > n.log.lastIndex() {
		reply.HintIndex = n.log.lastIndex() + 1
		return
	}
	// Entries in the snapshot are committed, so they always match the leader's.
	if args.AfterIndex >= n.log.offset && !n.log.matches(args.AfterIndex, args.AfterTerm) {
		reply.HintTerm = n.log.termAt(args.AfterIndex)
		reply.HintIndex = n.log.searchTerm(reply.HintTerm)
		return
	}
	if n.log.merge(args.AfterIndex+1, args.Batch) {
		n.persist()
	}
	reply.Accepted = true

	// Entries beyond this batch may still differ from the leader's.
	index := args.AfterIndex + len(args.Batch)
	if args.Committed < index {
		index = args.Committed
	}
	n.commitTo(index)
}

func (n *Replica) wakeReplicators() {
	for _, p := range n.progress {
		if p != nil {
			p.schedule()
		}
	}
}

// heartbeatTimer runs while this server is the leader of term. Heartbeats carry
// all unacknowledged entries, so they also retry lost requests.
func (n *Replica) heartbeatTimer(term int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for n.still(leader, term) {
		n.wakeReplicators()
		n.mu.Unlock()
		time.Sleep(heartbeatInterval)
		n.mu.Lock()
	}
}

// replicator builds the leader's requests to peer, combining pending wake-ups
// into one request. It does not wait for replies, because a call can take seconds.
func (n *Replica) replicator(peer int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.progress[peer]
	for {
		if n.role != leader || !p.due {
			p.wake.Wait()
			continue
		}
		p.due = false
		if p.sendFrom < n.log.offset {
			go n.sendSnapshot(peer, &InstallSnapshotArgs{
				Term:      n.term,
				BaseIndex: n.log.baseIndex(),
				BaseTerm:  n.log.baseTerm,
				State:     n.snapshot,
			})
			continue
		}
		go n.sendEntries(peer, &AppendEntriesArgs{
			Term:       n.term,
			AfterIndex: p.sendFrom - 1,
			AfterTerm:  n.log.termAt(p.sendFrom - 1),
			Batch:      n.log.tail(p.sendFrom),
			Committed:  n.committed,
		})
	}
}

func (n *Replica) sendEntries(peer int, args *AppendEntriesArgs) {
	var reply AppendEntriesReply
	if !n.host.Exchange(peer, "AppendEntries", args, &reply) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(reply.Term)
	if !n.still(leader, args.Term) {
		return
	}

	p := n.progress[peer]
	if reply.Accepted {
		if end := args.AfterIndex + len(args.Batch); end > p.acked {
			p.acked = end
			n.advanceCommit()
		}
	} else if args.AfterIndex == p.sendFrom-1 && args.AfterIndex > p.acked {
		// Any other rejection is stale: another reply has superseded it.
		p.sendFrom = n.backupIndex(&reply)
		p.schedule()
	}
	if p.sendFrom <= p.acked {
		p.sendFrom = p.acked + 1
	}
}

// backupIndex returns where to resume after a rejection: after the leader's
// last entry of the conflicting term if it has one, otherwise at the hinted index.
func (n *Replica) backupIndex(reply *AppendEntriesReply) int {
	if reply.HintTerm != 0 {
		if next := n.log.searchTerm(reply.HintTerm + 1); n.log.matches(next-1, reply.HintTerm) {
			return next
		}
	}
	return reply.HintIndex
}

// advanceCommit commits the highest entry that a majority stores, provided
// that the entry is from the current term (figure 8).
func (n *Replica) advanceCommit() {
	stored := []int{n.log.lastIndex()}
	for _, p := range n.progress {
		if p != nil {
			stored = append(stored, p.acked)
		}
	}
	sort.Ints(stored)
	if index := stored[len(stored)-n.majority()]; n.log.matches(index, n.term) {
		n.commitTo(index)
	}
}
