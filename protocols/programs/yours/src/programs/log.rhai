// A Kafka-style log. n1 assigns each message an offset, and the other nodes forward requests to n1.

// The maximum number of messages per log in one poll response.
const MOST = 20;

fn start(disk) {
    // All state is stored under one key, so a crash cannot leave it half updated.
    this.kept = disk.kept ?? #{ logs: #{}, done: #{}, last: #{} };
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
    let answer = #{};
    switch r.type {
        "send" => {
            let log = this.kept.logs[r.key] ?? [];
            answer.offset = log.len();
            log.push(r.msg);
            this.kept.logs[r.key] = log;
        }
        "poll" => answer.msgs = this.after(r.offsets),
        "commit_offsets" => this.kept.done += r.offsets,
        _ => answer.offsets = this.kept.done
    }
    if r.type == "send" || r.type == "commit_offsets" {
        write("kept", this.kept);
        flush();
    }
    reply(r, answer);
}

// For each log, returns [offset, message] pairs starting at the requested offset.
fn after(offsets) {
    let found = #{};
    for key in offsets.keys() {
        let log = this.kept.logs[key] ?? [];
        let messages = [];
        let place = offsets[key];
        while place < log.len() && messages.len() < MOST {
            messages.push([place, log[place]]);
            place += 1;
        }
        found[key] = messages;
    }
    found
}
