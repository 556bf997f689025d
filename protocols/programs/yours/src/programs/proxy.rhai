// A key-value store that only relays each request to the lin-kv service.

fn start(disk) {
    // Responses to requests from before a crash must not match new ones.
    this.next = random(1000000000);
    this.open = #{};
}

fn request(r) {
    this.next += 1;
    this.open[`${this.next}`] = r;
    send("lin-kv", #{ type: r.type, key: r.key, value: r.value, from: r.from, to: r.to, msg_id: this.next });
}

fn message(m) {
    let r = this.open.remove(`${m.in_reply_to}`);
    if r == () {
        return;
    }
    if m.type == "error" {
        fail(r, m.code, m.text);
    } else if r.type == "read" {
        reply(r, #{ value: m.value });
    } else {
        reply(r);
    }
}
