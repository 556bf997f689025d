// Transactions on lists or registers. n1 runs each transaction atomically, and the other nodes forward requests to n1.

fn start(disk) {
    // All state is stored under one key, so a crash cannot leave it half updated.
    this.kept = disk.kept ?? #{ values: #{}, last: #{} };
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
    if r.msg_id <= (this.kept.last[r.src] ?? 0) {
        return;
    }
    this.kept.last[r.src] = r.msg_id;
    let done = [];
    for step in r.txn {
        let key = `${step[1]}`;
        let now = this.kept.values[key];
        switch step[0] {
            "append" => this.kept.values[key] = (now ?? []) + [step[2]],
            "w" => this.kept.values[key] = step[2],
            _ => step[2] = now
        }
        done.push(step);
    }
    write("kept", this.kept);
    flush();
    reply(r, #{ txn: done });
}
