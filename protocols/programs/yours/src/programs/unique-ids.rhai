// Unique IDs without coordination. An ID combines the node's name, its incarnation number (life) and a counter.

fn start(disk) {
    // A crash resets the counter, so the node stores a new incarnation number each time it starts.
    this.life = (disk.life ?? 0) + 1;
    this.count = 0;
    write("life", this.life);
    flush();
}

fn request(r) {
    this.count += 1;
    reply(r, #{ id: `${me()}-${this.life}-${this.count}` });
}
