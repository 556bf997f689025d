// A set that is not replicated: every node forwards its requests to n1.

fn start(disk) {
    this.kept = disk.kept ?? #{ value: [], last: #{} };
}

fn request(r) {
    send("n1", #{ type: "ask", request: r });
}

fn message(m) {
    let r = m.request;
    if r.msg_id <= (this.kept.last[r.src] ?? 0) {
        return;
    }
    this.kept.last[r.src] = r.msg_id;
    if r.type == "read" {
        reply(r, #{ messages: this.kept.value, value: this.kept.value });
        return;
    }
    this.kept.value += r.delta ?? r.message ?? r.element;
    write("kept", this.kept);
    flush();
    reply(r);
}
