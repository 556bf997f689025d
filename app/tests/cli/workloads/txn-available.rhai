// Totally available transactions: they run locally and replicate by last-write-wins gossip.
fn start(disk) { this.kept = disk.kept ?? #{ cells: #{}, clock: 0, last: #{} }; set_timer("gossip", 100); }
fn request(r) {
    if r.msg_id <= (this.kept.last[r.src] ?? 0) { return; }
    this.kept.last[r.src] = r.msg_id;
    this.kept.clock += 1;
    let stamp = this.kept.clock * 10 + nodes().index_of(me());
    let done = [];
    for step in r.txn {
        let key = `${step[1]}`;
        if step[0] == "w" { this.kept.cells[key] = [stamp, step[2]]; }
        else if key in this.kept.cells { step[2] = this.kept.cells[key][1]; }
        done.push(step);
    }
    write("kept", this.kept);
    flush();
    reply(r, #{ txn: done });
}
fn timer(name) {
    for n in others() { send(n, #{ type: "cells", cells: this.kept.cells, clock: this.kept.clock }); }
    set_timer("gossip", 100);
}
fn message(m) {
    this.kept.clock = max(this.kept.clock, m.clock);
    for key in m.cells.keys() {
        if !(key in this.kept.cells) || this.kept.cells[key][0] < m.cells[key][0] { this.kept.cells[key] = m.cells[key]; }
    }
}
