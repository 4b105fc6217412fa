// A reader of the topic gates with the defaults of ws: ws-reader.mjs URL[,URL...]
import { setTimeout } from 'node:timers/promises';
import WebSocket from 'ws';

const nodes = process.argv[2].split(',');
let from = 'earliest';
for (let attempt = 0; ; attempt++) {
  const socket = new WebSocket(`${nodes[attempt % nodes.length]}/v1/topics/gates?tokens=true&from=${from}`);
  socket.on('error', (error) => console.error(error.message));
  socket.on('message', (data) => {
    const message = JSON.parse(data);
    for (const record of message.records ?? []) console.log(record.key, record.value);
    if (message.resumeToken) from = `resume:${message.resumeToken}`;
  });
  console.error('reconnecting:', await new Promise((closed) => socket.on('close', closed)));
  await setTimeout(1000);
}
