#!/usr/bin/env node
// A key-value store that asks the service lin-kv. With the argument "cache" it answers reads from what it saw last.
const lines = require('readline').createInterface({ input: process.stdin });
const cached = process.argv[2] === 'cache';
const waiting = new Map(), seen = new Map();
let me = '', sent = 0;

const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));

lines.on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const asked = waiting.get(body.in_reply_to);
  if (body.type === 'init') {
    me = body.node_id;
    send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  } else if (asked) {
    waiting.delete(body.in_reply_to);
    if (asked.type === 'read' && body.type === 'read_ok') seen.set(asked.key, body.value);
    const { msg_id, in_reply_to, ...answer } = body;
    send(asked.src, { ...answer, in_reply_to: asked.id });
  } else if (cached && body.type === 'read' && seen.has(body.key)) {
    send(src, { type: 'read_ok', value: seen.get(body.key), in_reply_to: body.msg_id });
  } else {
    sent += 1;
    waiting.set(sent, { src, id: body.msg_id, type: body.type, key: body.key });
    send('lin-kv', { ...body, msg_id: sent });
  }
});
