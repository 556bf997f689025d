package nestedstate

type InstallSnapshotArgs struct {
	Term      int
	From      int
	BaseIndex int // Index of the last entry that Image covers.
	BaseTerm  int
	Image     []byte
}

type InstallSnapshotReply struct {
	Term int
}

// Compact replaces the log up to and including index with the state machine's snapshot.
func (n *Replica) Compact(index int, snapshot []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if index <= n.stable.Entries.base().Index || index > n.delivered {
		return
	}
	n.saveSnapshot(index, n.stable.Entries.at(index).Term, snapshot)
}

// InstallSnapshot adopts the leader's snapshot, unless this server has already
// committed everything in it.
func (n *Replica) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	current := n.acceptLeader(args.Term)
	reply.Term = n.stable.Term
	if !current || args.BaseIndex <= n.committed {
		return
	}
	n.saveSnapshot(args.BaseIndex, args.BaseTerm, args.Image)
	n.commitThrough(args.BaseIndex)
}

func (n *Replica) saveSnapshot(index, term int, image []byte) {
	n.stable.Entries = n.stable.Entries.compact(index, term)
	n.snapshot = append([]byte(nil), image...)
	n.persist()
}

func (n *Replica) sendInstallSnapshot(peer int, args *InstallSnapshotArgs) {
	var reply InstallSnapshotReply
	if !n.host.Exchange(peer, "InstallSnapshot", args, &reply) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(reply.Term)
	if !n.stillIn(leader, args.Term) || args.BaseIndex <= n.progress[peer].acked {
		return
	}
	n.recordAck(peer, args.BaseIndex)
	if n.progress[peer].sendFrom <= n.stable.Entries.last().Index {
		n.replicate(peer)
	}
}
