// A key-value store that is linearizable because n1 holds the only copy. The other nodes forward requests to n1.

fn start(disk) {
    this.values = disk.state?.values ?? #{};
    // The latest request ID from each client, so that a duplicated request is applied only once.
    this.last = disk.state?.last ?? #{};
}

fn request(r) {
    if me() == "n1" {
        this.serve(r);
    } else {
        send("n1", #{ type: "ask", request: r });
    }
}

fn message(m) {
    this.serve(m.request);
}

fn serve(r) {
    if r.msg_id <= (this.last[r.src] ?? 0) {
        return;
    }
    this.last[r.src] = r.msg_id;
    let key = `${r.key}`;
    let now = this.values[key];
    switch r.type {
        "read" => {
            reply(r, #{ value: now });
            return;
        }
        "cas" if now != r.from => {
            this.save();
            fail(r, 22, `it holds ${now}, not ${r.from}`);
            return;
        }
        "cas" => this.values[key] = r.to,
        _ => this.values[key] = r.value,
    }
    this.save();
    reply(r);
}

// One write stores both maps, so that a crash cannot separate them.
fn save() {
    write("state", #{ values: this.values, last: this.last });
    flush();
}
