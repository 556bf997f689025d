// This file checks that a Raft saves its persistent state before it replies, and restores it after a crash.

package watch

import (
	"fmt"
	"slices"

	"6.5840/internal/inspect"
)

// Memory is what the watcher keeps on the disk, beside the Raft's own state.
type Memory struct {
	HasStarted bool
	// Dummies is the length of a new Raft's log, and NoVote is its vote.
	Dummies int
	NoVote  string
	// CommitShift and WireShift convert the Raft's commit index and its other indexes to the paper's, which start at 1.
	CommitShift, WireShift int
	// CommitAdvances records that the commit index has been seen to match what was applied.
	CommitAdvances bool
	HasNoOps       bool
	// HidesNoOps records that the indexes in Start, Snapshot and applyCh count only the service's commands.
	HidesNoOps bool

	// GrantedTo got the node's latest vote, in GrantedTerm.
	GrantedTerm int
	GrantedTo   string
	// WonTerm is the latest term in which a majority voted for the node. It reaches the disk with the Raft's next Save.
	WonTerm int

	// The remaining fields describe the last Save. Anchor is the last command after the snapshot, if there is one.
	HasSaved                    bool
	Term                        int
	Vote                        string
	SnapshotIndex, SnapshotTerm int
	Anchor                      string
	AnchorIndex                 int
}

func (m *Memory) learnConventions(initial inspect.Values) {
	m.HasStarted, m.Dummies, m.NoVote = true, len(initial.Slots), initial.Vote
	if initial.Commit == -1 && m.Dummies == 0 {
		m.CommitShift, m.WireShift = 1, 1
	} else if initial.Commit == 1 {
		m.CommitShift = -1
	}
}

// Saved notes that the Raft has changed its saved bytes. It must be called from the goroutine that called Save.
func (w *Watcher) Saved(snapshot []byte, isNewSnapshot bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.savedAt = here()
	if isNewSnapshot {
		w.snapshot.Index, w.snapshot.Term = w.config.ParseSnapshot(snapshot)
		w.highestSaved = max(w.highestSaved, w.snapshot.Index)
		w.offered = max(w.offered, w.highestSaved)
	}
	if w.layout == nil {
		return
	}
	// The caller normally holds the Raft's lock.
	w.saved, w.memory.HasSaved = w.layout.Read(len(w.config.IDs))
	w.memory.Term, w.memory.Vote = w.saved.Term, w.saved.Vote
	w.memory.SnapshotIndex, w.memory.SnapshotTerm = w.saved.SnapshotIndex, w.saved.SnapshotTerm
	w.rememberAnchor()
	w.schedule()
}

func (w *Watcher) rememberAnchor() {
	w.memory.Anchor, w.memory.AnchorIndex = "", 0
	for slot := len(w.saved.Slots) - 1; slot >= 0 && w.memory.Anchor == "" && !w.hasLostPositions(); slot-- {
		if command := w.saved.Slots[slot].Command; w.indexes[command] > w.snapshot.Index {
			w.memory.Anchor, w.memory.AnchorIndex = command, w.indexes[command]
		}
	}
	w.config.Remember(w.memory)
}

func holds(slots []inspect.Entry, command string) bool {
	return slices.ContainsFunc(slots, func(entry inspect.Entry) bool { return entry.Command == command })
}

func (w *Watcher) checkRecovery(before Memory) {
	const advice = "Check what it encodes, what it decodes, and what Make overwrites afterwards."
	for slot, entry := range w.now.Slots {
		if log := w.now.log; log != nil && isCommand(entry) {
			w.indexes[entry.Command] = log.last().Index - (len(w.now.Slots) - 1 - slot)
		}
	}
	switch now := w.now; {
	case !before.HasSaved:
		if now.Term != unknown && now.Term < before.GrantedTerm {
			w.violate(Persistence, "It has never called Save, so only the adapter has written to its disk.", "voted in term %d, but restarted in term %d", before.GrantedTerm, now.Term)
		}
	case now.Term != unknown && now.Term < before.Term:
		w.violate(Persistence, advice, "had %s = %d at its last Save, but restarted with %d", w.layout.Term.Path, before.Term, now.Term)
	case w.layout.Vote != nil && now.Term == before.Term && now.Term == before.GrantedTerm && before.Vote != before.NoVote && now.Vote != before.Vote:
		w.violate(Persistence, advice, "had %s = %s in term %d at its last Save, but restarted with %s",
			w.layout.Vote.Path, w.describeVote(before.Vote), now.Term, w.describeVote(now.Vote))
	case w.layout.Log != nil && before.Anchor != "" && !holds(now.Slots, before.Anchor):
		w.violate(Persistence, advice, "had entry %d in %s at its last Save, but restarted without it", before.AnchorIndex, w.layout.Log.Path)
	// Some Rafts use fields with these names only for a snapshot that is waiting to be applied.
	case w.layout.SnapshotIndex != nil && now.SnapshotIndex < before.SnapshotIndex:
		w.clue = fmt.Sprintf("Its restart changed %s from %d to %d.", w.layout.SnapshotIndex.Path, before.SnapshotIndex, now.SnapshotIndex)
	case w.layout.SnapshotTerm != nil && now.SnapshotTerm < before.SnapshotTerm:
		w.clue = fmt.Sprintf("Its restart changed %s from %d to %d.", w.layout.SnapshotTerm.Path, before.SnapshotTerm, now.SnapshotTerm)
	}
}

// unsaved reports that the node relied on a variable that it had not saved. A Raft that never saves has not reached that
// part of the lab, and fails only if it crashes.
func (w *Watcher) unsaved(action string, field *inspect.Field, savedValue string) {
	if w.memory.HasSaved {
		// The Raft may have saved earlier in the same handler, so it would be misleading to say that it did not save.
		advice := fmt.Sprintf("Its saved bytes have not changed since that Save%s. Encode %s, and persist after changing it.", w.savedAt, field.Path)
		w.violate(Persistence, advice, "%s, but it last saved to disk while %s %s", action, field.Path, savedValue)
	}
}

func (w *Watcher) checkTermSaved(term int, action string) {
	if w.layout.Term != nil && w.saved.Term < term {
		w.unsaved(fmt.Sprintf("%s in term %d", action, term), w.layout.Term, fmt.Sprint("was ", w.saved.Term))
	}
}

func (w *Watcher) checkVoteSaved(term int, candidate string) {
	w.checkTermSaved(term, "voted for "+candidate)
	if w.saved.Term == term && w.now.Term == term && w.saved.Vote != w.now.Vote {
		w.unsaved(fmt.Sprintf("voted for %s in term %d", candidate, term), w.layout.Vote, "was "+w.describeVote(w.saved.Vote))
	}
}

func (w *Watcher) checkEntrySaved(index int, action string) {
	if entry, exists := w.now.log.at(index); exists && isCommand(entry) && !holds(w.saved.Slots, entry.Command) {
		w.unsaved(fmt.Sprintf("%s entry %d", action, index), w.layout.Log, "did not hold that entry")
	}
}

func (w *Watcher) checkSnapshotKept() {
	if w.snapshot.Index >= w.highestSaved {
		return
	}
	if w.snapshot.Index == 0 {
		w.violate(Snapshots, "Pass the current snapshot to every Save, including after a restart.",
			"erased its saved snapshot of entries 1 to %d by calling Save%s without it", w.highestSaved, w.savedAt)
	} else {
		w.violate(Snapshots, "A snapshot must never replace a newer one.",
			"replaced its saved snapshot of entries 1 to %d with one that ends at index %d%s", w.highestSaved, w.snapshot.Index, w.savedAt)
	}
}
