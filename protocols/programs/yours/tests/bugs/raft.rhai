// Raft for the lin-kv workload, with the names from Figure 2 of the paper. Reads go through the log, and a new
// leader appends no no-op. Each bug in bugs.txt replaces one line of this program.

const HEARTBEAT_INTERVAL = 50;
const ELECTION_TIMEOUT = 300;
const MAX_ENTRIES = 64;

fn start(disk) {
    this.currentTerm = disk.hardState?.currentTerm ?? 0;
    this.votedFor = disk.hardState?.votedFor;
    // The entry at index 0 is a sentinel, so that real entries start at 1.
    this.log = disk.log ?? [#{ term: 0 }];

    this.role = "follower";
    this.leaderId = ();
    this.commitIndex = 0;
    this.lastApplied = 0;
    this.votes = [];
    this.nextIndex = #{};
    this.matchIndex = #{};

    this.store = #{};
    // Each client's latest request ID and its result.
    this.sessions = #{};
    // The requests that this node appended as leader and has not answered, by log index.
    this.pending = #{};
    reset_election_timer();
}

fn timer(name) {
    if name == "election" && this.role != "leader" {
        this.start_election();
    } else if name == "heartbeat" && this.role == "leader" {
        this.send_heartbeats();
    }
}

// A node that knows no leader sends no error, because a duplicate of the request may still succeed.
fn request(r) {
    if this.role == "leader" {
        this.submit(r);
    } else if this.leaderId != () {
        send(this.leaderId, #{ type: "Forward", term: this.currentTerm, command: r });
    }
}

fn message(m) {
    if m.term > this.currentTerm {
        this.step_down(m.term);
    }
    switch m.type {
        "RequestVote" => this.on_request_vote(m),
        "RequestVoteReply" => this.on_request_vote_reply(m),
        "AppendEntries" => this.on_append_entries(m),
        "AppendEntriesReply" => this.on_append_entries_reply(m),
        "Forward" => if this.role == "leader" { this.submit(m.command) },
    }
}

fn last_index() { this.log.len() - 1 }

fn majority() { nodes().len() / 2 + 1 }

fn reset_election_timer() { set_timer("election", ELECTION_TIMEOUT + random(ELECTION_TIMEOUT)); }

fn persist_term_and_vote() {
    write("hardState", #{ currentTerm: this.currentTerm, votedFor: this.votedFor });
    flush();
}

fn persist_log() {
    write("log", this.log);
    flush(); // Entries must be durable before they are acknowledged.
}

// Leader election (section 5.2)

fn step_down(term) {
    if this.role == "leader" { reset_election_timer(); }
    this.role = "follower";
    this.leaderId = ();
    this.currentTerm = term;
    this.votedFor = ();
    this.persist_term_and_vote();
}

fn start_election() {
    this.role = "candidate";
    this.leaderId = ();
    this.currentTerm += 1;
    this.votedFor = me();
    this.persist_term_and_vote();
    reset_election_timer();
    for peer in others() {
        send(peer, #{
            type: "RequestVote",
            term: this.currentTerm,
            lastLogIndex: this.last_index(),
            lastLogTerm: this.log[-1].term,
        });
    }
    this.votes = [];
    this.count_vote(me());
}

fn is_up_to_date(lastLogTerm, lastLogIndex) {
    if lastLogTerm != this.log[-1].term { return lastLogTerm > this.log[-1].term; }
    lastLogIndex >= this.last_index()
}

fn on_request_vote(m) {
    let canVote = m.term == this.currentTerm && (this.votedFor == () || this.votedFor == m.src);
    let voteGranted = canVote && this.is_up_to_date(m.lastLogTerm, m.lastLogIndex);
    if voteGranted {
        this.votedFor = m.src;
        this.persist_term_and_vote();
        reset_election_timer();
    }
    send(m.src, #{ type: "RequestVoteReply", term: this.currentTerm, voteGranted: voteGranted });
}

fn on_request_vote_reply(m) {
    if this.role != "candidate" || m.term != this.currentTerm { return; }
    if m.voteGranted { this.count_vote(m.src); }
}

fn count_vote(voter) {
    if !this.votes.contains(voter) { this.votes.push(voter); }
    if this.votes.len() < majority() { return; }
    this.role = "leader";
    this.leaderId = me();
    for peer in others() {
        this.nextIndex[peer] = this.last_index() + 1;
        this.matchIndex[peer] = 0;
    }
    this.send_heartbeats();
}

// Log replication (sections 5.3 and 5.4)

fn submit(command) {
    this.log.push(#{ term: this.currentTerm, command: command });
    this.pending[`${this.last_index()}`] = command;
    this.persist_log();
    for peer in others() { this.send_append_entries(peer, MAX_ENTRIES); }
    this.advance_commit_index();
}

fn send_heartbeats() {
    for peer in others() { this.send_append_entries(peer, 0); }
    set_timer("heartbeat", HEARTBEAT_INTERVAL);
}

fn send_append_entries(peer, limit) {
    let prevLogIndex = this.nextIndex[peer] - 1;
    send(peer, #{
        type: "AppendEntries",
        term: this.currentTerm,
        prevLogIndex: prevLogIndex,
        prevLogTerm: this.log[prevLogIndex].term,
        entries: this.log.extract(prevLogIndex + 1, limit),
        leaderCommit: this.commitIndex,
    });
}

fn has_entry(index, term) { index <= this.last_index() && this.log[index].term == term }

// Rejects an AppendEntries, and tells the leader where to retry: after the end of a log that is too short, or else
// up to one batch back into the conflicting term.
fn reject(m) {
    let index = min(m.prevLogIndex, this.log.len());
    if index < this.log.len() {
        let lowest = max(1, index - MAX_ENTRIES + 1);
        while index > lowest && this.log[index - 1].term == this.log[index].term { index -= 1; }
    }
    send(m.src, #{ type: "AppendEntriesReply", term: this.currentTerm, success: false, conflictIndex: index });
}

fn on_append_entries(m) {
    if m.term < this.currentTerm { return this.reject(m); }
    this.role = "follower";
    this.leaderId = m.src;
    reset_election_timer();
    if !this.has_entry(m.prevLogIndex, m.prevLogTerm) { return this.reject(m); }

    let lastNewIndex = m.prevLogIndex + m.entries.len();
    // Skip the entries that the log already has.
    let index = m.prevLogIndex + 1;
    while index <= lastNewIndex && this.has_entry(index, m.entries[index - m.prevLogIndex - 1].term) { index += 1; }
    if index <= lastNewIndex {
        this.log.truncate(index);
        this.log.append(m.entries.extract(index - m.prevLogIndex - 1));
        this.persist_log();
    }

    let committed = min(m.leaderCommit, lastNewIndex);
    this.commitIndex = max(this.commitIndex, committed);
    this.apply_committed();
    send(m.src, #{
        type: "AppendEntriesReply",
        term: this.currentTerm,
        success: true,
        matchIndex: lastNewIndex,
        heartbeat: m.entries.is_empty(),
    });
}

fn on_append_entries_reply(m) {
    if this.role != "leader" || m.term != this.currentTerm { return; }
    let peer = m.src;
    let previous = this.nextIndex[peer];
    if m.success {
        this.matchIndex[peer] = max(this.matchIndex[peer], m.matchIndex);
        this.nextIndex[peer] = this.matchIndex[peer] + 1;
        this.advance_commit_index();
    } else {
        this.nextIndex[peer] = max(this.matchIndex[peer] + 1, min(previous, m.conflictIndex));
    }
    // Send more after any progress. The reply to a heartbeat also triggers a retry, in case entries were lost.
    let isBehind = this.nextIndex[peer] <= this.last_index();
    if isBehind && (this.nextIndex[peer] != previous || m.heartbeat == true) {
        this.send_append_entries(peer, MAX_ENTRIES);
    }
}

fn advance_commit_index() {
    let indexes = this.matchIndex.values();
    indexes.push(this.last_index());
    indexes.sort();
    let n = indexes[indexes.len() - majority()];
    if n > this.commitIndex && this.has_entry(n, this.currentTerm) {
        this.commitIndex = n;
        this.apply_committed();
    }
}

// The state machine (section 8)

fn apply_committed() {
    while this.lastApplied < min(this.commitIndex, this.last_index()) {
        this.lastApplied += 1;
        let command = this.log[this.lastApplied].command;
        let result = this.execute_once(command);
        let waiting = this.pending.remove(`${this.lastApplied}`);
        if waiting == () || result == () { continue; }
        // Another leader may have put a different command at this index.
        if waiting.src == command.src && waiting.msg_id == command.msg_id { respond(waiting, result); }
    }
}

// Returns the command's result, or () if its client has since moved on to a later request.
fn execute_once(command) {
    let session = this.sessions[command.src] ?? #{ id: -1 };
    if command.msg_id <= session.id { return if command.msg_id == session.id { session.result }; }
    let result = this.execute(command);
    this.sessions[command.src] = #{ id: command.msg_id, result: result };
    result
}

fn execute(command) {
    let key = `${command.key}`;
    if command.type == "write" {
        this.store[key] = command.value;
        return #{};
    }
    if !(key in this.store) { return #{ code: 20, text: "key does not exist" }; }
    if command.type == "read" { return #{ value: this.store[key] }; }
    if this.store[key] != command.from { return #{ code: 22, text: "precondition failed" }; }
    this.store[key] = command.to;
    #{}
}

fn respond(r, result) {
    if "code" in result { fail(r, result.code, result.text); } else { reply(r, result); }
}
