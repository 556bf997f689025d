// A central lock service. n1 stores the current holder on disk, and the other nodes forward requests to n1.

fn start(disk) {
    this.holder = disk.state?.holder;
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
    if r.type == "acquire" {
        if this.holder != () && this.holder != r.src {
            this.save();
            fail(r, 11, `${this.holder} holds it`);
            return;
        }
        this.holder = r.src;
    } else if this.holder == r.src {
        this.holder = ();
    }
    this.save();
    reply(r);
}

// One write stores both values, so that a crash cannot separate them.
fn save() {
    write("state", #{ holder: this.holder, last: this.last });
    flush();
}
