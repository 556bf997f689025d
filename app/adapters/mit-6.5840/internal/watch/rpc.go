// This file follows each RPC from its sender to its handler and back, and collects what the replies prove.

package watch

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"6.5840/internal/inspect"
)

// Note travels with a message from one watcher to another, so that the receiver need not trust the Raft's own arithmetic.
// In RequestVote it is the end of the candidate's log, and in AppendEntries the entry before the new ones. In a reply, it is
// the follower's term and how much of that term's leader's log it is known to hold.
type Note struct {
	Index, Term int
	// SkippedEntries is set in a reply that accepts a request although the follower did not store all of its entries.
	SkippedEntries bool
	// HidesNoOps passes on Memory.HidesNoOps, which a node must know before it receives a snapshot.
	HidesNoOps bool
}

func (n *Note) position() position { return position{n.Index, n.Term} }

// MarshalText keeps a note short, and out of the message's label.
func (n Note) MarshalText() ([]byte, error) {
	text := fmt.Appendf(nil, "%d/%d", max(n.Index, -1), max(n.Term, -1))
	if n.SkippedEntries {
		text = append(text, " skipped"...)
	}
	if n.HidesNoOps {
		text = append(text, " no-ops"...)
	}
	return text, nil
}

// UnmarshalText is the inverse of MarshalText.
func (n *Note) UnmarshalText(text []byte) error {
	n.SkippedEntries, n.HidesNoOps = bytes.Contains(text, []byte("skipped")), bytes.Contains(text, []byte("no-ops"))
	_, err := fmt.Sscanf(string(text), "%d/%d", &n.Index, &n.Term)
	return err
}

// Call is one RPC, as either its sender or its receiver sees it.
type Call struct {
	inspect.Request
	// Note is nil if the sender's watcher had nothing certain to say.
	Note   *Note
	SentAt time.Time
	method string
	peer   string
	args   any
	// end is the last index that the request covers, or unknown.
	end int
	// before is the receiver's state before the handler ran.
	before state
	// skippedEntries records that the handler accepted the request without storing all of its entries.
	skippedEntries bool
	site           callSite
}

func (c *Call) String() string {
	return fmt.Sprintf("while handling %s%s from %s", c.method, inspect.Format(c.args), c.peer)
}

// Label describes the request for the timeline and for stories. The canvas shows only its start.
func (c *Call) Label() string {
	summary := c.method
	if c.Term != unknown {
		summary += fmt.Sprint(" term ", c.Term)
	}
	if c.Note != nil && c.end != unknown && len(c.Entries) > 0 {
		summary += ", " + entryRange(c.Note.Index+1, c.end)
	}
	return summary + ", " + strings.TrimPrefix(fields(c.args), fmt.Sprintf("Term: %d, ", c.Term))
}

// ReplyLabel describes a reply to the request.
func (c *Call) ReplyLabel(reply any) string { return c.method + "Reply, " + fields(reply) }

func fields(message any) string {
	return strings.TrimSuffix(strings.TrimPrefix(inspect.Format(message), "{"), "}")
}

func entryRange(first, last int) string {
	if first == last {
		return fmt.Sprint("entry ", first)
	}
	return fmt.Sprintf("entries %d to %d", first, last)
}

// response is a reply that Call has returned to the Raft, as a cause.
type response struct {
	call  *Call
	reply any
	delay time.Duration
}

func (r response) String() string {
	return fmt.Sprintf("after %s's reply %s to %s%s, sent %v earlier%s", r.call.peer, inspect.Format(r.reply),
		r.call.method, inspect.Format(r.call.args), r.delay.Round(time.Millisecond), r.call.site)
}

// evidence is what this process has learned from RPCs.
type evidence struct {
	terms map[int]*termEvidence
	// leaderTerm is the term in which the node acts as the leader, or unknown.
	leaderTerm int
	// highestHandledTerm is the highest term that a finished handler should have adopted.
	highestHandledTerm int
	// isIncomplete records that votes or acknowledgements may have travelled in an RPC that was not recognised.
	isIncomplete bool
}

type termEvidence struct {
	hasCampaigned, hasHeardLeader bool
	voters                        []string
	// acknowledged holds the highest index that each peer has confirmed.
	acknowledged map[string]int
	// skipped holds the latest request that each peer accepted without storing all of its entries.
	skipped map[string]*Call
	// newerReplies counts the prompt refusals by peers that were in a later term.
	newerReplies int
	// voteReset says when the node forgot its vote.
	voteReset string
}

func (e *evidence) in(term int) *termEvidence {
	if e.terms[term] == nil {
		e.terms[term] = &termEvidence{acknowledged: map[string]int{}, skipped: map[string]*Call{}}
	}
	return e.terms[term]
}

func (w *Watcher) newCall(peer, method string, args any) *Call {
	c := &Call{method: method, peer: peer, args: args, end: unknown}
	c.Request = w.layout.RPCs[method].ReadRequest(args)
	switch c.Kind {
	case inspect.Unrecognised:
		w.isIncomplete = true
		w.notice("A call of %s was not recognised, so the checks that count votes and acknowledgements are off.", method)
	case inspect.InstallSnapshot:
		if index, _ := w.config.ParseSnapshot(c.Snapshot); index > 0 {
			c.end = index
		}
	}
	return c
}

// Sending notes that the Raft has called Call. It must be called from the same goroutine.
func (w *Watcher) Sending(peer, method string, args any) *Call {
	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.schedule()
	c := w.newCall(peer, method, args)
	c.site, c.SentAt = here(), time.Now()
	var log *raftLog
	if w.observe() && w.now.Term == c.Term && !w.in(c.Term).hasHeardLeader {
		log = w.now.log
	}
	switch c.Kind {
	case inspect.RequestVote:
		w.in(c.Term).hasCampaigned = true
		if log != nil && log.last().Term != unknown {
			c.Note = &Note{Index: log.last().Index, Term: log.last().Term}
		}
		if w.saved.Term == c.Term && w.memory.GrantedTerm < c.Term {
			w.noteVote(c.Term, w.config.IDs[w.config.Me])
			w.config.Remember(w.memory)
		}
	case inspect.AppendEntries:
		if prev := w.previousIndex(c); prev >= 0 && !w.hasLostPositions() {
			c.Note, c.end = &Note{Index: prev, Term: log.termAt(prev)}, prev+len(c.Entries)
		}
		w.checkLeaderRequest(c)
	case inspect.InstallSnapshot:
		w.checkLeaderRequest(c)
	}
	if w.memory.HidesNoOps && c.isFromLeader() {
		if c.Note == nil {
			c.Note = &Note{Index: unknown}
		}
		c.Note.HidesNoOps = true
	}
	return c
}

// previousIndex returns the index of the entry before a request's entries, or a negative number.
func (w *Watcher) previousIndex(c *Call) int {
	for offset, entry := range c.Entries {
		if index := w.indexes[entry.Command]; index > 0 {
			w.learnWireShift(c, index-offset-1)
			return index - offset - 1
		}
	}
	return c.Prev + w.memory.WireShift
}

func (w *Watcher) learnWireShift(c *Call, prev int) {
	if shift := prev - c.Prev; shift == 0 || shift == 1 {
		w.memory.WireShift = shift
	}
}

// Handling notes that a request is about to be passed to its handler.
func (w *Watcher) Handling(peer, method string, args any, note *Note) *Call {
	w.mu.Lock()
	defer w.mu.Unlock()
	if note != nil && note.HidesNoOps {
		if w.noteHiddenNoOps(); note.Index < 0 {
			note = nil
		}
	}
	c := w.newCall(peer, method, args)
	isFresh := w.begin(c)
	if c.Note, c.before = note, w.now; !isFresh {
		c.before.log = nil
	}
	if c.isFromLeader() && peer != w.config.IDs[w.config.Me] {
		w.in(c.Term).hasHeardLeader = true
	}
	if c.Kind == inspect.InstallSnapshot && c.Term >= w.now.Term {
		w.offered = max(w.offered, c.end)
	}
	if c.Kind == inspect.AppendEntries && note != nil {
		c.end = note.Index + len(c.Entries)
		for offset, entry := range c.Entries {
			if isCommand(entry) {
				w.indexes[entry.Command] = note.Index + 1 + offset
				w.learnWireShift(c, note.Index)
			} else if entry.Term > 0 {
				w.memory.HasNoOps = true
			}
		}
	}
	return c
}

func (c *Call) isFromLeader() bool {
	return c.Kind == inspect.AppendEntries || c.Kind == inspect.InstallSnapshot
}

// Handled checks what a handler did, and returns the note for its reply, or nil.
func (w *Watcher) Handled(c *Call, reply any) *Note {
	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.schedule()
	w.cause = c
	isFresh := w.observe()
	accepts, _ := w.layout.RPCs[c.method].ReadOutcome(reply)
	w.checkHandler(c, accepts, isFresh)
	if !c.isFromLeader() || !isFresh || w.now.Term == unknown {
		return nil
	}
	note := &Note{Index: max(w.now.commit, w.snapshot.Index), Term: w.now.Term, SkippedEntries: c.skippedEntries}
	if log := w.now.log; log != nil && log.last().Term == w.now.Term {
		note.Index = log.last().Index
	} else if c.skippedEntries {
		for offset, sent := range c.Entries {
			if entry, _ := log.at(c.Note.Index + 1 + offset); isSame(entry, sent) {
				note.Index = max(note.Index, c.Note.Index+1+offset)
			}
		}
	}
	return note
}

// Returning notes that Call is about to return a reply to the Raft.
func (w *Watcher) Returning(c *Call, reply any, note *Note) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delay := time.Since(c.SentAt)
	w.begin(response{c, reply, delay})
	_, refuses := w.layout.RPCs[c.method].ReadOutcome(reply)
	term := w.in(c.Term)
	switch {
	case refuses:
		if note != nil && note.Term > c.Term && delay < promptReply {
			term.newerReplies++
		}
	case c.Kind == inspect.RequestVote:
		if !slices.Contains(term.voters, c.peer) && c.peer != w.config.IDs[w.config.Me] {
			term.voters = append(term.voters, c.peer)
		}
		if len(term.voters)+1 >= w.majority() {
			w.memory.WonTerm = max(w.memory.WonTerm, c.Term)
		}
	case note != nil && note.SkippedEntries:
		term.skipped[c.peer] = c
	case c.isFromLeader():
		end := c.end
		if end == unknown && (c.Prev == unknown || len(c.Entries) > 0) {
			// The request may have covered anything that the leader has.
			end = w.highestSaved + len(w.now.Slots)
		}
		term.acknowledged[c.peer] = max(term.acknowledged[c.peer], end)
	}
	if note != nil {
		acknowledged := w.in(note.Term).acknowledged
		acknowledged[c.peer] = max(acknowledged[c.peer], note.Index)
	}
}
