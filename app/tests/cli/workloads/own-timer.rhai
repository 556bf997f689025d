// Leader election with two named timers.
fn start(disk) {
    this.term = disk.term ?? 0;
    this.vote = disk.vote;
    this.leader = ();
    this.votes = [];
    set_timer("election", 300 + random(300));
}
fn keep() { write("term", this.term); write("vote", this.vote); flush(); }
fn tell(type) { for n in others() { send(n, #{ type: type, term: this.term }); } }
fn timer(name) {
    if name == "beat" {
        if this.leader == me() { this.tell("beat"); set_timer("beat", 100); }
        return;
    }
    set_timer("election", 300 + random(300));
    if this.leader == me() { return; }
    this.term += 1; this.vote = me(); this.leader = (); this.votes = [me()];
    this.keep();
    this.tell("ask");
}
fn message(m) {
    if m.term > this.term { this.term = m.term; this.vote = (); this.leader = (); this.votes = []; this.keep(); }
    if m.type == "yes" {
        if m.term == this.term && !this.votes.is_empty() && !(m.src in this.votes) {
            this.votes.push(m.src);
            if this.votes.len() * 2 > nodes().len() { this.leader = me(); this.timer("beat"); }
        }
    } else if m.term == this.term && m.type == "beat" {
        this.leader = m.src; this.votes = [];
        set_timer("election", 300 + random(300));
    } else if m.term == this.term && (this.vote ?? m.src) == m.src {
        this.vote = m.src;
        this.keep();
        set_timer("election", 300 + random(300));
        send(m.src, #{ type: "yes", term: this.term });
    }
}
fn request(r) { reply(r, #{ leader: this.leader, term: this.term }); }
