// Broadcast by gossip. Each node resends a value until its peers acknowledge it, so it survives message loss and crashes.

fn start(disk) {
    this.seen = disk.values();
    // For each peer, the values that the peer has not acknowledged yet.
    this.owed = #{};
    for node in others() {
        this.owed[node] = disk.values();
    }
    set_timer("gossip", 100);
}

fn request(r) {
    if r.type == "broadcast" {
        this.learn(r.message);
        reply(r);
    } else {
        reply(r, #{ messages: this.seen });
    }
}

fn learn(value) {
    if this.seen.contains(value) {
        return;
    }
    this.seen.push(value);
    for node in others() {
        this.owed[node].push(value);
    }
    write(`${value}`, value);
    flush();
}

fn timer(name) {
    for node in others() {
        if !this.owed[node].is_empty() {
            send(node, #{ type: "gossip", values: this.owed[node] });
        }
    }
    set_timer("gossip", 100);
}

fn message(m) {
    if m.type == "gossip" {
        for value in m.values {
            this.learn(value);
        }
        send(m.src, #{ type: "got", values: m.values });
    } else {
        this.owed[m.src].retain(|value| !m.values.contains(value));
    }
}
