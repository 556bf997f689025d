// A counter in seq-kv: each node writes its own key, and a read sums all keys.
fn start(disk) { this.mine = 0; this.n = 0; this.sums = #{}; this.open = #{}; set_timer("sync", 100); }
fn request(r) {
    if r.type == "add" { this.mine += r.delta; this.sums[me()] = this.mine; reply(r); }
    else { reply(r, #{ value: this.sums.values().reduce(|sum, part| sum + part, 0) }); }
}
fn timer(name) {
    this.open = #{};
    this.n += 1;
    send("seq-kv", #{ type: "write", key: me(), value: this.mine, msg_id: this.n });
    for node in others() { this.n += 1; this.open[`${this.n}`] = node; send("seq-kv", #{ type: "read", key: node, msg_id: this.n }); }
    set_timer("sync", 100);
}
fn message(m) {
    let node = this.open[`${m.in_reply_to}`];
    if node != () && m.type == "read_ok" { this.sums[node] = max(this.sums[node] ?? 0, m.value); }
}
