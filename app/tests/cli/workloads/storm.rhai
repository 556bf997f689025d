// Bug: forwards every value, even one that it has already seen.
fn start(disk) { this.seen = []; }
fn spread(v) {
    if !this.seen.contains(v) { this.seen.push(v); }
    for n in others() { send(n, #{ type: "tell", value: v }); }
}
fn request(r) {
    if r.type == "broadcast" { this.spread(r.message); reply(r); } else { reply(r, #{ messages: this.seen }); }
}
fn message(m) { this.spread(m.value); }
