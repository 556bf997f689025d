package offsetlog

// durableState is everything that survives a crash, apart from the snapshot.
type durableState struct {
	Term     int
	Vote     int
	Offset   int
	BaseTerm int
	Entries  []Entry
}

func (n *Replica) persist() {
	n.host.Store(durableState{
		Term:     n.term,
		Vote:     n.vote,
		Offset:   n.log.offset,
		BaseTerm: n.log.baseTerm,
		Entries:  n.log.entries,
	}, n.snapshot)
}

// saveSnapshot compacts the log and persists it atomically with the snapshot.
func (n *Replica) saveSnapshot(index, term int, snapshot []byte) {
	n.log.compact(index, term)
	n.snapshot = append([]byte(nil), snapshot...)
	n.persist()
}

// restore loads the persisted state, if there is any.
func (n *Replica) restore() {
	var s durableState
	snapshot, found := n.host.Load(&s)
	if !found {
		return
	}
	n.term, n.vote = s.Term, s.Vote
	n.log = entryLog{offset: s.Offset, baseTerm: s.BaseTerm, entries: s.Entries}
	n.snapshot = snapshot
}
