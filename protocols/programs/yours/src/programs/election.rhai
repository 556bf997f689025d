// Raft-style leader election. A candidate needs votes from a majority, so each term has at most one leader.

const HEARTBEAT = 100;

fn start(disk) {
    this.term = disk.term ?? 0;
    this.vote = disk.vote;
    this.role = "follower";
    this.leader = ();
    this.votes = [];
    this.wait();
}

// Start an election if no heartbeat arrives in time. The timeout is random so that split votes are rare.
fn wait() {
    set_timer("election", 400 + random(400));
}

fn keep() {
    write("term", this.term);
    write("vote", this.vote);
    flush();
}

// On seeing a higher term, become a follower and forget the vote and the leader of the old term.
fn enter(term) {
    if term > this.term {
        this.term = term;
        this.vote = ();
        this.leader = ();
        this.role = "follower";
        cancel_timer("heartbeat");
        this.keep();
    }
}

fn timer(name) {
    if name == "election" {
        this.enter(this.term + 1);
        this.role = "candidate";
        this.vote = me();
        this.keep();
        this.votes = [me()];
        this.count();
        for node in others() {
            send(node, #{ type: "vote?", term: this.term });
        }
        if this.role != "leader" {
            this.wait();
        }
    } else {
        this.beat();
    }
}

fn count() {
    if this.role == "candidate" && this.votes.len() * 2 > nodes().len() {
        this.role = "leader";
        this.leader = me();
        cancel_timer("election");
        this.beat();
    }
}

fn beat() {
    for node in others() {
        send(node, #{ type: "heartbeat", term: this.term });
    }
    set_timer("heartbeat", HEARTBEAT);
}

fn message(m) {
    this.enter(m.term);
    if m.term < this.term {
        return;
    }
    switch m.type {
        "vote?" => {
            if this.vote == () || this.vote == m.src {
                this.vote = m.src;
                this.keep();
                this.wait();
                send(m.src, #{ type: "vote", term: this.term });
            }
        }
        "vote" => {
            if !this.votes.contains(m.src) {
                this.votes.push(m.src);
            }
            this.count();
        }
        _ => {
            this.leader = m.src;
            this.role = "follower";
            this.wait();
        }
    }
}

fn request(r) {
    reply(r, #{ leader: this.leader, term: this.term });
}
