package nestedstate

import "sort"

// progress tracks one follower for one term. sendFrom always exceeds acked.
type progress struct {
	sendFrom int // First index of the next request.
	acked    int // Highest index known to match the leader's log.
}

type AppendEntriesArgs struct {
	Term       int
	From       int
	AfterIndex int // Index of the entry that precedes Batch.
	AfterTerm  int
	Batch      []Entry
	Committed  int
}

type AppendEntriesReply struct {
	Term      int
	Accepted  bool
	HintTerm  int // Term of the conflicting entry, or zero if the log is too short.
	HintIndex int // First index of HintTerm, or the first missing index.
}

// AppendEntries stores the leader's entries if the log matches up to the first
// of them. Otherwise it replies with a hint for fast backup.
func (n *Replica) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	current := n.acceptLeader(args.Term)
	reply.Term = n.stable.Term
	if !current {
		return
	}

	log := n.stable.Entries
	if args.AfterIndex > log.last().Index {
		reply.HintIndex = log.last().Index + 1
		return
	}
	// Entries in the snapshot are committed, so they must match the leader's.
	if args.AfterIndex > log.base().Index && !log.contains(args.AfterIndex, args.AfterTerm) {
		reply.HintTerm = log.at(args.AfterIndex).Term
		reply.HintIndex = log.termStart(reply.HintTerm)
		return
	}
	// Truncate only at a conflict: a delayed request must not remove newer entries.
	for i, entry := range args.Batch {
		if entry.Index > log.base().Index && !log.contains(entry.Index, entry.Term) {
			n.stable.Entries = append(log.before(entry.Index), args.Batch[i:]...)
			n.persist()
			break
		}
	}
	// Entries beyond the batch may still differ from the leader's.
	n.commitThrough(min(args.Committed, args.AfterIndex+len(args.Batch)))
	reply.Accepted = true
}

// broadcast replicates to every follower if this server is the leader.
func (n *Replica) broadcast() {
	if n.role != leader {
		return
	}
	for peer := 0; peer < n.size; peer++ {
		if peer != n.me {
			n.replicate(peer)
		}
	}
	n.heartbeatTimer.Reset(heartbeatInterval)
}

// replicate sends peer its missing entries, or the snapshot if they were compacted.
func (n *Replica) replicate(peer int) {
	log := n.stable.Entries
	after := n.progress[peer].sendFrom - 1
	if after < log.base().Index {
		go n.sendInstallSnapshot(peer, &InstallSnapshotArgs{
			Term:      n.stable.Term,
			From:      n.me,
			BaseIndex: log.base().Index,
			BaseTerm:  log.base().Term,
			Image:     n.snapshot,
		})
		return
	}
	go n.sendAppendEntries(peer, &AppendEntriesArgs{
		Term:       n.stable.Term,
		From:       n.me,
		AfterIndex: after,
		AfterTerm:  log.at(after).Term,
		Batch:      log.after(after),
		Committed:  n.committed,
	})
}

func (n *Replica) sendAppendEntries(peer int, args *AppendEntriesArgs) {
	var reply AppendEntriesReply
	if !n.host.Exchange(peer, "AppendEntries", args, &reply) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(reply.Term)
	if !n.stillIn(leader, args.Term) {
		return
	}
	if reply.Accepted {
		n.recordAck(peer, args.AfterIndex+len(args.Batch))
		return
	}

	p := &n.progress[peer]
	if args.AfterIndex != p.sendFrom-1 || args.AfterIndex <= p.acked {
		return // Another reply has overtaken this rejection.
	}
	next := reply.HintIndex
	if reply.HintTerm != 0 {
		// If the leader has entries of the conflicting term, the follower has them too.
		log := n.stable.Entries
		if end := log.termStart(reply.HintTerm + 1); log.contains(end-1, reply.HintTerm) {
			next = end
		}
	}
	p.sendFrom = max(next, p.acked+1)
	n.replicate(peer)
}

// recordAck notes that peer matches through index. Replies may arrive out of order.
func (n *Replica) recordAck(peer, index int) {
	p := &n.progress[peer]
	p.acked = max(p.acked, index)
	p.sendFrom = max(p.sendFrom, index+1)
	n.advanceCommit()
}

// advanceCommit commits the highest entry that a majority holds, provided that
// it is from the current term (figure 8 of the paper).
func (n *Replica) advanceCommit() {
	held := make([]int, n.size)
	for peer, p := range n.progress {
		held[peer] = p.acked
	}
	held[n.me] = n.stable.Entries.last().Index
	sort.Ints(held)
	if index := held[(len(held)-1)/2]; n.stable.Entries.contains(index, n.stable.Term) {
		n.commitThrough(index)
	}
}
