// Package flat is a small Raft with snapshots. Its state is in flat fields, and its log starts with a dummy entry.
package flat

import (
	"math/rand"
	"slices"
	"sync"
	"time"

	"fixtures/host"
)

const (
	heartbeatInterval  = 100 * time.Millisecond
	minElectionTimeout = 300 * time.Millisecond
	nobody             = -1
)

type role int

const (
	follower role = iota
	candidate
	leader
)

type Entry struct {
	Term    int
	Command any
}

type VoteRequest struct{ Term, Candidate, LastIndex, LastTerm int }

type VoteResponse struct {
	Term    int
	Granted bool
}

type AppendRequest struct {
	Term, PrevIndex, PrevTerm, CommitIndex int
	Entries                                []Entry
}

type AppendResponse struct {
	Term    int
	Success bool
	// CommitIndex is the follower's commit index. After a mismatch, the leader resends everything that follows it.
	CommitIndex int
}

type SnapshotRequest struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
}

type SnapshotResponse struct{ Term int }

// persistentState is what survives a crash, apart from the snapshot.
type persistentState struct {
	Term, VotedFor, SnapshotIndex int
	Log                           []Entry
}

// Replica is one member of a cluster.
type Replica struct {
	host     host.Host
	me, size int

	mu             sync.Mutex
	commitAdvanced *sync.Cond
	term           int
	votedFor       int
	// log starts with a sentinel, which stands for the entry at snapshotIndex.
	log              []Entry
	snapshotIndex    int
	snapshot         []byte
	role             role
	votes            int
	lastApplied      int
	commitIndex      int
	electionDeadline time.Time
	nextIndex        []int
	matchIndex       []int
}

// Launch restores a replica from its host's disk and starts it.
func Launch(h host.Host) *Replica {
	r := &Replica{host: h, votedFor: nobody, log: []Entry{{}}}
	r.me, r.size = h.Membership()
	r.commitAdvanced = sync.NewCond(&r.mu)
	r.restore()
	r.resetElectionTimer()
	go r.runElectionTimer()
	go r.deliverCommitted()
	return r
}

func (r *Replica) Propose(command string) *host.Position {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.role != leader {
		return nil
	}
	r.log = append(r.log, Entry{r.term, command})
	r.persist()
	r.advanceCommitIndex()
	r.replicateToAll()
	return &host.Position{Index: r.lastIndex(), Term: r.term}
}

func (r *Replica) Status() host.Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return host.Status{Term: r.term, Leads: r.role == leader}
}

func (r *Replica) Compact(index int, snapshot []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if index > r.snapshotIndex {
		r.compact(index, r.termAt(index), snapshot)
	}
}

func (r *Replica) RequestVote(request *VoteRequest, response *VoteResponse) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(request.Term)
	lastTerm := r.termAt(r.lastIndex())
	upToDate := request.LastTerm > lastTerm || request.LastTerm == lastTerm && request.LastIndex >= r.lastIndex()
	response.Term = r.term
	response.Granted = request.Term == r.term && upToDate && (r.votedFor == nobody || r.votedFor == request.Candidate)
	if response.Granted {
		r.votedFor = request.Candidate
		r.persist()
		r.resetElectionTimer()
	}
}

func (r *Replica) AppendEntries(request *AppendRequest, response *AppendResponse) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(request.Term)
	response.Term, response.CommitIndex = r.term, r.commitIndex
	if request.Term < r.term {
		return
	}
	r.role = follower
	r.resetElectionTimer()
	if request.PrevIndex < r.snapshotIndex || !r.hasEntry(request.PrevIndex, request.PrevTerm) {
		return
	}
	for offset := range request.Entries {
		index := request.PrevIndex + 1 + offset
		if !r.hasEntry(index, request.Entries[offset].Term) {
			r.log = append(r.log[:index-r.snapshotIndex], request.Entries[offset:]...)
			r.persist()
			break
		}
	}
	r.commitUpTo(min(request.CommitIndex, request.PrevIndex+len(request.Entries)))
	response.Success = true
}

func (r *Replica) InstallSnapshot(request *SnapshotRequest, response *SnapshotResponse) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(request.Term)
	response.Term = r.term
	if request.Term < r.term {
		return
	}
	r.role = follower
	r.resetElectionTimer()
	if request.LastIncludedIndex > r.commitIndex {
		r.compact(request.LastIncludedIndex, request.LastIncludedTerm, request.Data)
		r.commitUpTo(request.LastIncludedIndex)
	}
}

func (r *Replica) runElectionTimer() {
	for {
		r.mu.Lock()
		if !time.Now().Before(r.electionDeadline) {
			r.resetElectionTimer()
			if r.role != leader {
				r.startElection()
			}
		}
		deadline := r.electionDeadline
		r.mu.Unlock()
		time.Sleep(time.Until(deadline))
	}
}

func (r *Replica) sendHeartbeats(term int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.role == leader && r.term == term {
		r.replicateToAll()
		time.AfterFunc(heartbeatInterval, func() { r.sendHeartbeats(term) })
	}
}

func (r *Replica) deliverCommitted() {
	for {
		r.mu.Lock()
		for r.lastApplied >= min(r.commitIndex, r.lastIndex()) {
			r.commitAdvanced.Wait()
		}
		deliver := r.nextDelivery()
		r.mu.Unlock()
		deliver()
	}
}

// call sends an RPC in the background, and runs onResponse with the lock held if a response arrives.
func (r *Replica) call(peer int, method string, request, response any, onResponse func()) {
	go func() {
		if r.host.Exchange(peer, method, request, response) {
			r.mu.Lock()
			defer r.mu.Unlock()
			onResponse()
		}
	}()
}

// The caller of each of the following methods holds mu.

func (r *Replica) nextDelivery() func() {
	if r.lastApplied < r.snapshotIndex {
		r.lastApplied = r.snapshotIndex
		snapshot := host.Snapshot{Position: host.Position{Index: r.snapshotIndex, Term: r.termAt(r.snapshotIndex)}, Data: r.snapshot}
		return func() { r.host.Install(snapshot) }
	}
	r.lastApplied++
	index, command := r.lastApplied, r.log[r.lastApplied-r.snapshotIndex].Command
	return func() { r.host.Execute(index, command) }
}

func (r *Replica) lastIndex() int { return r.snapshotIndex + len(r.log) - 1 }

func (r *Replica) termAt(index int) int { return r.log[index-r.snapshotIndex].Term }

func (r *Replica) hasEntry(index, term int) bool {
	return index >= r.snapshotIndex && index <= r.lastIndex() && r.termAt(index) == term
}

func (r *Replica) entriesAfter(index int) []Entry {
	return slices.Clone(r.log[index-r.snapshotIndex+1:])
}

func (r *Replica) compact(index, term int, snapshot []byte) {
	log := []Entry{{Term: term}}
	if r.hasEntry(index, term) {
		log = append(log, r.entriesAfter(index)...)
	}
	r.log, r.snapshotIndex, r.snapshot = log, index, snapshot
	r.persist()
}

func (r *Replica) majority() int { return r.size/2 + 1 }

func (r *Replica) resetElectionTimer() {
	r.electionDeadline = time.Now().Add(minElectionTimeout + time.Duration(rand.Int63n(int64(minElectionTimeout))))
}

func (r *Replica) persist() {
	state := persistentState{Term: r.term, VotedFor: r.votedFor, SnapshotIndex: r.snapshotIndex, Log: r.log}
	r.host.Store(state, r.snapshot)
}

func (r *Replica) restore() {
	var state persistentState
	snapshot, found := r.host.Load(&state)
	if !found {
		return
	}
	r.term, r.votedFor, r.log = state.Term, state.VotedFor, state.Log
	r.snapshotIndex, r.snapshot = state.SnapshotIndex, snapshot
	r.commitIndex, r.lastApplied = r.snapshotIndex, r.snapshotIndex
}

func (r *Replica) observeTerm(term int) {
	if term > r.term {
		r.term, r.votedFor, r.role = term, nobody, follower
		r.persist()
	}
}

func (r *Replica) startElection() {
	r.term, r.votedFor, r.role = r.term+1, r.me, candidate
	r.persist()
	request := VoteRequest{r.term, r.me, r.lastIndex(), r.termAt(r.lastIndex())}
	r.votes = 0
	r.countVote()
	for peer := range r.size {
		if peer == r.me {
			continue
		}
		var response VoteResponse
		r.call(peer, "RequestVote", &request, &response, func() {
			r.observeTerm(response.Term)
			if response.Granted && r.role == candidate && r.term == request.Term {
				r.countVote()
			}
		})
	}
}

func (r *Replica) countVote() {
	if r.votes++; r.votes == r.majority() {
		r.becomeLeader()
	}
}

func (r *Replica) becomeLeader() {
	r.role = leader
	r.nextIndex, r.matchIndex = make([]int, r.size), make([]int, r.size)
	for peer := range r.size {
		r.nextIndex[peer] = r.lastIndex() + 1
	}
	go r.sendHeartbeats(r.term)
}

func (r *Replica) replicateToAll() {
	for peer := range r.size {
		if peer != r.me {
			r.replicateTo(peer)
		}
	}
}

func (r *Replica) replicateTo(peer int) {
	previous := r.nextIndex[peer] - 1
	if previous < r.snapshotIndex {
		r.sendSnapshot(peer)
		return
	}
	request := AppendRequest{r.term, previous, r.termAt(previous), r.commitIndex, r.entriesAfter(previous)}
	var response AppendResponse
	r.call(peer, "AppendEntries", &request, &response, func() {
		r.observeTerm(response.Term)
		if r.role != leader || r.term != request.Term {
			return
		}
		if response.Success {
			r.recordMatch(peer, previous+len(request.Entries))
		} else {
			r.nextIndex[peer] = min(max(response.CommitIndex, r.matchIndex[peer]), r.lastIndex()) + 1
		}
	})
}

func (r *Replica) sendSnapshot(peer int) {
	request := SnapshotRequest{r.term, r.snapshotIndex, r.log[0].Term, r.snapshot}
	var response SnapshotResponse
	r.call(peer, "InstallSnapshot", &request, &response, func() {
		r.observeTerm(response.Term)
		if r.role == leader && r.term == request.Term {
			r.recordMatch(peer, request.LastIncludedIndex)
		}
	})
}

func (r *Replica) recordMatch(peer, index int) {
	r.matchIndex[peer] = max(r.matchIndex[peer], index)
	r.nextIndex[peer] = r.matchIndex[peer] + 1
	r.advanceCommitIndex()
}

func (r *Replica) advanceCommitIndex() {
	r.matchIndex[r.me] = r.lastIndex()
	sorted := slices.Clone(r.matchIndex)
	slices.Sort(sorted)
	index := sorted[len(sorted)-r.majority()]
	if index > r.commitIndex && r.termAt(index) == r.term {
		r.commitUpTo(index)
	}
}

func (r *Replica) commitUpTo(index int) {
	if index > r.commitIndex {
		r.commitIndex = index
		r.commitAdvanced.Signal()
	}
}
