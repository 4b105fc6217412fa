// The start of subscriptions: node starts.mjs URL. Run by JavaScriptClientIT.
import assert from 'node:assert/strict';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const url = process.argv[2];

async function call(method, path, body = {}) {
  const response = await fetch(`${url}/v1/topics/${path}`, { method, headers: { 'Content-Type': 'application/json' }, body: method === 'POST' ? JSON.stringify(body) : null });
  assert.ok(response.ok, await response.text());
}

const write = (topic, ...values) => call('POST', `${topic}/records`, values.map((value) => ({ value })));
const loopOf = (reader) => {
  const loop = reader[Symbol.asyncIterator]();
  return async () => (await loop.next()).value.value;
};

// A new client misses nothing after ready, alone or in a group.
await call('POST', 'jobs');
for (const options of [{}, { where: "value <> ''" }, { group: 'first' }]) {
  const page = new Millrace(url);
  const reader = page.subscribe({ topics: ['jobs'], ...options });
  await reader.ready;
  const value = JSON.stringify(Object.keys(options).join());
  await write('jobs', value);
  assert.equal(await loopOf(reader)(), value);
  page.close();
}

// A member that was disconnected does not apply its offsets to another topic of the same name.
let socket;
let gate = Promise.resolve();
class Held extends WebSocket {
  send(text) {
    socket = this;
    gate.then(() => super.send(text));
  }
}
const service = new Millrace(url, { WebSocket: Held });
await call('POST', 'replaced');
const member = service.subscribe({ topics: ['replaced'], group: 'kept' });
const next = loopOf(member);
await member.ready;
await write('replaced', 'a', 'b');
assert.deepEqual([await next(), await next()], ['a', 'b']);
gate = new Promise((closed) => socket.addEventListener('close', closed)).then(async () => {
  await call('DELETE', 'replaced');
  await call('POST', 'replaced');
  await write('replaced', 'x', 'y', 'z');
});
socket.close();
assert.deepEqual([await next(), await next(), await next()], ['x', 'y', 'z']);
service.close();

// A member that keeps its own offsets and sends no topic ids, as one of 0.9.0, goes back only in a topic that was replaced.
gate = Promise.resolve();
class WithoutIds extends Held {
  send(text) {
    const message = JSON.parse(text);
    if (message.type !== 'commit') super.send(JSON.stringify({ ...message, resumeToken: undefined }));
  }
}
const older = new Millrace(url, { WebSocket: WithoutIds });
const own = { topics: ['awaited'], group: 'own', autoCommit: false, start: 'offsets', offsets: [{ topic: 'awaited', partition: 0, offset: 2 }] };
await assert.rejects(older.subscribe(own).ready, { name: 'UNKNOWN_TOPIC_OR_PARTITION' });
await call('POST', 'awaited');
await write('awaited', 'a', 'b', 'c');
const nextOwn = loopOf(older.subscribe(own));
assert.equal(await nextOwn(), 'c');
gate = new Promise((closed) => socket.addEventListener('close', closed)).then(() => write('awaited', 'd'));
socket.close();
assert.equal(await nextOwn(), 'd');
gate = new Promise((closed) => socket.addEventListener('close', closed)).then(async () => {
  await call('DELETE', 'awaited');
  await call('POST', 'awaited');
  await write('awaited', 'x', 'y', 'z');
});
socket.close();
assert.equal(await nextOwn(), 'x');
older.close();

// A member without partitions is ready too.
const millrace = new Millrace(url);
for (let member = 0; member < 2; member++) await millrace.subscribe({ topics: ['jobs'], group: 'spare' }).ready;

await assert.rejects(millrace.subscribe({ topics: ['missing'] }).ready, { name: 'UNKNOWN_TOPIC_OR_PARTITION' });
const closed = millrace.subscribe({ topics: ['jobs'] });
closed.close();
await assert.rejects(closed.ready, { name: 'CLOSED' });
millrace.close();
