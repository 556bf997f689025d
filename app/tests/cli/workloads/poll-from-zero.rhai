// n1 stores every log. Bug: each poll starts at offset 0.
fn start(disk) { this.kept = disk.kept ?? #{ logs: #{}, last: #{} }; }
fn request(r) { if me() == "n1" { this.serve(r); } else { send("n1", #{ type: "ask", request: r }); } }
fn message(m) { this.serve(m.request); }
fn serve(r) {
    if r.msg_id <= (this.kept.last[r.src] ?? 0) { return; }
    this.kept.last[r.src] = r.msg_id;
    if r.type == "send" {
        let list = this.kept.logs[r.key] ?? [];
        list.push(r.msg);
        this.kept.logs[r.key] = list;
        write("kept", this.kept);
        flush();
        reply(r, #{ offset: list.len() - 1 });
    } else if r.type == "poll" {
        let msgs = #{};
        for key in r.offsets.keys() {
            let list = this.kept.logs[key] ?? [];
            let some = [];
            let at = 0;
            while at < list.len() && some.len() < 200 { some.push([at, list[at]]); at += 1; }
            msgs[key] = some;
        }
        reply(r, #{ msgs: msgs });
    } else if r.type == "commit_offsets" {
        reply(r);
    } else {
        reply(r, #{ offsets: #{} });
    }
}
