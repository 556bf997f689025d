// Echo. The node sends the text of each request back to the client.

fn request(r) {
    reply(r, #{ echo: r.echo });
}
