// A replicated counter. Each node sums the additions that it receives and gossips all known sums. A read adds them up.

fn start(disk) {
    // Each node's sum, with a version number (changes). When merging, the higher version wins.
    this.sums = #{};
    for node in nodes() {
        this.sums[node] = #{ changes: 0, sum: 0 };
    }
    if disk.state != () {
        this.sums[me()] = disk.state.mine;
    }
    // The latest request ID from each client, so that a duplicated request counts only once.
    this.last = disk.state?.last ?? #{};
    set_timer("gossip", 100);
}

fn request(r) {
    if r.type == "add" {
        if r.msg_id > (this.last[r.src] ?? 0) {
            this.last[r.src] = r.msg_id;
            let mine = this.sums[me()];
            mine.changes += 1;
            mine.sum += r.delta;
            this.sums[me()] = mine;
            // One write stores both, so that a crash cannot separate them.
            write("state", #{ mine: mine, last: this.last });
            flush();
        }
        reply(r);
    } else {
        let total = 0;
        for node in nodes() {
            total += this.sums[node].sum;
        }
        reply(r, #{ value: total });
    }
}

fn timer(name) {
    for node in others() {
        send(node, #{ type: "sums", sums: this.sums });
    }
    set_timer("gossip", 100);
}

fn message(m) {
    for node in nodes() {
        if m.sums[node].changes > this.sums[node].changes {
            this.sums[node] = m.sums[node];
        }
    }
}
