// These tests read Rafts whose structs are laid out in different ways.

package inspect

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

type record struct {
	LogIndex, TermReceived int32
	Cmd                    any
}

type hardState struct {
	cur_term atomic.Int64
	voteFor  *int
}

type storage struct {
	tailLog                   []*record
	snapLastIdx, snapLastTerm int
	committed                 uint64
}

type nested struct {
	applyMu sync.Mutex
	sync.RWMutex
	*hardState
	status atomic.Value
	log    *storage
	peers  map[int]*struct{ next, match int }
	self   *nested
}

type flat struct {
	mu                                          *sync.Mutex
	Term, VotedFor, commitIdx, votes            int
	lastIncludeIndex, lastIncludeTerm, frontier int
	pendingSnapshotIndex                        int
	serverState                                 string
	entries                                     map[int]record
	nextIndexes, matchedIndex                   [2]int64
}

func newFlat() *flat {
	return &flat{new(sync.Mutex), 3, 1, 11, 2, 10, 2, 99, 0, "Leader", map[int]record{12: {12, 3, "b"}, 11: {11, 2, "a"}}, [2]int64{0, 13}, [2]int64{0, 12}}
}

func TestDifferentLayoutsGiveTheSameValues(t *testing.T) {
	vote := 1
	first := &nested{
		hardState: &hardState{voteFor: &vote},
		log:       &storage{[]*record{{11, 2, "a"}, {12, 3, "b"}}, 10, 2, 11},
		peers:     map[int]*struct{ next, match int }{0: {}, 1: {13, 12}},
	}
	first.cur_term.Store(3)
	first.status.Store("Leader")
	second := newFlat()
	for raft, lock := range map[any]sync.Locker{first: first, second: second.mu} {
		layout, err := NewLayout(raft, nil, nil)
		if values, ok := layout.TryRead(2); err != nil || !ok || fmt.Sprint(values) != "{3 11 10 2 Leader 1 [{2 a} {3 b}] [0 13] [0 12]}" {
			t.Errorf("%T gave %v, %v", raft, values, err)
		}
		lock.Lock()
		if _, ok := layout.TryRead(2); ok {
			t.Errorf("%T was read in a critical section", raft)
		}
	}
}

func TestAMapMayHaveAnyIntegerKey(t *testing.T) {
	layout, _ := NewLayout(&struct {
		log   map[uint64]record
		match map[int32]int
	}{map[uint64]record{2: {2, 3, "b"}, 1: {1, 2, "a"}}, map[int32]int{0: 2, 1: 1}}, nil, nil)
	if values, _ := layout.Read(2); fmt.Sprint(values.Slots, values.Match) != "[{2 a} {3 b}] [2 1]" {
		t.Errorf("got %v", values)
	}
}

func TestAnAmbiguousVariableIsNotGuessed(t *testing.T) {
	if layout, _ := NewLayout(&struct{ a, b struct{ term int } }{}, nil, nil); layout.Term != nil {
		t.Errorf("matched %s", layout.Term.Path)
	}
}

type ApplyMsg struct {
	Command                                 any
	CommandIndex, SnapshotTerm, CommandTerm int
}

// replicating is a Raft whose RPC carries entries of type E, and has a reply of type R.
type replicating[E, R any] struct {
	currentLog []E
	queue      []ApplyMsg
	incoming   *ApplyMsg
}

type appendArgs[E any] struct {
	Term    int
	Entries []E
}

func (*replicating[E, R]) AppendEntries(*appendArgs[E], *R) {}

func TestALogMayHoldApplyMsgs(t *testing.T) {
	type wrapped struct {
		Term    int
		Message ApplyMsg
	}
	message := ApplyMsg{Command: "a", CommandTerm: 2}
	for _, raft := range []any{
		&replicating[ApplyMsg, int]{currentLog: []ApplyMsg{message}},
		&replicating[wrapped, int]{currentLog: []wrapped{{2, ApplyMsg{Command: "a"}}}},
	} {
		layout, _ := NewLayout(raft, nil, nil)
		if values, _ := layout.Read(1); fmt.Sprint(values.Slots) != "[{2 a}]" || layout.SnapshotTerm != nil {
			t.Errorf("%T gave %v", raft, values)
		}
	}
	if layout, _ := NewLayout(&replicating[int, int]{}, nil, nil); layout.Log != nil {
		t.Errorf("%s was taken for the log", layout.Log.Path)
	}
}

// outcomes returns what each reply means, as a letter: a if it accepts, r if it refuses, and ? if it does neither.
func outcomes[R any](correction string, constants Constants, replies ...R) (letters string) {
	corrections := map[string]string{}
	if correction != "" {
		corrections["AppendEntries.ok"] = correction
	}
	layout, err := NewLayout(&replicating[record, R]{}, corrections, constants)
	if err != nil {
		return err.Error()
	}
	for _, reply := range replies {
		accepts, refuses := layout.RPCs["AppendEntries"].ReadOutcome(reply)
		letters += map[[2]bool]string{{true, false}: "a", {false, true}: "r", {}: "?"}[[2]bool{accepts, refuses}]
	}
	return letters
}

func TestOutcomes(t *testing.T) {
	type code int
	type typed struct{ Status code }
	type text struct{ Err string }
	type negative struct{ Rejected bool }
	type both struct {
		Err    string
		Result bool
	}
	codes := Constants{"code": {{"TERM_NOT_MATCHED", "0"}, {"Duplicate", "1"}, {"AppendOK", "2"}, {"NoConflict", "3"}}}
	texts := Constants{".Err": {{"OK", "fine"}, {"ErrStaleTerm", "old"}}}
	for _, test := range [][2]string{
		{outcomes("", codes, typed{0}, typed{1}, typed{2}, typed{3}), "r?a?"},
		{outcomes("Status=Duplicate", codes, typed{1}, typed{2}), "ar"},
		{outcomes("Status=2", nil, typed{1}, typed{2}), "ra"},
		{outcomes("", nil, typed{1}, typed{2}), "??"},
		{outcomes("", texts, text{"fine"}, text{"old"}, text{}), "ar?"},
		{outcomes("", texts, both{"fine", false}), "?"},
		{outcomes("", nil, negative{false}, negative{true}), "ar"},
		{outcomes("Status", nil, typed{}), "it is not clear which value of Status"},
		{outcomes("Status=Typo", codes, typed{}), "it is not clear which value of Status"},
	} {
		if !strings.HasPrefix(test[0], test[1]) {
			t.Errorf("got %q, want %q", test[0], test[1])
		}
	}
}

func TestAdviceWithoutASuitableField(t *testing.T) {
	_, err := NewLayout(&struct{ log []int }{}, map[string]string{"log": "log"}, nil)
	if err == nil || !strings.Contains(err.Error(), "needs a slice or map of structs") {
		t.Errorf("got %v", err)
	}
}

func TestCorrections(t *testing.T) {
	layout, err := NewLayout(newFlat(), map[string]string{"commit": "rf.frontier", "term": "none"}, nil)
	if values, _ := layout.Read(2); err != nil || values.Commit != 99 || values.Term != Unknown {
		t.Errorf("got %v, %v", values, err)
	}
	for name, want := range map[string]string{"log": "The suitable fields are: entries", "typo": "Use one of lock, term"} {
		if _, err := NewLayout(newFlat(), map[string]string{name: "votes"}, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
