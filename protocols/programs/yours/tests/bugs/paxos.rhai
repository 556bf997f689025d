// Multi-Paxos for the lin-kv workload, after "Paxos Made Simple". Every node is a proposer, an acceptor and a learner.
// A proposer runs phase 1 once for all slots, and then phase 2 for each command. Each bug in bugs.txt replaces one
// line of this program.

const HEARTBEAT_INTERVAL = 50;
const LEADER_TIMEOUT = 300;
const MAX_VALUES = 64;
// A ballot is round * ROUND + the proposer's position in nodes().
const ROUND = 10;
const NO_OP = "no-op";

fn start(disk) {
    // Acceptor. A slot holds the last accepted proposal, #{ ballot, value }, or () if there is none.
    this.promised = disk.promised ?? 0;
    this.accepted = disk.accepted ?? [];

    // Proposer. The phase is 0 unless this node is trying to lead (1) or leading (2).
    this.phase = 0;
    this.ballot = 0;
    this.highestSeen = 0;
    this.leader = ();
    this.promises = #{};
    // The acceptors that have accepted this ballot's proposal, for each slot that is not yet executed.
    this.votes = #{};
    // Each peer's first unchosen slot, as last reported.
    this.progress = #{};

    // Learner. The accepted values below firstUnchosen are chosen, and have been executed.
    this.firstUnchosen = 0;
    this.store = #{};
    this.lastExecuted = #{};
    this.waiting = #{};
    while this.firstUnchosen < (disk.firstUnchosen ?? 0) { this.execute_next(); }
    reset_leader_timeout();
}

fn timer(name) {
    if name == "leader-timeout" && this.phase != 2 {
        this.start_phase_1();
    } else if name == "heartbeat" && this.phase == 2 {
        this.heartbeat();
    }
}

// The node that receives a request answers it, when its own learner executes the command.
fn request(r) {
    this.waiting[r.src] = max(this.waiting[r.src] ?? 0, r.msg_id);
    if this.phase == 2 {
        this.propose(r);
    } else if this.leader != () {
        send(this.leader, #{ type: "forward", command: r });
    }
}

fn message(m) {
    if m.type == "forward" {
        if this.phase == 2 { this.propose(m.command); }
        return;
    }
    this.highestSeen = max(this.highestSeen, m.ballot);
    if this.phase != 0 && m.ballot > this.ballot {
        this.phase = 0;
        reset_leader_timeout();
    }
    // A "nack" needs no handler, because it only carries a higher ballot.
    switch m.type {
        "prepare" => this.on_prepare(m),
        "promise" => this.on_promise(m),
        "accept" => this.on_accept(m),
        "accepted" => this.on_accepted(m),
    }
}

fn is_quorum(count) { count * 2 > nodes().len() }

fn reset_leader_timeout() { set_timer("leader-timeout", LEADER_TIMEOUT + random(LEADER_TIMEOUT)); }

// Acceptor

fn promise(ballot) {
    if ballot == this.promised { return; }
    this.promised = ballot;
    write("promised", ballot);
    flush();
}

// Returns whether the slot changed.
fn accept(slot, ballot, value) {
    while this.accepted.len() <= slot { this.accepted.push(()); }
    if this.accepted[slot]?.ballot == ballot { return false; }
    this.accepted[slot] = #{ ballot: ballot, value: value };
    true
}

fn persist_accepted() {
    write("accepted", this.accepted);
    write("firstUnchosen", this.firstUnchosen);
    flush(); // Proposals must be durable before they are acknowledged.
}

fn nack(m) { send(m.src, #{ type: "nack", ballot: this.promised }); }

fn on_prepare(prepare) {
    if prepare.ballot < this.promised { return this.nack(prepare); }
    this.promise(prepare.ballot);
    reset_leader_timeout();
    let proposals = this.accepted.extract(prepare.slot);
    send(prepare.src, #{ type: "promise", ballot: prepare.ballot, slot: prepare.slot, proposals: proposals });
}

fn on_accept(m) {
    if m.ballot < this.promised { return this.nack(m); }
    this.promise(m.ballot);
    this.leader = m.src;
    reset_leader_timeout();
    let changed = false;
    for (value, offset) in m.values {
        if this.accept(m.slot + offset, m.ballot, value) { changed = true; }
    }
    if changed { this.persist_accepted(); }
    this.learn(m.ballot, m.firstUnchosen);
    send(m.src, #{
        type: "accepted",
        ballot: m.ballot,
        slot: m.slot,
        count: m.values.len(),
        firstUnchosen: this.firstUnchosen,
    });
}

// Proposer

fn start_phase_1() {
    let round = max(this.promised, this.highestSeen) / ROUND + 1;
    this.ballot = round * ROUND + nodes().index_of(me());
    this.phase = 1;
    this.leader = ();
    this.promises = #{};
    this.promise(this.ballot);
    reset_leader_timeout();
    let slot = this.firstUnchosen;
    for peer in others() { send(peer, #{ type: "prepare", ballot: this.ballot, slot: slot }); }
    this.on_promise(#{ src: me(), ballot: this.ballot, slot: slot, proposals: this.accepted.extract(slot) });
}

fn on_promise(m) {
    if this.phase != 1 || m.ballot != this.ballot { return; }
    this.promises[m.src] = m;
    if is_quorum(this.promises.len()) { this.start_phase_2(); }
}

// Proposes the highest-numbered proposal's value again in each open slot, and fills the gaps with no-ops.
fn start_phase_2() {
    let promises = this.promises.values();
    let end = this.firstUnchosen;
    for promise in promises { end = max(end, promise.slot + promise.proposals.len()); }
    this.phase = 2;
    this.promises = #{};
    this.votes = #{};
    for slot in this.firstUnchosen..end {
        let highest = #{ ballot: 0, value: NO_OP };
        for promise in promises {
            let proposal = promise.proposals.get(slot - promise.slot);
            if proposal != () && proposal.ballot > highest.ballot { highest = proposal; }
        }
        this.accept(slot, this.ballot, highest.value);
        this.votes[`${slot}`] = [me()];
    }
    this.persist_accepted();
    for peer in others() { this.progress[peer] = this.firstUnchosen; }
    this.heartbeat();
    this.execute_chosen();
}

fn propose(command) {
    let slot = this.accepted.len();
    this.accept(slot, this.ballot, command);
    this.votes[`${slot}`] = [me()];
    this.persist_accepted();
    for peer in others() { this.send_accept(peer, slot); }
    this.execute_chosen();
}

// A heartbeat repeats the proposals that either side does not know to be chosen, which also catches up a lagging peer.
fn heartbeat() {
    for peer in others() { this.send_accept(peer, min(this.progress[peer], this.firstUnchosen)); }
    set_timer("heartbeat", HEARTBEAT_INTERVAL);
}

fn send_accept(peer, slot) {
    let values = [];
    for proposal in this.accepted.extract(slot, MAX_VALUES) { values.push(proposal.value); }
    send(peer, #{ type: "accept", ballot: this.ballot, slot: slot, values: values, firstUnchosen: this.firstUnchosen });
}

fn on_accepted(m) {
    if this.phase != 2 || m.ballot != this.ballot { return; }
    this.progress[m.src] = m.firstUnchosen;
    for slot in max(m.slot, this.firstUnchosen)..m.slot + m.count {
        let key = `${slot}`;
        if key in this.votes && !this.votes[key].contains(m.src) { this.votes[key].push(m.src); }
    }
    this.execute_chosen();
}

// Learner

fn execute_chosen() {
    loop {
        let key = `${this.firstUnchosen}`;
        if !(key in this.votes) || !is_quorum(this.votes[key].len()) { return; }
        this.votes.remove(key);
        this.execute_next();
    }
}

// The leader of this ballot says that the slots below `end` are chosen. A proposal that was accepted in an earlier
// ballot may have a different value from the chosen one.
fn learn(ballot, end) {
    while this.firstUnchosen < end {
        let proposal = this.accepted.get(this.firstUnchosen);
        if proposal == () || proposal.ballot != ballot { return; }
        this.execute_next();
    }
}

fn execute_next() {
    let command = this.accepted[this.firstUnchosen].value;
    this.firstUnchosen += 1;
    if command == NO_OP || command.msg_id <= (this.lastExecuted[command.src] ?? -1) { return; }
    this.lastExecuted[command.src] = command.msg_id;

    let key = `${command.key}`;
    let old = this.store[key];
    let swaps = command.type == "cas" && old != () && old == command.from;
    if command.type == "write" { this.store[key] = command.value; }
    if swaps { this.store[key] = command.to; }

    if this.waiting[command.src] != command.msg_id { return; }
    if command.type == "write" || swaps {
        reply(command);
    } else if old == () {
        fail(command, 20, "key does not exist");
    } else if command.type == "read" {
        reply(command, #{ value: old });
    } else {
        fail(command, 22, "precondition failed");
    }
}
