// This file works out which index each item of a Raft's log slice has.
//
// Students use dummy entries, offsets and index fields in every combination, so none of those is trusted. Instead, every
// command is unique, Start says which index it got, and the saved snapshot says where it ends.

package watch

import (
	"fmt"
	"slices"
	"strings"

	"6.5840/internal/inspect"
)

// maxUnreadableSteps is how long the log may be unreadable before the user is told. A few steps are normal around a snapshot.
const maxUnreadableSteps = 40

// position identifies a log entry.
type position struct{ Index, Term int }

func (p position) String() string { return fmt.Sprintf("index %d (term %d)", p.Index, p.Term) }

// isAheadOf reports whether a log that ends at p is more up-to-date than one that ends at other (section 5.4.1).
func (p position) isAheadOf(other position) bool {
	return p.Term > other.Term || p.Term == other.Term && p.Index > other.Index
}

// raftLog is a snapshot's last position and the entries that follow it.
type raftLog struct {
	snapshot position
	entries  []inspect.Entry
}

func (l *raftLog) last() position {
	index := l.snapshot.Index + len(l.entries)
	return position{index, l.termAt(index)}
}

func (l *raftLog) at(index int) (inspect.Entry, bool) {
	if l == nil || index <= l.snapshot.Index || index > l.snapshot.Index+len(l.entries) {
		return inspect.Entry{Term: unknown}, false
	}
	return l.entries[index-l.snapshot.Index-1], true
}

func (l *raftLog) termAt(index int) int {
	if l != nil && index == l.snapshot.Index && (index == 0 || l.snapshot.Term > 0) {
		return l.snapshot.Term
	}
	entry, _ := l.at(index)
	return entry.Term
}

// describe says what the log has at an index after its snapshot.
func (l *raftLog) describe(index int) string {
	if entry, exists := l.at(index); exists {
		return fmt.Sprintf("its entry %d has term %d", index, entry.Term)
	}
	return fmt.Sprintf("its log ends at index %d", l.last().Index)
}

type logLocator struct {
	// indexes holds the index that a leader gave to each command.
	indexes map[string]int
	// started holds the index that Start returned for each command, until the command is applied.
	started map[string]int
	// snapshot is the end of the saved snapshot.
	snapshot position
	// highestSaved and offered are the indexes of the latest snapshots that the Raft has saved and has been given.
	highestSaved, offered int
	unreadableSteps       int
}

// isCommand tells the service's commands from dummy entries and no-ops.
func isCommand(entry inspect.Entry) bool { return strings.Contains(entry.Command, " #") }

// isSame reports whether the entry at some index of a log is the one that was sent for that index. A Raft may send its
// entries in another type, without their terms.
func isSame(stored, sent inspect.Entry) bool {
	return stored.Term != unknown && stored.Command == sent.Command && (isCommand(sent) || sent.Term <= 0 || stored.Term == sent.Term)
}

// locate returns the log that the slots hold, or nil if that is uncertain.
func (w *Watcher) locate(slots []inspect.Entry) *raftLog {
	if w.detectHiddenNoOps(slots); w.hasLostPositions() {
		return nil
	}
	first := w.firstSlot(slots)
	if first < 0 || first > len(slots) || slices.ContainsFunc(slots[first:], func(e inspect.Entry) bool { return e.Term <= 0 }) {
		return nil
	}
	for i := len(slots) - 1; i >= first && w.indexes[slots[i].Command] == 0; i-- {
		if isCommand(slots[i]) {
			w.indexes[slots[i].Command] = w.snapshot.Index + 1 + i - first
		} else {
			w.memory.HasNoOps = true
		}
	}
	return &raftLog{w.snapshot, slots[first:]}
}

// firstSlot returns the slot of the entry that follows the snapshot, or a negative number if it is not known.
func (w *Watcher) firstSlot(slots []inspect.Entry) int {
	// The Raft may have trimmed its log for a snapshot that it has not saved yet.
	mayBeTrimmed := w.offered > w.snapshot.Index
	for slot, entry := range slots {
		if index := w.indexes[entry.Command]; index > w.snapshot.Index {
			if mayBeTrimmed && (slot < w.memory.Dummies || index > w.snapshot.Index+1 && !w.memory.HasNoOps) {
				return unknown
			}
			if first := slot - (index - w.snapshot.Index - 1); w.snapshot.Index > 0 || first >= w.memory.Dummies {
				return first
			}
			break
		}
	}
	switch {
	case mayBeTrimmed:
		return unknown
	case w.snapshot.Index == 0 && len(slots) == 1 && slots[0].Term <= 0:
		return 1
	case w.snapshot.Index == 0:
		return w.memory.Dummies
	case len(slots) == 0:
		return 0
	}
	last := slots[len(slots)-1]
	isDummy := len(slots) == 1 && (w.memory.Dummies == 1 || !isCommand(last)) && (!w.memory.HasNoOps || last.Term <= w.snapshot.Term)
	if isDummy || w.indexes[last.Command] > 0 {
		return len(slots)
	}
	return unknown
}

// detectHiddenNoOps looks for a command whose index leaves no room for the no-ops that precede it in the log.
func (w *Watcher) detectHiddenNoOps(slots []inspect.Entry) {
	previous, noOps := "", 0
	for slot, entry := range slots {
		if isCommand(entry) {
			if noOps > 0 {
				if room := w.indexes[entry.Command] - max(w.indexes[previous], w.snapshot.Index) - 1; room >= 0 && room < noOps {
					w.noteHiddenNoOps()
				}
			}
			previous, noOps = entry.Command, 0
		} else if slot >= w.memory.Dummies && entry.Term > w.snapshot.Term {
			noOps++
		}
	}
}

// noteHiddenNoOps stops taking the service's indexes for positions in the log.
func (w *Watcher) noteHiddenNoOps() {
	if !w.memory.HidesNoOps {
		w.memory.HidesNoOps, w.memory.HasNoOps = true, true
		clear(w.indexes)
		w.rememberAnchor()
	}
}

// hasLostPositions reports whether the log follows a snapshot whose index is not a position in the log.
func (w *Watcher) hasLostPositions() bool {
	return w.memory.HidesNoOps && max(w.offered, w.highestSaved) > 0
}

func (w *Watcher) noteUnreadableLog() {
	if w.hasLostPositions() {
		w.notice("Your Raft's indexes on applyCh leave out its no-ops, so the adapter cannot tell where a snapshot ends in the log. " +
			"The checks that need the log are off from the first snapshot. To keep them on, also run with -snapshot-every=0.")
	} else if w.now.log != nil || w.layout.Log == nil {
		w.unreadableSteps = 0
	} else if w.unreadableSteps++; w.unreadableSteps == maxUnreadableSteps {
		w.notice("%s does not continue where the saved snapshot ends, so the checks that need the log are off until it does.", w.layout.Log.Path)
	}
}
