// Bug: the counter restarts from zero after a crash, so IDs repeat.
fn start(disk) { this.n = 0; }
fn request(r) { this.n += 1; reply(r, #{ id: `${me()}-${this.n}` }); }
