package nestedstate

import "sort"

// stableState must be persisted before any message that depends on it is sent.
type stableState struct {
	Term    int
	Vote    int // The candidate this server voted for in Term, or nobody.
	Entries entryLog
}

// Entry is a command with its position in the log.
type Entry struct {
	Index   int
	Term    int
	Command interface{}
}

// entryLog is never empty. Its first entry is a sentinel with the index and term
// of the last entry in the snapshot; both are zero before the first snapshot.
type entryLog []Entry

func (l entryLog) base() Entry        { return l[0] }
func (l entryLog) last() Entry        { return l[len(l)-1] }
func (l entryLog) at(index int) Entry { return l[index-l.base().Index] }

func (l entryLog) contains(index, term int) bool {
	return l.base().Index <= index && index <= l.last().Index && l.at(index).Term == term
}

func (l entryLog) before(index int) entryLog { return l[:index-l.base().Index] }

// after returns a copy of the entries after index, safe to use without the lock.
func (l entryLog) after(index int) []Entry {
	return append([]Entry(nil), l[index-l.base().Index+1:]...)
}

// termStart returns the first index whose term is at least term, or the index
// after the last entry if there is none.
func (l entryLog) termStart(term int) int {
	return l.base().Index + sort.Search(len(l), func(i int) bool { return l[i].Term >= term })
}

// compact returns a log with a new sentinel. Later entries survive only if the
// old log agrees with that sentinel.
func (l entryLog) compact(index, term int) entryLog {
	compacted := entryLog{{Index: index, Term: term}}
	if l.contains(index, term) {
		compacted = append(compacted, l.after(index)...)
	}
	return compacted
}

func (n *Replica) persist() { n.host.Store(n.stable, n.snapshot) }

func (n *Replica) restore() {
	// Gob omits zero fields, so decoding in place would lose a vote for server 0.
	var saved stableState
	if snapshot, found := n.host.Load(&saved); found {
		n.stable, n.snapshot = saved, snapshot
	}
}
