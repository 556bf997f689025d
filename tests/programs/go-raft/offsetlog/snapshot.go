package offsetlog

import "fixtures/host"

// InstallSnapshotArgs carries a whole snapshot, which ends at BaseIndex.
type InstallSnapshotArgs struct {
	Term      int
	BaseIndex int
	BaseTerm  int
	State     []byte
}

// InstallSnapshotReply carries the follower's term.
type InstallSnapshotReply struct {
	Term int
}

// Compact replaces the log up to and including index with the state machine's snapshot.
func (n *Replica) Compact(index int, snapshot []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if index > n.log.baseIndex() && index <= n.delivered {
		n.saveSnapshot(index, n.log.termAt(index), snapshot)
	}
}

// InstallSnapshot queues the leader's snapshot for the state machine. The log does
// not change until the state machine calls Adopt.
func (n *Replica) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	current := n.acceptLeader(args.Term)
	reply.Term = n.term
	if !current || args.BaseIndex <= n.committed {
		return
	}
	if n.incoming == nil || args.BaseIndex > n.incoming.Index {
		n.incoming = &host.Snapshot{Position: host.Position{Index: args.BaseIndex, Term: args.BaseTerm}, Data: args.State}
		n.applyReady.Signal()
	}
}

// Adopt installs a delivered snapshot unless this server has since committed all
// of it. If it returns true, the state machine must switch to the snapshot too.
func (n *Replica) Adopt(snapshot host.Snapshot) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.awaitingInstall = false
	n.applyReady.Signal()
	if snapshot.Index <= n.committed {
		return false
	}
	n.saveSnapshot(snapshot.Index, snapshot.Term, snapshot.Data)
	n.committed, n.delivered = snapshot.Index, snapshot.Index
	return true
}

func (n *Replica) sendSnapshot(peer int, args *InstallSnapshotArgs) {
	var reply InstallSnapshotReply
	if !n.host.Exchange(peer, "InstallSnapshot", args, &reply) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(reply.Term)
	// The follower may crash before it installs the snapshot, so acked stays
	// unchanged until the next AppendEntries succeeds.
	if p := n.progress[peer]; n.still(leader, args.Term) && p.sendFrom <= args.BaseIndex {
		p.sendFrom = args.BaseIndex + 1
	}
}
