// This file defines variants of the Raft of 2025. Each imitates something that students' solutions do.

package main

const (
	launch        = "	r.restore()\n"
	checkPrevious = "	if request.PrevIndex < r.snapshotIndex || "
	creditRequest = "r.recordMatch(peer, previous+len(request.Entries))"
)

var appendNoOp = edit{"	go r.sendHeartbeats(r.term)\n", `	r.log = append(r.log, Entry{r.term, nil})
	r.persist()
	go r.sendHeartbeats(r.term)
`}

var variants = map[string][]edit{
	// These variants are correct.

	// A new leader appends a no-op, which is applied like any other entry.
	"no-op": {appendNoOp},
	// A new leader appends a no-op, but Start, Snapshot and applyCh number only the real commands.
	"hidden-no-op": {
		appendNoOp,
		{"	snapshot         []byte\n", "	snapshot         []byte\n	compacted        int // the number of commands in the snapshot\n"},
		{"Term, VotedFor, SnapshotIndex int", "Term, VotedFor, SnapshotIndex, Compacted int"},
		{"Log: r.log}", "Compacted: r.compacted, Log: r.log}"},
		{"	r.commitIndex, r.lastApplied = ", "	r.compacted = state.Compacted\n	r.commitIndex, r.lastApplied = "},
		{"LastIncludedIndex, LastIncludedTerm int", "LastIncludedIndex, LastIncludedTerm, Commands int"},
		{"r.log[0].Term, r.snapshot}", "r.log[0].Term, r.compacted, r.snapshot}"},
		{"		r.compact(request.", "		r.compacted = request.Commands\n		r.compact(request."},
		{"Position{Index: r.lastIndex(),", "Position{Index: r.commandsUpTo(r.lastIndex()),"},
		{"Position{Index: r.snapshotIndex,", "Position{Index: r.compacted,"},
		{"	return func() { r.host.Execute(index, command) }\n}\n", `	if command == nil {
		return func() {}
	}
	index = r.commandsUpTo(index)
	return func() { r.host.Execute(index, command) }
}

func (r *Replica) commandsUpTo(index int) int {
	count := r.compacted
	for _, entry := range r.log[1 : index-r.snapshotIndex+1] {
		if entry.Command != nil {
			count++
		}
	}
	return count
}
`},
		{"	if index > r.snapshotIndex {\n		r.compact(", `	if commands := index; commands > r.compacted {
		for index = r.snapshotIndex; r.commandsUpTo(index) < commands; {
			index++
		}
		r.compacted = commands
		r.compact(`},
	},

	// These seed the election timeouts from the clock.
	"seed-once":      {{launch, "	rand.Seed(time.Now().Unix())\n" + launch}},
	"seed-each-time": {{"	r.electionDeadline = ", "	rand.Seed(time.Now().UnixNano())\n	r.electionDeadline = "}},
	"own-generator": {
		{"	me, size int\n", "	me, size int\n	random   *rand.Rand\n"},
		{launch, "	r.random = rand.New(rand.NewSource(time.Now().Unix()))\n" + launch},
		{"rand.Int63n(", "r.random.Int63n("},
	},

	// The log is a slice of ApplyMsg, with each entry's term in SnapshotTerm.
	"log-of-messages": {
		{"type Entry struct {\n	Term    int\n	Command any\n}", "type Entry = ApplyMsg"},
		{"Entry{r.term, command}", "Entry{CommandValid: true, Command: command, SnapshotTerm: r.term}"},
		{"request.Entries[offset].Term", "request.Entries[offset].SnapshotTerm"},
		{"r.log[index-r.snapshotIndex].Term", "r.log[index-r.snapshotIndex].SnapshotTerm"},
		{"[]Entry{{Term: term}}", "[]Entry{{SnapshotTerm: term}}"},
		{"r.log[0].Term", "r.log[0].SnapshotTerm"},
	},
	// The reply to AppendEntries has an enum in place of a bool.
	"enum-reply": {
		{"type AppendResponse struct {", "type Outcome int\n\nconst (\n	StaleTerm Outcome = iota\n	NotMatched\n	Matched\n)\n\ntype AppendResponse struct {"},
		{"	Success bool", "	Outcome Outcome"},
		{checkPrevious, "	response.Outcome = NotMatched\n" + checkPrevious},
		{"response.Success = true", "response.Outcome = Matched"},
		{"if response.Success {", "if response.Outcome == Matched {"},
	},
	// Make and Start take optional arguments, which later labs use.
	"variadic": {
		{"applyCh chan raftapi.ApplyMsg) raftapi.Raft", "applyCh chan raftapi.ApplyMsg, gid ...int) *Replica"},
		{"Start(command interface{})", "Start(command interface{}, urgent ...bool)"},
	},
	// As in etcd, a follower accepts a request from before its commit index without appending, and says how far it got.
	"acknowledge-commit-index": {
		{"	Success bool\n", "	Success bool\n	Stored  int\n"},
		{checkPrevious, `	if request.PrevIndex < r.commitIndex {
		response.Success, response.Stored = true, r.commitIndex
		return
	}
	response.Stored = request.PrevIndex + len(request.Entries)
` + checkPrevious},
		{creditRequest, "r.recordMatch(peer, response.Stored)"},
	},

	// These variants have a bug.

	// A follower accepts a request from before its snapshot without appending, and the leader credits it with every entry.
	"acknowledge-below-snapshot": {{checkPrevious, `	if request.PrevIndex < r.snapshotIndex {
		response.Success = true
		return
	}
	if `}},
	// A node saves a new term, but not the vote that it then casts.
	"unsaved-vote": {{"		r.votedFor = request.Candidate\n		r.persist()\n", "		r.votedFor = request.Candidate\n"}},
	// The leader does not check that a reply belongs to its current term. It checks only that nextIndex has not moved, which
	// filters out most stale replies, so this is harder to find than stale-reply in bugs.tsv.
	"stale-append-reply": {{"r.role != leader || r.term != request.Term", "r.role != leader || r.nextIndex[peer] != previous+1"}},
}
