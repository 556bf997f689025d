package offsetlog

import "sort"

// Entry is a command and the term in which a leader received it.
type Entry struct {
	Term    int
	Command interface{}
}

// entryLog holds the entries that follow the snapshot. Indexes start at 1.
type entryLog struct {
	offset   int // index of entries[0]
	baseTerm int // term at offset-1, or 0 without a snapshot
	entries  []Entry
}

// baseIndex returns the last index in the snapshot, or 0 without a snapshot.
func (l *entryLog) baseIndex() int { return l.offset - 1 }

func (l *entryLog) lastIndex() int { return l.baseIndex() + len(l.entries) }

func (l *entryLog) lastTerm() int { return l.termAt(l.lastIndex()) }

func (l *entryLog) at(index int) Entry { return l.entries[index-l.offset] }

func (l *entryLog) add(e Entry) { l.entries = append(l.entries, e) }

// termAt returns the term at index, which must be in [baseIndex, lastIndex].
func (l *entryLog) termAt(index int) int {
	if index == l.baseIndex() {
		return l.baseTerm
	}
	return l.at(index).Term
}

// matches reports whether the log is known to have the given term at index.
func (l *entryLog) matches(index, term int) bool {
	return index >= l.baseIndex() && index <= l.lastIndex() && l.termAt(index) == term
}

// tail returns a copy of the entries from index onwards.
func (l *entryLog) tail(index int) []Entry {
	return append([]Entry(nil), l.entries[index-l.offset:]...)
}

// searchTerm returns the index of the first stored entry whose term is at
// least term, or lastIndex+1 if there is no such entry.
func (l *entryLog) searchTerm(term int) int {
	return l.offset + sort.Search(len(l.entries), func(i int) bool {
		return l.entries[i].Term >= term
	})
}

// merge stores batch from index start and reports whether the log changed. It
// truncates only at a conflict, so a delayed request cannot erase newer entries.
func (l *entryLog) merge(start int, batch []Entry) bool {
	for i, e := range batch {
		if index := start + i; index >= l.offset && !l.matches(index, e.Term) {
			l.entries = append(l.entries[:index-l.offset], batch[i:]...)
			return true
		}
	}
	return false
}

// compact drops the entries up to and including index. Later entries survive
// only if the log has the given term at index.
func (l *entryLog) compact(index, term int) {
	var rest []Entry
	if l.matches(index, term) {
		rest = l.tail(index + 1)
	}
	*l = entryLog{offset: index + 1, baseTerm: term, entries: rest}
}
