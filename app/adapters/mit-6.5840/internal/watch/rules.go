// This file checks figure 2's rules for elections, replication and commitment.
//
// Many correct Rafts depart from the figure in harmless ways, so most checks ask whether the node had grounds for what it did.

package watch

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"6.5840/internal/inspect"
)

const (
	// promptReply is a delay within which a Raft with its own RPC timeout is still listening.
	promptReply = 75 * time.Millisecond
	// maxIgnoredReplies allows for a leader that reads its replies in batches.
	maxIgnoredReplies = 8
)

func (w *Watcher) majority() int { return len(w.config.IDs)/2 + 1 }

// canCountReplies reports whether this process has seen all of a term's votes and acknowledgements. Some Rafts persist their
// role, and continue after a restart to lead a term that they had won.
func (w *Watcher) canCountReplies(term int) bool {
	wonBeforeRestart := term > 0 && term == w.config.Memory.WonTerm
	return !w.isIncomplete && !wonBeforeRestart
}

// checkTransition compares the latest reading with an earlier one.
func (w *Watcher) checkTransition(before state) {
	now := w.now
	if now.Term == unknown {
		return
	}
	if now.Term < before.Term {
		w.violate(CurrentTerm, "A node's term must never decrease.", "went back from term %d to term %d", before.Term, now.Term)
	}
	if now.Term == before.Term {
		if now.Vote != before.Vote && now.Vote == w.memory.NoVote && w.cause != nil {
			w.in(now.Term).voteReset = fmt.Sprintf("It had reset %s %s.", w.layout.Vote.Path, w.cause)
		}
		w.checkDeletion(before)
	}
	if w.leaderTerm == now.Term && before.Term == now.Term && !w.in(now.Term).hasHeardLeader {
		if w.canCountReplies(now.Term) && now.log != nil {
			w.checkMatchIndexes(before)
			w.checkLeaderCommit(before)
		}
	} else if now.log != nil && now.commit > max(before.commit, now.log.last().Index, w.offered) {
		w.violate(FollowerCommit, "A follower commits at most up to the request's last new entry.",
			"raised %s to %d, but %s", w.layout.Commit.Path, now.Commit, now.log.describe(now.commit))
	}
}

// checkDeletion relies on Log Matching: a log that ends in the current term cannot conflict with the current leader's.
func (w *Watcher) checkDeletion(before state) {
	old, log, term := before.log, w.now.log, w.now.Term
	isLeader := w.leaderTerm == term
	if old == nil || log == nil || !isLeader && old.last().Term != term {
		return
	}
	for index := max(old.snapshot.Index, log.snapshot.Index) + 1; index <= old.last().Index; index++ {
		previous, _ := old.at(index)
		if entry, _ := log.at(index); entry == previous {
			continue
		}
		lost := entryRange(index, old.last().Index)
		if isLeader {
			w.violate(LeaderAppendOnly, "A leader only appends to its log.", "deleted or overwrote %s as the leader of term %d", lost, term)
		} else {
			w.violate(Truncation, "A request may arrive late, so delete entries only from the first one whose term differs.",
				"deleted %s, which matched the log of the leader of its current term, %d", lost, term)
		}
		return
	}
}

func (w *Watcher) checkMatchIndexes(before state) {
	now := w.now
	for peer, id := range w.config.IDs {
		match, acknowledged := now.Match[peer]+w.memory.WireShift, w.in(now.Term).acknowledged[id]
		if peer == w.config.Me || now.Match[peer] <= max(before.Match[peer], 0) || match <= acknowledged {
			continue
		}
		if c := w.in(now.Term).skipped[id]; c != nil && c.end == match {
			w.violate(ConsistencyCheck, "A follower that accepts a request from before its snapshot or its commit index must still append "+
				"the entries that it lacks, or else tell the leader how far it got.",
				"raised %s for %s to %d, but %s had accepted the request with %s without storing anything after index %d",
				w.layout.Match.Path, id, now.Match[peer], id, entryRange(c.end-len(c.Entries)+1, c.end), acknowledged)
		}
		advice := "Set it only after a success, from the arguments that were sent."
		if r, ok := w.cause.(response); ok && r.call.peer == id && r.call.Term < now.Term && r.call.end == match {
			advice = fmt.Sprintf("That request is from term %d, and both logs may have changed since, so its reply must be ignored.", r.call.Term)
		} else if match <= max(before.commit, w.applied) || match <= now.log.last().Index && now.log.termAt(match) != now.Term {
			// An overestimate is harmless if it cannot commit anything.
			continue
		}
		w.violate(MatchIndex, advice, "raised %s for %s to %d as the leader of term %d, in which %s has acknowledged %s",
			w.layout.Match.Path, id, now.Match[peer], now.Term, id, upTo(acknowledged))
	}
}

func upTo(index int) string {
	if index == 0 {
		return "nothing"
	}
	return fmt.Sprint("up to index ", index)
}

func (w *Watcher) checkLeaderCommit(before state) {
	now := w.now
	if now.commit <= max(before.commit, w.highestCommit, w.offered, now.log.snapshot.Index) {
		return
	}
	replicated := []int{now.log.last().Index}
	var peers []string
	for peer, id := range w.config.IDs {
		if index := w.in(now.Term).acknowledged[id]; peer != w.config.Me {
			replicated, peers = append(replicated, min(index, replicated[0])), append(peers, id+" has acknowledged "+upTo(index))
			if c := w.in(now.Term).skipped[id]; c != nil && c.end > index {
				peers[len(peers)-1] += " (it accepted later entries without storing them)"
			}
		}
	}
	slices.Sort(replicated)
	quorum := len(replicated) - w.majority()
	switch onAll, onMajority := replicated[0], replicated[quorum]; {
	case now.commit > onMajority:
		w.violate(MajorityCommit, fmt.Sprintf("An entry needs %d of the %d nodes.", w.majority(), len(replicated)),
			"committed index %d as the leader of term %d, in which %s", now.commit, now.Term, strings.Join(peers, " and "))
	case now.commit > onAll && now.log.termAt(onMajority) != now.Term:
		w.violate(CurrentTermCommit, "A leader may count replicas only for an entry of its own term (figure 8).",
			"committed index %d, an entry from term %d, as the leader of term %d", now.commit, now.log.termAt(now.commit), now.Term)
	case quorum == 0 || replicated[quorum-1] < now.commit:
		// The majority includes the leader itself.
		w.checkEntrySaved(now.commit, "committed")
	}
}

// checkElection is called whenever the node acts as the leader of a term.
func (w *Watcher) checkElection(term int, action string) {
	w.leaderTerm = max(w.leaderTerm, term)
	evidence := w.in(term)
	if !w.canCountReplies(term) || len(evidence.voters)+1 >= w.majority() {
		return
	}
	if !evidence.hasCampaigned {
		w.violate(MajorityVote, "A node that adopts a term must become a follower, and stop acting on its earlier role.",
			"%s in term %d, in which it has not asked for votes", action, term)
		return
	}
	w.violate(MajorityVote, "Count only votes that were granted in the current term, and each of them once.",
		"%s in term %d with %d of the %d votes that it needs, including its own", action, term, len(evidence.voters)+1, w.majority())
}

func (w *Watcher) checkLeaderRequest(c *Call) {
	if w.leaderTerm != c.Term {
		w.checkElection(c.Term, fmt.Sprintf("sent %s%s", c.method, c.site))
	}
	if len(c.Entries) > 0 {
		w.checkTermSaved(c.Term, "sent entries as the leader")
	}
	if index, term := w.config.ParseSnapshot(c.Snapshot); term > 0 && c.SnapshotTerm != unknown && c.SnapshotTerm != term {
		w.violate(Snapshots, "Keep each snapshot together with the term of its last entry.",
			"sent %s%s%s with a snapshot that ends at %s", c.method, inspect.Format(c.args), c.site, position{index, term})
	}
}

func (w *Watcher) checkStart(command string, index, term int) {
	if log := w.now.log; log != nil && w.now.Term == term && !w.memory.HidesNoOps {
		offset := slices.IndexFunc(log.entries, func(entry inspect.Entry) bool { return entry.Command == command })
		if actual := log.snapshot.Index + 1 + offset; offset >= 0 && actual != index {
			w.violate(LeaderAppendOnly, "Start must return the new entry's index.", "appended entry %d, but Start returned index %d", actual, index)
		}
	}
}

func (w *Watcher) checkTermAdopted() {
	const advice = "A node that sees a higher term must adopt it and become a follower."
	if term := w.now.Term; term != unknown && term < w.highestHandledTerm {
		w.violate(CurrentTerm, advice, "stayed in term %d after a request from term %d", term, w.highestHandledTerm)
	} else if count := w.in(w.leaderTerm).newerReplies; count > maxIgnoredReplies {
		w.violate(CurrentTerm, advice, "is still the leader of term %d after %d replies from later terms", w.leaderTerm, count)
	}
}

// checkHandler checks a finished handler. isFresh says whether the latest reading was taken after it.
func (w *Watcher) checkHandler(c *Call, accepts, isFresh bool) {
	if !accepts || c.Kind != inspect.RequestVote && c.Kind != inspect.AppendEntries {
		return
	}
	w.highestHandledTerm = max(w.highestHandledTerm, c.Term)
	switch {
	case c.Term < c.before.Term:
		if !w.layout.RPCs[c.method].AcceptsByDefault() {
			w.violate(CurrentTerm, "A request from an earlier term must be refused.", "accepted a request from term %d while in term %d", c.Term, c.before.Term)
		}
	case c.Kind == inspect.RequestVote:
		w.checkVote(c, isFresh)
	case isFresh && w.now.Term == c.Term && w.now.log != nil && c.Note != nil:
		w.checkAppend(c)
	}
}

func (w *Watcher) checkVote(c *Call, isFresh bool) {
	earlier := ""
	if w.memory.GrantedTerm == c.Term {
		earlier = w.memory.GrantedTo
	} else if w.in(c.Term).hasCampaigned {
		earlier = w.config.IDs[w.config.Me]
	}
	if earlier == c.peer {
		return
	}
	if earlier != "" {
		advice := w.in(c.Term).voteReset
		if advice == "" && w.layout.Vote != nil {
			advice = fmt.Sprintf("Before the request, %s was %s.", w.layout.Vote.Path, w.describeVote(c.before.Vote))
		}
		w.violate(OneVotePerTerm, advice, "voted for %s in term %d, in which it had already voted for %s", c.peer, c.Term, earlier)
	}
	w.noteVote(c.Term, c.peer)
	defer func() {
		// In the story of a violation, the adapter's own write would look like a save by the Raft.
		if !w.hasViolation {
			w.config.Remember(w.memory)
		}
	}()
	if !isFresh {
		return
	}
	if before, now := c.before.log, w.now.log; c.Note != nil && before != nil && now != nil {
		if candidate := c.Note.position(); before.last().isAheadOf(candidate) && now.last().isAheadOf(candidate) {
			w.violate(ElectionRestriction, "The candidate's log must be at least as up-to-date: compare the last terms, and the indexes only if those are equal.",
				"voted for %s, whose log ends at %s, although its own log ends at %s", c.peer, candidate, now.last())
		}
	}
	if w.now.Term == c.Term {
		w.checkVoteSaved(c.Term, c.peer)
	}
}

func (w *Watcher) noteVote(term int, candidate string) {
	if term >= w.memory.GrantedTerm {
		w.memory.GrantedTerm, w.memory.GrantedTo = term, candidate
	}
}

func (w *Watcher) checkAppend(c *Call) {
	log, prev := w.now.log, c.Note.position()
	// Some Rafts accept every heartbeat, which is harmless until they commit because of it.
	commitsPrev := w.now.commit > c.before.commit && w.now.commit >= prev.Index
	if len(c.Entries) == 0 && !commitsPrev {
		return
	}
	if prev.Index > log.snapshot.Index && prev.Term > 0 && log.termAt(prev.Index) != prev.Term {
		w.violate(ConsistencyCheck, "Refuse a request unless the log has its previous entry, with the same term.",
			"accepted a request that continues from %s, but %s", prev, log.describe(prev.Index))
	}
	if len(c.Entries) == 0 {
		return
	}
	// Some Rafts accept a request from before their commit index, append nothing, and reply with that index. That is
	// correct unless the leader credits them with the whole request, so the leader's watcher decides.
	stored, _ := log.at(c.end)
	last := c.Entries[len(c.Entries)-1]
	hasAppended := isSame(stored, last) || isCommand(last) && holds(log.entries, last.Command)
	if prev.Index < max(c.before.commit, log.snapshot.Index, w.applied) && !hasAppended {
		c.skippedEntries = c.end > max(w.now.commit, w.applied, w.offered, log.snapshot.Index)
		return
	}
	for offset, sent := range c.Entries {
		index := prev.Index + 1 + offset
		if entry, _ := log.at(index); index > log.snapshot.Index && isCommand(sent) && entry.Command != sent.Command {
			w.violate(ConsistencyCheck, "Delete a conflicting entry and all that follow it, then append the entries that are missing.",
				"acknowledged the leader's entry at %s without storing it there: %s", position{index, sent.Term}, log.describe(index))
		}
	}
	w.checkEntrySaved(c.end, "acknowledged")
	w.checkTermSaved(c.Term, "acknowledged entries")
}
