// Run by JavaScriptClientIT, which restarts the broker when it reads "restart": node client.mjs URL USER PASSWORD EXPIRED_TOKEN TOKEN
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const [url, user, password, ...tokens] = process.argv.slice(2);
let restarted = false;
const millrace = new Millrace(url, { user, password, onDisconnected: () => (restarted = true) });
const numbers = (from, to) => Array.from({ length: to - from }, (_, i) => ({ key: `${from + i}`, value: `${from + i}` }));

const headers = { Authorization: `Basic ${btoa(`${user}:${password}`)}`, 'Content-Type': 'application/json' };
const created = [
  ['odd', { partitions: 1, settings: { 'message.timestamp.after.max.ms': '9223372036854775807' } }],
  ['tokens', { partitions: 1, settings: { 'message.id.window.ms': '0' } }],
  ['numbers', { partitions: 2 }],
  ['payments', { partitions: 2, settings: { 'message.id.window.ms': '5m' } }],
].map(([topic, body]) => fetch(`${url}/v1/topics/${topic}`, { method: 'POST', headers, body: JSON.stringify(body) }));
for (const answer of await Promise.all(created)) assert.equal(answer.status, 201);

const tick = () => new Promise((resolve) => setTimeout(resolve, 5));

/** What a reader gets, as it comes. */
function collect(reader) {
  const got = [];
  (async () => {
    for await (const record of reader) got.push(Number(record.value));
  })();
  return got;
}

// A runtime without WebSocket.
const { WebSocket } = globalThis;
delete globalThis.WebSocket;
await assert.rejects(new Millrace(url).send('odd', [{ value: '' }]), { name: 'NO_WEBSOCKET', message: /the option WebSocket/ });
globalThis.WebSocket = WebSocket;

// Exact numbers, bytes, headers.
const odd = { key: new Uint8Array([0, 255]), value: null, headers: [{ name: 'h', value: 'ä' }], timestampMs: 9007199254740993n };
const [{ partition, offset }] = await millrace.send('odd', [odd]);
for await (const record of millrace.subscribe({ topics: ['odd'], start: 'earliest' })) {
  assert.deepEqual(record, { ...odd, topic: 'odd', partition, offset });
  break;
}

// Who leaves a loop leaves the record in hand to the next member.
await millrace.send('odd', ['a', 'b', 'c'].map((value) => ({ value })));
async function readUntil(last) {
  const values = [];
  for await (const { value } of millrace.subscribe({ topics: ['odd'], start: 'earliest', group: 'shifts' })) {
    values.push(value);
    if (value === last) return values;
  }
}
assert.deepEqual([await readUntil('b'), await readUntil('c')], [[null, 'a', 'b'], ['b', 'c']]);

// A worker of a queue retries one record, gives up another, and leaves the last one to the next worker.
const jobs = { group: 'jobs', topics: ['odd'], fromEarliest: true };
const worked = [];
for await (const job of millrace.work(jobs)) {
  worked.push(`${job.value} ${job.deliveryCount}`);
  if (job.value === 'c') break;
  await job.renew();
  await assert.rejects(job.release(-1), RangeError);
  await (job.value === 'b' ? job.reject() : job.value === 'a' && job.deliveryCount === 1 ? job.release(0) : job.accept());
  await assert.rejects(job.accept(), { name: 'INVALID_RECORD_STATE' });
}
for await (const job of millrace.work({ ...jobs, creditRecords: 10 })) {
  worked.push(`${job.value} ${job.deliveryCount}`);
  await job.accept();
  break;
}
assert.deepEqual(worked, ['null 1', 'a 1', 'a 2', 'b 1', 'c 1', 'c 2']);
// Workers that ask for the end skip the records that exist, as a loop and with a handler.
const fromEnd = { topics: ['odd'], fromEarliest: false };
const late = [millrace.work({ ...fromEnd, group: 'late-loop' }), millrace.work({ ...fromEnd, group: 'late-handler' }, () => {})];
for (const group of ['late-loop', 'late-handler']) {
  let queue;
  while (!queue?.partitions?.length) queue = await (await fetch(`${url}/v1/queues/${group}`, { headers })).json();
  assert.equal(queue.settings['share.auto.offset.reset'], undefined);
  assert.ok(Number(queue.partitions[0].position) > 0);
}
await Promise.all(late.map((worker) => worker.stop()));
await assert.rejects(millrace.work({ ...jobs, group: 'shifts' })[Symbol.asyncIterator]().next(), { message: /not a share group/ });

// What ends a loop that waits.
const waiting = millrace.subscribe({ topics: ['odd'] });
setTimeout(() => waiting.close());
for await (const record of waiting) assert.fail(record);
await assert.rejects(millrace.subscribe({ topics: ['missing'] })[Symbol.asyncIterator]().next(), { name: 'UNKNOWN_TOPIC_OR_PARTITION' });

// A stream and a group, the second member of which joins after a restart.
const TOTAL = 3000;
const joining = { topics: ['numbers'], start: 'earliest', group: 'sums', creditRecords: 100 };
const all = collect(millrace.subscribe({ ...joining, group: undefined }));
const member = millrace.subscribe(joining);
const first = collect(member);
await millrace.send('numbers', numbers(0, 1000));
const pay = (client, value = 'paid') => client.send('payments', [{ value }], { messageId: 'payment-17' });
const [paid] = await pay(millrace);
const tokensRead = collect(millrace.subscribe({ topics: ['tokens'], start: 'earliest' }));

// Sends that nobody waits for go on through the restart, with a password as with a ticket.
const streaming = (async () => {
  const sends = [];
  for (; !restarted || millrace.connectionState !== 'connected'; await tick()) sends.push(millrace.send('tokens', numbers(sends.length, sends.length + 1)));
  return (await Promise.all(sends)).map(([{ offset }]) => Number(offset));
})();
console.log('restart');
for (let from = 1000; from < 2000; from += 100) await millrace.sendTransaction({ numbers: numbers(from, from + 100) });
while (!restarted || member.positions.length !== 2) await tick(); // until it has both partitions again
const second = collect(millrace.subscribe(joining));
while (member.positions.length !== 1) await tick(); // until it has released one
await millrace.send('numbers', numbers(2000, TOTAL));
while (all.length < TOTAL || first.length + second.length < TOTAL) await tick();
const everyNumber = numbers(0, TOTAL).map(({ value }) => Number(value));
const sorted = (list) => list.sort((a, b) => a - b);
assert.deepEqual(sorted(all), everyNumber);
assert.deepEqual(sorted([...first, ...second]), everyNumber);
const offsets = await streaming;
while (tokensRead.length < offsets.length) await tick();
assert.deepEqual([offsets, tokensRead], [[...offsets.keys()], [...offsets.keys()]]);
assert.deepEqual([paid.duplicate, await pay(millrace)], [false, [{ ...paid, duplicate: true }]]);
await assert.rejects(pay(millrace, 'other'), { name: 'MESSAGE_ID_REUSED' });
await assert.rejects(millrace.send('tokens', [{ value: '' }], { messageId: 'a' }), { name: 'INVALID_REQUEST', message: /message.id.window.ms/ });
await assert.rejects(millrace.send('payments', [{ value: '' }], { messageId: undefined }), TypeError);
console.log(`members read ${first.length} and ${second.length}`);
millrace.close();

// A token that has expired is replaced by the next one.
const withToken = new Millrace(url, { token: () => tokens.shift() });
await withToken.send('numbers', numbers(0, 1));
assert.equal(tokens.length, 0);

// Each user has its own ids, and so has each subject of its tickets.
assert.equal((await pay(withToken))[0].duplicate, false);
const backend = new Millrace(url, { user, password });
const permissions = [{ topic: 'payments', operations: ['write'] }];
for (const [subject, isDuplicate] of [['ann', false], ['bob', false], ['ann', true]]) {
  using page = new Millrace(url, { ticket: await backend.issueTicket({ subject, permissions }) });
  assert.equal((await pay(page))[0].duplicate, isDuplicate);
}

// A backend ends one ticket, or those of a subject.
const payWith = async (ticket) => {
  using page = new Millrace(url, { ticket });
  return await pay(page).then(() => 'paid', () => page.connectionState);
};
for (const [issuer, subject] of [[backend, 'eve/1 & 2'], [withToken, 'joe']]) {
  const tickets = [await issuer.issueTicket({ subject, permissions, seconds: 60 }), await issuer.issueTicket({ subject, permissions })];
  await issuer.endTickets({ ticket: tickets[0] });
  await issuer.endTickets({ ticket: tickets[0] });
  assert.deepEqual(await Promise.all(tickets.map(payWith)), ['closed', 'paid']);
  await issuer.endTickets({ subject });
  assert.equal(await payWith(tickets[1]), 'closed');
}
for (const restriction of [{ keyPrefixes: undefined }, { where: null }, { keyPrefix: ['a'] }, { keyprefixes: undefined }]) {
  await assert.rejects(backend.issueTicket({ permissions: [{ ...permissions[0], ...restriction }] }), TypeError);
}
await assert.rejects(backend.issueTicket({ permissions, seconds: 0 }), { name: 'INVALID_REQUEST' });
for (const target of [{}, { subject: undefined }, { subject: 'a', ticket: 'b' }]) await assert.rejects(backend.endTickets(target), TypeError);
await assert.rejects(backend.endTickets({ ticket: 'none' }), { name: 'AUTHENTICATION_FAILED' });
backend.close();
withToken.close();

// Who may not log in is told so.
const stranger = new Millrace(url, { user, password: 'wrong' });
await assert.rejects(stranger.send('numbers', numbers(0, 1)), { name: 'AUTHENTICATION_FAILED' });

// Records do not wait for ever, nor without bounds, for a server that is not there.
const gone = createServer().listen(0, '127.0.0.1');
await once(gone, 'listening');
const { port } = gone.address();
await once(gone.close(), 'close');
const lonely = new Millrace(`http://127.0.0.1:${port}`, { maxBlockMs: 0, bufferBytes: 10_000 });
const kept = assert.rejects(lonely.send('numbers', numbers(0, 1)), { name: 'CONNECTION_LOST' });
await assert.rejects(lonely.send('numbers', numbers(0, 1000)), { name: 'BUFFER_EXHAUSTED' });
await kept;
lonely.close();
