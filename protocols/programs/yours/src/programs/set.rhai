// A grow-only set. Clients add elements at any node, and each node resends an element until every other node has acknowledged it.
// Merging is idempotent, so duplicates do no harm.

fn start(disk) {
    // Each element is keyed by its string form, so it appears only once.
    this.seen = disk;
    this.unacknowledged = #{};
    for node in others() {
        this.unacknowledged[node] = disk;
    }
    set_timer("gossip", 300);
}

fn request(r) {
    if r.type == "add" {
        this.merge(`${r.element}`, r.element);
        reply(r);
    } else {
        reply(r, #{ value: this.seen.values() });
    }
}

fn merge(key, element) {
    if key !in this.seen {
        this.seen[key] = element;
        for node in others() {
            this.unacknowledged[node][key] = element;
        }
        write(key, element);
        flush();
    }
}

fn timer(name) {
    for node in others() {
        if !this.unacknowledged[node].is_empty() {
            send(node, #{ type: "set", elements: this.unacknowledged[node] });
        }
    }
    set_timer("gossip", 300);
}

fn message(m) {
    if m.type == "set" {
        for key in m.elements.keys() {
            this.merge(key, m.elements[key]);
        }
        send(m.src, #{ type: "ack", keys: m.elements.keys() });
    } else {
        for key in m.keys {
            this.unacknowledged[m.src].remove(key);
        }
    }
}
