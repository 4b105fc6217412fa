// The clients of 49-crowd.sh, which obeys the lines "kill NODE" and "start NODE". Each client reads one key under a ticket of its own.
//
//   PASSWORD=... node crowd.mjs CLIENTS RATE DOWN_SECONDS URL...
import { strict as assert } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { Millrace } from '../../../src/main/resources/io/millrace/javascript/millrace.js';
import { BrowserSocket } from './socket.mjs';

const PATIENCE_MS = 120_000;
const TICKETS_AT_ONCE = 12;

/** One process cannot make thousands of handshakes within a client's timeout, so further clients wait for their ticket. */
const HANDSHAKES_AT_ONCE = 400;
const [clients, rate, downSeconds] = process.argv.slice(2, 5).map(Number);
const urls = process.argv.slice(5);
const login = { user: 'admin', password: process.env.PASSWORD };
const headers = { Authorization: `Basic ${btoa(`${login.user}:${login.password}`)}`, 'Content-Type': 'application/json' };

/** @type {Set<number>} the keys whose clients have not caught up on their present connection */
const behind = new Set();

/** @type {Set<number>} the keys whose clients are connecting */
const connecting = new Set();

/** @type {Map<number, () => void>} by key */
const waiting = new Map();

/** @type {Record<string, number>} by the name of their error */
const disconnections = {};
let [sent, received, slowestWriteMs, isWriting] = [0, 0, 0, true];

/** @type {(node: number, path: string, body?: object) => Promise<any>} */
async function call(node, path, body) {
  const response = await fetch(urls[node - 1] + path, { method: body ? 'POST' : 'GET', headers, body: JSON.stringify(body) });
  const text = await response.text();
  assert(response.ok, `${path}: ${text}`);
  return path === '/metrics' ? text : JSON.parse(text);
}

/** @type {(what: string, holds: () => unknown) => Promise<void>} */
async function awaitThat(what, holds) {
  const beganMs = Date.now();
  for (; !(await holds()); await sleep(100)) {
    assert(Date.now() - beganMs < PATIENCE_MS, `not seen: ${what}; ${behind.size} are behind, and ${received} of ${sent} records have arrived`);
  }
  console.log(`${what} after ${((Date.now() - beganMs) / 1000).toFixed(1)} s; the clients have used ${(process.cpuUsage().user / 1e6).toFixed()} s of CPU time`);
}

/** @returns {Promise<string[]>} */
async function issueTickets() {
  const tickets = [];
  await Promise.all(Array.from({ length: TICKETS_AT_ONCE }, async (_, first) => {
    for (let key = first; key < clients; key += TICKETS_AT_ONCE) {
      const scope = { topics: ['events'], operations: ['read'], seconds: 3600, keyPrefixes: [`k${key}/`] };
      tickets[key] = (await call(1, '/v1/tickets', scope)).ticket;
    }
  }));
  return tickets;
}

function admit() {
  for (const [key, giveTicket] of waiting) {
    if (connecting.size >= HANDSHAKES_AT_ONCE) return;
    waiting.delete(key);
    connecting.add(key);
    giveTicket();
  }
}

/** @type {(ticket: string, key: number) => Promise<never>} */
async function read(ticket, key) {
  const getTicket = () => new Promise((resolve) => {
    waiting.set(key, () => resolve(ticket));
    admit();
  });
  const onAttemptEnded = () => connecting.delete(key) && admit();
  const onDisconnected = ({ name }) => {
    waiting.delete(key);
    onAttemptEnded();
    behind.add(key);
    disconnections[name] = (disconnections[name] ?? 0) + 1;
  };
  behind.add(key);
  const client = new Millrace(urls, { ticket: getTicket, onDisconnected, WebSocket: BrowserSocket.bind(null, `127.1.${key >> 8}.${key & 255}`) });
  client.addEventListener('connectionstatechange', onAttemptEnded);
  let expected = 0;
  for await (const { value } of client.subscribe({ topics: ['events'], onCaughtUp: () => behind.delete(key) })) {
    assert.equal(parseInt(value), expected++, `a record of key ${key}`);
    received++;
  }
  throw new Error(`the stream of key ${key} has ended`);
}

async function write() {
  const producer = new Millrace(urls[controller - 1], login);
  const calls = [];
  for (const beganMs = Date.now(); isWriting; await sleep(50)) {
    const [nowMs, records] = [Date.now(), []];
    for (; sent <= ((nowMs - beganMs) * rate) / 1000; sent++) records.push({ key: `k${sent % clients}/`, value: String(Math.floor(sent / clients)).padEnd(256) });
    if (records.length) calls.push(producer.send('events', records).then(() => (slowestWriteMs = Math.max(slowestWriteMs, Date.now() - nowMs))));
  }
  await Promise.all(calls);
}

/** @type {(node: number) => Promise<never>} */
async function watchLease(node) {
  for (; ; await sleep(1000)) {
    const [, lapsedSeconds] = (await call(node, '/metrics')).match(/^millrace_controller_lease_lapsed_seconds (.*)/m);
    assert.equal(Number(lapsedSeconds), 0, `node ${node} has lost its lease`);
  }
}

await awaitThat('three nodes vote', async () => (await call(1, '/v1/cluster')).voters.length === 3);
await call(1, '/v1/topics/events', { partitions: 3 });
const tickets = await issueTickets();
console.log('tickets are issued');
const { controller } = await call(1, '/v1/cluster');
const victim = (controller % 3) + 1;
for (const node of [1, 2, 3]) if (node !== victim) watchLease(node);
for (const [key, ticket] of tickets.entries()) {
  while (waiting.size) await sleep(10);
  read(ticket, key);
  if (key % 1000 === 999) console.log(`${key + 1} clients have started`);
}
await awaitThat('the last is connected', () => behind.size === 0);
const writes = write();
await sleep(5_000);

console.log(`kill ${victim}`);
const caughtUp = awaitThat('all have caught up', () => disconnections.CONNECTION_LOST > clients / 6 && behind.size === 0);
await sleep(downSeconds * 1000);
console.log(`${behind.size} clients are behind`);
console.log(`start ${victim}`);
await caughtUp;
await awaitThat('the node is in sync again', async () => (await call(controller, '/v1/cluster')).underReplicatedPartitionCount === 0);
isWriting = false;
await writes;
await awaitThat(`each of ${sent} records has arrived once and in order`, () => received === sent);
assert.equal((await call(controller, '/v1/cluster')).controller, controller, 'the controller has changed');
console.log(`slowest write ${slowestWriteMs} ms; disconnections ${JSON.stringify(disconnections)}`);
process.exit(0);
