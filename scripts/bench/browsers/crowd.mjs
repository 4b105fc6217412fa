// The clients of 49-crowd.sh, which obeys the lines "kill NODE" and "start NODE". Each client reads one key under a ticket of its own.
//
//   PASSWORD=... NODES_DIR=... node crowd.mjs CLIENTS RATE DOWN_SECONDS URL...
//
// NODES_DIR has the files 1.pid to 3.pid. 49-crowd.sh describes CLIENT_MODULE and MAX_DISCONNECTIONS.
import { strict as assert } from 'node:assert';
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { cpuMicros } from './processes.mjs';
import { BrowserSocket, CLOSED } from './socket.mjs';

const { CLIENT_MODULE, MAX_DISCONNECTIONS, NODES_DIR } = process.env;
const { Millrace } = await import(CLIENT_MODULE ? pathToFileURL(CLIENT_MODULE) : '../../../src/main/resources/io/millrace/javascript/millrace.js');

const PATIENCE_MS = 120_000;
const DISCONNECTIONS_PER_SOCKET = Number(MAX_DISCONNECTIONS || 1.2);
const TICKETS_AT_ONCE = 12;

/** One process cannot make thousands of handshakes within a client's timeout, so further clients wait before their attempt begins. */
const HANDSHAKES_AT_ONCE = 400;
const [clients, rate, downSeconds] = process.argv.slice(2, 5).map(Number);
const urls = process.argv.slice(5);
const login = { user: 'admin', password: process.env.PASSWORD };
const headers = { Authorization: `Basic ${btoa(`${login.user}:${login.password}`)}`, 'Content-Type': 'application/json' };

/** @type {Set<number>} the keys whose clients have not caught up on their present connection */
const behind = new Set();

/** @type {Set<number>} the keys whose clients are connecting */
const connecting = new Set();

/** @type {Map<number, () => void>} the attempts that are due and wait for room, by key */
const waiting = new Map();

/** @type {Map<number, {url: URL, socket: BrowserSocket}[]>} the sockets that may be open, by key */
const sockets = new Map();

/** @type {Record<string, number>} by their cause */
const disconnections = {};
let [sent, received, slowestWriteMs, isWriting, isKilled] = [0, 0, 0, true, false];

/**
 * The timer that was set last. In onDisconnected it is that of the client's next attempt. Only there can a client wait without a
 * timeout: it gives up its ticket function and its sockets after some seconds.
 * @type {{onDue: (action: () => void) => void}}
 */
let newestTimer;
const { setTimeout: startTimer } = globalThis;
globalThis.setTimeout = (action, delayMs, ...words) => {
  const timer = (newestTimer = { onDue: (run) => run() });
  return startTimer(() => timer.onDue(() => action(...words)), delayMs);
};

/** @returns {Map<number, number>} the CPU time of this process and of the running nodes, by pid */
function cpuTimes() {
  const nodes = [1, 2, 3].map((node) => `${NODES_DIR}/${node}.pid`).filter(existsSync).map((file) => parseInt(readFileSync(file, 'latin1')));
  return new Map([process.pid, ...nodes].filter((pid) => existsSync(`/proc/${pid}`)).map((pid) => [pid, cpuMicros(pid)]));
}

/** @param {Map<number, number>} before */
function cpuSince(before) {
  const [load, ...nodes] = Array.from(cpuTimes(), ([pid, micros]) => ((micros - (before.get(pid) ?? 0)) / 1e6).toFixed(1));
  return `CPU time of the load ${load} s, of the running nodes ${nodes.join(' + ')} s`;
}

/** @type {(node: number, path: string, body?: object) => Promise<any>} */
async function call(node, path, body) {
  const response = await fetch(urls[node - 1] + path, { method: body ? 'POST' : 'GET', headers, body: JSON.stringify(body) });
  const text = await response.text();
  assert(response.ok, `${path}: ${text}`);
  return path === '/metrics' ? text : JSON.parse(text);
}

/** @param {string} problem */
function fail(problem) {
  console.error(problem);
  process.exit(1);
}

/** @type {(what: string, holds: () => unknown, patienceMs?: number) => Promise<void>} */
async function awaitThat(what, holds, patienceMs = PATIENCE_MS) {
  const [beganMs, cpuBefore] = [Date.now(), cpuTimes()];
  for (; !(await holds()); await sleep(100)) {
    assert(Date.now() - beganMs < patienceMs, `not seen: ${what}; ${behind.size} are behind, and ${received} of ${sent} records have arrived`);
  }
  console.log(`${what} after ${((Date.now() - beganMs) / 1000).toFixed(1)} s; ${cpuSince(cpuBefore)}`);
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
  for (const [key, attempt] of waiting) {
    if (connecting.size >= HANDSHAKES_AT_ONCE) return;
    waiting.delete(key);
    connecting.add(key);
    attempt();
  }
}

/** @type {(key: number, attempt: () => void) => void} */
function pace(key, attempt) {
  waiting.set(key, attempt);
  admit();
}

/** @param {Error} error */
function countDisconnection({ name, message }) {
  const text = message.replace(/wss:\/\/([^/]+)\S*/, (url, host) => (isKilled && urls[victim - 1].endsWith(host) ? 'the killed node:' : 'a living node:'));
  const cause = `${isKilled ? '' : 'before the kill, '}${name}, ${text}`;
  disconnections[cause] = (disconnections[cause] ?? 0) + 1;
}

/** @type {(ticket: string, key: number) => Promise<never>} */
async function read(ticket, key) {
  let isConnected = false;
  const onAttemptEnded = () => connecting.delete(key) && admit();
  const onDisconnected = (error) => {
    newestTimer.onDue = (attempt) => pace(key, attempt);
    isConnected = false;
    behind.add(key);
    countDisconnection(error);
    onAttemptEnded();
  };
  function WebSocket(url, protocols) {
    if (!isConnected && !connecting.has(key)) fail('a client has connected without waiting for its turn');
    const socket = new BrowserSocket(`127.1.${key >> 8}.${key & 255}`, url, protocols);
    sockets.set(key, [...(sockets.get(key) ?? []).filter((each) => each.socket.readyState !== CLOSED), { url, socket }]);
    return socket;
  }
  behind.add(key);
  const client = new Millrace(urls, { ticket: () => ticket, reuseTicket: true, onDisconnected, WebSocket });
  client.addEventListener('connectionstatechange', () => (isConnected = client.connectionState === 'connected') && onAttemptEnded());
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
process.on('exit', () => Object.entries(disconnections).forEach(([cause, count]) => console.log(`${count} disconnections: ${cause}`)));
tickets.forEach((ticket, key) => pace(key, () => {
  read(ticket, key);
  if (key % 1000 === 999) console.log(`${key + 1} clients have started`);
}));
// Three times as many clients connect here as after the kill.
await awaitThat('all are connected', () => waiting.size === 0 && behind.size === 0, urls.length * PATIENCE_MS);
const writes = write();
await sleep(5_000);

const lost = [...sockets.values()].flat().filter(({ url, socket }) => socket.readyState !== CLOSED && urls[victim - 1].endsWith(url.host));
assert(lost.length > clients / 6, `node ${victim} has only ${lost.length} sockets`);
isKilled = true;
console.log(`kill ${victim}`);
const caughtUp = awaitThat('all have caught up', () => behind.size === 0 && lost.every(({ socket }) => socket.readyState === CLOSED));
await sleep(downSeconds * 1000);
console.log(`${behind.size} clients are behind`);
console.log(`start ${victim}`);
await caughtUp;
await awaitThat('the node is in sync again', async () => (await call(controller, '/v1/cluster')).underReplicatedPartitionCount === 0);
isWriting = false;
await writes;
await awaitThat(`each of ${sent} records has arrived once and in order`, () => received === sent);
assert.equal((await call(controller, '/v1/cluster')).controller, controller, 'the controller has changed');
const total = Object.values(disconnections).reduce((sum, count) => sum + count, 0);
console.log(`slowest write ${slowestWriteMs} ms; ${total} disconnections for ${lost.length} lost sockets, ${(total / lost.length).toFixed(2)} for each`);
assert(total <= DISCONNECTIONS_PER_SOCKET * lost.length, `expected at most ${DISCONNECTIONS_PER_SOCKET} disconnections for each lost socket`);
process.exit(0);
