// Package watch reports a Raft's state to Potholes, and checks the rules of the paper's figure 2.
//
// The watcher reads the Raft's variables whenever the Raft calls the adapter or is called by it, but never while the Raft
// holds its lock. It can therefore miss states, and each rule must hold between any two readings. Rules that compare
// nodes (figure 3) are checked by Potholes, from the state lines.
package watch

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"

	"6.5840/internal/inspect"
)

const unknown = inspect.Unknown

// Config connects a watcher to its node.
type Config struct {
	IDs    []string
	Me     int
	Output io.Writer
	// Ignored lists the rules that are not checked.
	Ignored []Rule
	// ComparesNodes asks Potholes to check figure 3.
	ComparesNodes bool
	// Memory and Snapshot are what the disk held when the node started.
	Memory   Memory
	Snapshot []byte
	// Remember saves the memory before the node's next message leaves.
	Remember func(Memory)
	// ParseSnapshot returns the index and term of a snapshot's last entry. Each is 0 if it is not known.
	ParseSnapshot func([]byte) (index, term int)
	// OnViolation is called after a violation has been reported.
	OnViolation func()
}

// Watcher observes one Raft. Its exported methods are safe for concurrent use.
type Watcher struct {
	config Config
	wake   chan struct{}

	mu     sync.Mutex
	layout *inspect.Layout
	memory Memory
	// now is the latest reading.
	now state
	// saved holds the variables at the last Save that changed the saved bytes, which savedAt called.
	saved   inspect.Values
	savedAt callSite
	// cause is what the Raft is handling, or nil if only its own timers are running.
	cause fmt.Stringer
	// clue describes an earlier event that was suspicious but broke no rule.
	clue string
	logLocator
	evidence
	display
	applied, highestCommit int
	hasViolation           bool
	notices                []string
}

// state is one reading, in the paper's conventions.
type state struct {
	inspect.Values
	// log is nil if it could not be read.
	log    *raftLog
	commit int
}

// New returns a watcher, which only notes calls to Save until it is attached to a Raft.
func New(config Config) *Watcher {
	w := &Watcher{config: config, wake: make(chan struct{}, 1), memory: config.Memory}
	w.indexes, w.started = map[string]int{}, map[string]int{}
	if anchor := w.memory.Anchor; anchor != "" {
		w.indexes[anchor] = w.memory.AnchorIndex
	}
	w.snapshot.Index, w.snapshot.Term = config.ParseSnapshot(config.Snapshot)
	w.applied, w.highestSaved = w.snapshot.Index, w.snapshot.Index
	w.evidence = evidence{terms: map[int]*termEvidence{}, leaderTerm: unknown}
	return w
}

// Attach starts to watch a Raft that Make has just returned.
func (w *Watcher) Attach(layout *inspect.Layout) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.layout = layout
	values, _ := layout.Read(len(w.config.IDs))
	if !w.memory.HasStarted {
		w.memory.learnConventions(values)
		w.config.Remember(w.memory)
		for _, limit := range Limits(layout) {
			w.notice("%s", limit)
		}
	}
	// A lone node commits before its disk has synced, although nobody can observe that.
	if w.config.ComparesNodes && len(w.config.IDs) > 1 {
		w.printLine("check raft")
	}
	w.saved, w.followerRole, w.now = values, values.Role, w.interpret(values)
	w.checkRecovery(w.config.Memory)
	w.schedule()
}

// Run reports the state each time that the Raft has reacted to something. It never returns.
func (w *Watcher) Run(getState func() (term int, isLeader bool)) {
	for range w.wake {
		Yield()
		select {
		case <-w.wake:
		default:
		}
		w.settle(getState)
	}
}

// Yield lets the other goroutines run until they block. Go's scheduler sometimes resumes a goroutine out of turn.
func Yield() {
	runtime.Gosched()
	runtime.Gosched()
}

func (w *Watcher) schedule() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

func (w *Watcher) settle(getState func() (int, bool)) {
	term, isLeader := getState()
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.observe() {
		return
	}
	if w.layout.Term != nil && term > w.now.Term {
		w.notice("GetState returned term %d while %s was %d, so the checks that need the term are off. Use -field term=FIELD.",
			term, w.layout.Term.Path, w.now.Term)
		w.layout.Term, w.now.Term, w.saved.Term = nil, unknown, unknown
	}
	if w.layout.Commit != nil && w.applied > max(w.highestCommit, w.snapshot.Index, w.offered) && !w.memory.CommitAdvances {
		w.notice("Index %d was applied while %s was %d, so the checks that need the commit index are off. Use -field commit=FIELD.",
			w.applied, w.layout.Commit.Path, w.now.Commit)
		w.layout.Commit, w.now.commit = nil, unknown
	}
	w.memory.CommitAdvances = w.memory.CommitAdvances || w.applied > 0 && w.applied == w.now.commit
	w.reportedTerm, w.leaderTerm = term, unknown
	if isLeader {
		w.checkElection(term, "is the leader")
	}
	w.checkTermAdopted()
	w.checkSnapshotKept()
	w.noteUnreadableLog()
	w.show()
	w.cause = nil
}

// observe takes a reading and checks it against the previous one. It returns false if the Raft holds its lock.
func (w *Watcher) observe() bool {
	values, ok := w.layout.TryRead(len(w.config.IDs))
	if ok {
		before := w.now
		w.now = w.interpret(values)
		w.checkTransition(before)
		w.highestCommit = max(w.highestCommit, w.now.commit)
	}
	return ok
}

// begin attributes the changes from now on to a new cause. It returns what observe does.
func (w *Watcher) begin(cause fmt.Stringer) bool {
	isFresh := w.observe()
	w.cause = cause
	w.schedule()
	return isFresh
}

func (w *Watcher) interpret(values inspect.Values) state {
	s := state{Values: values, commit: unknown}
	if w.layout.Log != nil {
		s.log = w.locate(values.Slots)
	}
	if values.Commit != unknown {
		s.commit = max(values.Commit+w.memory.CommitShift, 0)
	}
	return s
}

// notice tells the user something once.
func (w *Watcher) notice(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(w.notices, text) {
		w.notices = append(w.notices, text)
		w.printLine("notice: " + text)
	}
}

// serviceCall is a call from the service to the Raft, as a cause.
type serviceCall string

func (c serviceCall) String() string { return "in " + string(c) }

// Start calls the Raft's Start with a command that no node has proposed before, and notes where it was put.
func (w *Watcher) Start(command string, start func(any) (int, int, bool)) (isLeader bool) {
	index, term, isLeader := start(command)
	if !isLeader {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.started[command] = index
	if _, isPlaced := w.indexes[command]; !isPlaced && !w.memory.HidesNoOps {
		w.indexes[command] = index
		// The next reading may have to wait for the Raft's lock, and no request may use a wrong position until then.
		w.detectHiddenNoOps(w.saved.Slots)
	}
	w.compareWithPosition(command, index)
	if w.cause == nil {
		w.cause = serviceCall("Start")
	}
	w.observe()
	w.checkStart(command, index, term)
	w.rememberAnchor()
	w.schedule()
	return true
}

// Snapshotting notes that the service is about to call Snapshot. It returns the term of the entry at index, or 0.
func (w *Watcher) Snapshotting(index int) (term int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.begin(serviceCall(fmt.Sprintf("Snapshot(%d)", index)))
	if w.offered = max(w.offered, index); w.hasLostPositions() {
		return 0
	}
	return max(w.now.log.termAt(index), 0)
}

// Applied notes that the service has applied the log up to index. The command is empty for a snapshot or a no-op.
func (w *Watcher) Applied(index int, command string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.applied = index
	w.compareWithPosition(command, index)
	if started, exists := w.started[command]; exists && started != index {
		w.violate(LeaderAppendOnly, "Start must return the index at which the command will be applied.",
			"applied a command at index %d, for which Start had returned index %d", index, started)
	}
	delete(w.started, command)
	w.schedule()
}

// compareWithPosition detects hidden no-ops from the service's index for a command that has already been seen in the log.
func (w *Watcher) compareWithPosition(command string, index int) {
	if w.memory.HasNoOps && index < w.indexes[command] {
		w.noteHiddenNoOps()
	}
}
