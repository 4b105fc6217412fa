// The rehearsal's WebSocket reader, without a library: board.mjs URL,URL... Its journal has each order.
import { setTimeout as pause } from 'node:timers/promises';

const nodes = process.argv[2].split(',');
const response = await fetch(`${nodes[0]}/v1/tickets`, {
  method: 'POST',
  headers: { 'Authorization': `Basic ${btoa(`board:${process.env.PASSWORD}`)}`, 'Content-Type': 'application/json' },
  body: JSON.stringify({ topics: ['orders'], operations: ['read'], seconds: 3600 }),
});
if (!response.ok) throw new Error(await response.text());
const protocols = ['millrace.json.v1', `millrace.auth.${(await response.json()).ticket}`];
let from = 'earliest';

/** @param {MessageEvent<string>} event */
function onMessage({ data }) {
  const message = JSON.parse(data);
  if (message.type === 'gap' || (message.type === 'error' && !message.retriable)) console.log(`failed ${data}`);
  for (const order of message.records ?? []) console.log(`saw ${order.value}`);
  if (message.resumeToken) from = `resume:${message.resumeToken}`;
}

for (let attempt = 0; ; attempt++) {
  const node = nodes[attempt % nodes.length].replace('https:', 'wss:');
  const socket = new WebSocket(`${node}/v1/topics/orders?tokens=true&heartbeatMs=2000&from=${from}`, protocols);
  let silence;
  await new Promise((ended) => {
    silence = setTimeout(ended, 6000);
    socket.onmessage = (event) => {
      silence.refresh();
      onMessage(event);
    };
    socket.onclose = ended;
  });
  clearTimeout(silence);
  socket.onmessage = null;
  socket.close();
  console.error(`the connection to ${node} has ended`);
  await pause(1000);
}
