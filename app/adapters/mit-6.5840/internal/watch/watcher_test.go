// These tests act out what a Raft does, and check that each rule fires, and that harmless habits raise no alarm.

package watch

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"6.5840/internal/inspect"
)

type entry struct {
	Term    int
	Command any
}

type request struct {
	Term, PrevLogIndex int
	Entries            []entry
}

type snapshotRequest struct {
	Term, LastIncludedTerm int
	Data                   []byte
}

type reply struct{ Success bool }

type raft struct {
	term, votedFor, commitIndex int
	log                         []entry
	matchIndex                  [3]int
}

func (*raft) RequestVote(*request, *reply)             {}
func (*raft) AppendEntries(*request, *reply)           {}
func (*raft) InstallSnapshot(*snapshotRequest, *reply) {}

func entryAt(index, term int) entry {
	return entry{term, fmt.Sprintf("c1 #%d read 0 @%d", index, term)}
}

// node is n1, which starts as a follower in term 1 with two saved entries.
type node struct {
	raft
	w      *Watcher
	output strings.Builder
	// writes counts the times that the watcher asked for its memory to be saved.
	writes int
}

func newNode() *node {
	n := &node{raft: raft{votedFor: -1, log: []entry{{}}}, w: &Watcher{}}
	n.restart()
	n.append(1, Note{}, func() { n.term, n.log = 1, append(n.log, entryAt(1, 1), entryAt(2, 1)); n.save() }, entryAt(1, 1), entryAt(2, 1))
	return n
}

func (n *node) restart() {
	n.w = New(Config{
		IDs: []string{"n1", "n2", "n3"}, Output: &n.output, Memory: n.w.memory, Snapshot: make([]byte, n.w.snapshot.Index),
		Remember: func(Memory) { n.writes++ }, OnViolation: func() {},
		ParseSnapshot: func(snapshot []byte) (int, int) { return len(snapshot), min(len(snapshot), 1) },
	})
	layout, _ := inspect.NewLayout(&n.raft, nil, nil)
	n.w.Attach(layout)
}

func (n *node) save()                  { n.w.Saved(nil, false) }
func (n *node) saveSnapshot(index int) { n.w.Saved(make([]byte, index), true) }
func (n *node) settle()                { n.w.settle(func() (int, bool) { return n.term, n.w.leaderTerm == n.term }) }

func (n *node) accept(peer, method string, args *request, note Note, handler func()) {
	call := n.w.Handling(peer, method, args, &note)
	handler()
	n.w.Handled(call, &reply{true})
}

func (n *node) append(term int, prev Note, handler func(), entries ...entry) {
	n.accept("n2", "AppendEntries", &request{term, prev.Index, entries}, prev, handler)
}

func (n *node) vote(peer int, last Note) {
	n.accept(n.w.config.IDs[peer], "RequestVote", &request{Term: 2}, last, func() { n.term, n.votedFor = 2, peer; n.save() })
}

func (n *node) send(method string, prev int) *Call {
	return n.w.Sending("n2", method, &request{Term: n.term, PrevLogIndex: prev})
}

func (n *node) succeed(call *Call) { n.w.Returning(call, &reply{true}, nil) }

// lead wins the next term, and appends an entry without saving it.
func (n *node) lead() {
	n.term++
	n.save()
	n.succeed(n.send("RequestVote", 0))
	n.log = append(n.log, entryAt(len(n.log), n.term))
	n.send("AppendEntries", 0)
}

// start appends a command and saves it, in a call to Start that returns index.
func (n *node) start(index int) (command string) {
	command = entryAt(len(n.log), n.term).Command.(string)
	n.w.Start(command, func(any) (int, int, bool) {
		n.log = append(n.log, entry{n.term, command})
		n.save()
		return index, n.term, true
	})
	return command
}

// leadWithNoOp wins the next term, and appends a no-op at index 3.
func (n *node) leadWithNoOp() {
	n.term++
	n.log = append(n.log, entry{Term: n.term})
	n.save()
	n.succeed(n.send("RequestVote", 0))
	n.send("AppendEntries", 0)
}

// replicateToSkipper leads, and sends entries 2 and 3 to a follower that has a snapshot up to index 2 and appends nothing.
func (n *node) replicateToSkipper() {
	n.lead()
	n.save()
	args := &request{n.term, 1, n.log[2:]}
	call := n.w.Sending("n2", "AppendEntries", args)
	follower := newNode()
	follower.term, follower.commitIndex, follower.log = n.term, 2, []entry{{Term: 1}}
	follower.saveSnapshot(2)
	note := follower.w.Handled(follower.w.Handling("n3", "AppendEntries", args, call.Note), &reply{true})
	text, _ := note.MarshalText()
	received := new(Note)
	if err := received.UnmarshalText(text); err != nil || follower.w.hasViolation {
		panic(fmt.Sprint(err, &follower.output))
	}
	n.w.Returning(call, &reply{true}, received)
}

func TestRules(t *testing.T) {
	nothing := func() {}
	for want, act := range map[string]func(*node){
		"Current Term: n1 went back": func(n *node) { n.term = 0 },
		"Current Term: n1 stayed":    func(n *node) { n.append(2, Note{}, nothing) },
		"Current Term: n1 accepted":  func(n *node) { n.term = 2; n.append(1, Note{}, nothing) },
		"Current Term: n1 is still": func(n *node) {
			n.lead()
			for range maxIgnoredReplies + 1 {
				call := n.send("AppendEntries", 0)
				call.SentAt = call.SentAt.Add(time.Hour)
				n.w.Returning(call, &reply{}, &Note{Index: 0, Term: 9})
			}
		},
		"One Vote per Term":                      func(n *node) { n.vote(1, Note{Index: 2, Term: 1}); n.restart(); n.vote(2, Note{Index: 2, Term: 1}) },
		"Election Restriction":                   func(n *node) { n.vote(1, Note{Index: 1, Term: 1}) },
		"Majority Vote: n1 sent":                 func(n *node) { n.send("RequestVote", 0); n.send("AppendEntries", 0) },
		"Majority Vote":                          func(n *node) { n.lead(); n.term++; n.send("AppendEntries", 0) },
		"Log Consistency Check: n1 accepted":     func(n *node) { n.term = 2; n.append(2, Note{Index: 2, Term: 2}, nothing, entryAt(3, 2)) },
		"Log Consistency Check: n1 acknowledged": func(n *node) { n.term = 2; n.append(2, Note{Index: 1, Term: 1}, nothing, entryAt(2, 2)) },
		"Log Consistency Check: n1 raised":       func(n *node) { n.replicateToSkipper(); n.matchIndex[1] = 3 },
		"Majority Commit: n1 committed index 3":  func(n *node) { n.replicateToSkipper(); n.commitIndex = 3 },
		"Leader Append-Only: n1 applied":         func(n *node) { n.leadWithNoOp(); n.w.Applied(4, n.start(3)) },
		"Truncate Only on Conflict":              func(n *node) { n.log = n.log[:2] },
		"Leader Append-Only: n1 deleted":         func(n *node) { n.lead(); n.log = n.log[:3] },
		"Leader Append-Only: n1 appended": func(n *node) {
			n.w.Start("c1 #9", func(command any) (int, int, bool) { n.log = append(n.log, entry{1, command}); return 4, 1, true })
		},
		"Match Index: n1 raised": func(n *node) { n.lead(); n.succeed(n.send("AppendEntries", 2)); n.matchIndex[1] = 3 },
		"Match Index": func(n *node) {
			n.lead()
			old := n.send("AppendEntries", 2)
			n.lead()
			n.succeed(old)
			n.matchIndex[1] = 2
		},
		"Majority Commit":     func(n *node) { n.lead(); n.commitIndex = 3 },
		"Current-Term Commit": func(n *node) { n.lead(); n.succeed(n.send("AppendEntries", 2)); n.commitIndex = 2 },
		"Follower Commit":     func(n *node) { n.commitIndex = 3 },

		"Persistent State: n1 committed": func(n *node) { n.lead(); n.succeed(n.send("AppendEntries", 3)); n.commitIndex = 3 },
		"Persistent State: n1 voted for n2": func(n *node) {
			n.accept("n2", "RequestVote", &request{Term: 1}, Note{Index: 2, Term: 1}, func() { n.votedFor = 1 })
		},
		"Persistent State: n1 voted for n3": func(n *node) {
			n.accept("n3", "RequestVote", &request{Term: 2}, Note{Index: 2, Term: 1}, func() { n.term = 2 })
		},
		"Persistent State: n1 acknowledged": func(n *node) {
			n.append(1, Note{Index: 2, Term: 1}, func() { n.log = append(n.log, entryAt(3, 1)) }, entryAt(3, 1))
		},
		"Persistent State: n1 had term":              func(n *node) { n.term = 0; n.restart() },
		"Persistent State: n1 had votedFor = 1 (n2)": func(n *node) { n.vote(1, Note{Index: 2, Term: 1}); n.votedFor = -1; n.restart() },
		"Persistent State: n1 had entry 2":           func(n *node) { n.log = n.log[:1]; n.restart() },
		"Persistent State: n1 voted in":              func(n *node) { n.w.memory = Memory{GrantedTerm: 2}; n.restart() },
		"Snapshot Integrity: n1 erased":              func(n *node) { n.saveSnapshot(2); n.saveSnapshot(0) },
		"Snapshot Integrity: n1 replaced":            func(n *node) { n.saveSnapshot(2); n.saveSnapshot(1) },
		"Snapshot Integrity: n1 sent":                func(n *node) { n.lead(); n.w.Sending("n2", "InstallSnapshot", &snapshotRequest{2, 2, []byte{0}}) },
	} {
		n := newNode()
		act(n)
		if n.settle(); !strings.Contains(n.output.String(), "\nviolation "+want) {
			t.Errorf("want %q, got:\n%s", want, &n.output)
		}
	}
}

func TestHarmlessHabits(t *testing.T) {
	for habit, act := range map[string]func(*node){
		"accepting any heartbeat":            func(n *node) { n.append(1, Note{Index: 7, Term: 1}, func() {}) },
		"crediting only what was stored":     func(n *node) { n.replicateToSkipper(); n.matchIndex[1] = 2 },
		"repeating a vote":                   func(n *node) { n.vote(1, Note{Index: 2, Term: 1}); n.vote(1, Note{Index: 2, Term: 1}) },
		"overestimating an old term's match": func(n *node) { n.lead(); n.matchIndex[1] = 2 },
		"committing one entry at a time":     func(n *node) { n.lead(); n.succeed(n.send("AppendEntries", 3)); n.commitIndex = 1 },
		"trimming the log before saving":     func(n *node) { n.w.Snapshotting(2); n.log = n.log[:1] },
		"voting through an unknown RPC":      func(n *node) { n.send("Canvass", 0); n.send("AppendEntries", 0) },
		"breaking an ignored rule":           func(n *node) { n.w.config.Ignored, _ = ParseRules("follower-commit"); n.commitIndex = 3 },
	} {
		n := newNode()
		act(n)
		if n.settle(); n.w.hasViolation {
			t.Errorf("%s:\n%s", habit, &n.output)
		}
	}
}

func TestARestartedNodeMayLeadOnlyATermThatItWon(t *testing.T) {
	n := newNode()
	n.lead()
	n.save()
	n.succeed(n.send("AppendEntries", 3))
	n.restart()
	n.send("AppendEntries", 3)
	n.commitIndex = 3
	if n.settle(); n.w.hasViolation {
		t.Fatal(&n.output)
	}
	n.term++
	n.save()
	n.send("RequestVote", 0)
	n.restart()
	if n.send("AppendEntries", 3); !strings.Contains(n.output.String(), "violation Majority Vote") {
		t.Error(&n.output)
	}
}

func TestHiddenNoOpsTurnTheLogChecksOffAtTheFirstSnapshot(t *testing.T) {
	n := newNode()
	n.leadWithNoOp()
	command := n.start(3)
	call := n.w.Sending("n2", "AppendEntries", &request{2, 3, n.log[4:]})
	if n.settle(); n.w.now.log.last().Index != 4 || *call.Note != (Note{Index: 3, Term: 2, HidesNoOps: true}) {
		t.Fatalf("sent the note %+v:\n%s", call.Note, &n.output)
	}
	n.succeed(call)
	n.commitIndex = 4
	n.w.Applied(3, command)
	n.w.Snapshotting(3)
	n.log = []entry{{Term: 2}}
	n.saveSnapshot(3)
	n.settle()

	follower := newNode()
	args := &snapshotRequest{2, 1, make([]byte, 3)}
	follower.w.Handling("n2", "InstallSnapshot", args, n.w.Sending("n2", "InstallSnapshot", args).Note)
	follower.term, follower.log = 2, []entry{{Term: 2}}
	follower.saveSnapshot(3)
	follower.restart()
	follower.commitIndex = 4
	follower.settle()
	for _, n := range []*node{n, follower} {
		if output := n.output.String(); strings.Contains(output, "violation") || !strings.Contains(output, "-snapshot-every=0") {
			t.Error(output)
		}
	}
}

func TestCountedNoOpsKeepTheLogChecksOn(t *testing.T) {
	n := newNode()
	n.leadWithNoOp()
	n.start(4)
	n.log = n.log[2:]
	n.saveSnapshot(2)
	n.commitIndex = 4
	if n.settle(); !strings.Contains(n.output.String(), "violation Majority Commit") {
		t.Error(&n.output)
	}
}

func TestAnUnsavedVoteCausesNoWrite(t *testing.T) {
	n := newNode()
	before := n.writes
	n.accept("n2", "RequestVote", &request{Term: 1}, Note{Index: 2, Term: 1}, func() { n.votedFor = 1 })
	if n.writes != before || !strings.Contains(n.output.String(), "but it last saved to disk while votedFor was -1 (nobody).") {
		t.Errorf("%d writes:\n%s", n.writes-before, &n.output)
	}
}

func TestAWrongMatchTurnsItsChecksOff(t *testing.T) {
	n := newNode()
	n.w.Applied(1, "")
	n.w.settle(func() (int, bool) { return 5, false })
	n.term, n.commitIndex = 0, 9
	if n.settle(); n.w.hasViolation || strings.Count(n.output.String(), "are off. Use -field") != 2 {
		t.Error(&n.output)
	}
}

func TestTheLogIsFoundWhateverPrecedesIt(t *testing.T) {
	for _, prefix := range [][]entry{{}, {{}}, {{1, 0}}, {entryAt(2, 1)}, {entryAt(1, 1)}, {{}, entryAt(1, 1), entryAt(2, 1)}} {
		n := newNode()
		n.log = prefix
		n.saveSnapshot(2)
		n.settle()
		n.append(1, Note{Index: 2, Term: 1}, func() { n.log = append(n.log, entryAt(3, 1)); n.save() }, entryAt(3, 1))
		want := `"snapshot_index":2,"snapshot_term":1,"log":[]}` + "\n\n" + `state {"log":[{"term":1,"command":"read 0"}]}` + "\n"
		if n.settle(); !strings.HasSuffix(n.output.String(), want) {
			t.Errorf("after %v:\n%s", prefix, &n.output)
		}
	}
}
