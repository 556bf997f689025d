// Bug: the list of peers is hard-coded, so n4 and n5 never receive a value.
fn start(disk) { this.seen = disk.seen ?? []; set_timer("gossip", 200); }
fn keep() { write("seen", this.seen); flush(); }
fn request(r) {
    if r.type == "broadcast" {
        if !this.seen.contains(r.message) { this.seen.push(r.message); this.keep(); }
        reply(r);
    } else { reply(r, #{ messages: this.seen }); }
}
fn timer(name) {
    for n in ["n1", "n2", "n3"] { if n != me() { send(n, #{ type: "all", values: this.seen }); } }
    set_timer("gossip", 200);
}
fn message(m) {
    for v in m.values { if !this.seen.contains(v) { this.seen.push(v); } }
}
