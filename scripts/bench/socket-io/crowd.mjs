// The load of "socket-io.sh crowd": instances of Socket.IO's client, each in a room of its own. The last server gets the signal.
// Its clients then go to the other servers without a delay, as through a load balancer that knows of the failure at once.
//
//   NODE_PATH=... node crowd.mjs CLIENTS RATE SIGNAL "URL..." "REDIS_PID SERVER_PID..."
import { setTimeout as sleep } from 'node:timers/promises';
import { BrowserSocket } from '../browsers/socket.mjs';
import { connectWriter, io, startCpuClock, Traffic, WebSocketTransport } from './traffic.mjs';

/** The same as in browsers/crowd.mjs. */
const HANDSHAKES_AT_ONCE = 400;
const PATIENCE_MS = 90_000;
const [clients, rate] = process.argv.slice(2, 4).map(Number);
const signal = process.argv[4];
const [urls, pids] = process.argv.slice(5).map((list) => list.split(' '));
const traffic = new Traffic(clients, await connectWriter(urls[0]));

/** The clients that are due to connect, and those that are connecting. */
const [waiting, connecting] = [new Set(), new Set()];
let [disconnections, recoveries] = [0, 0];

function admit() {
  for (const client of waiting) {
    if (connecting.size >= HANDSHAKES_AT_ONCE) return;
    waiting.delete(client);
    connecting.add(client);
    client.connect();
  }
}

/** @param {number} key */
function newClient(key) {
  class Transport extends WebSocketTransport {
    /** @param {string} uri */
    createSocket(uri) {
      const { pathname, search } = new URL(uri);
      const url = new URL(urls[key % urls.length].replace('https', 'wss') + pathname + search);
      return new BrowserSocket(`127.1.${key >> 8}.${key & 255}`, url, ['socket.io']);
    }
  }
  const client = io(urls[0], { transports: [Transport], auth: { room: `k${key}` }, forceNew: true, autoConnect: false, reconnection: false });
  const onLost = () => {
    disconnections++;
    connecting.delete(client);
    waiting.add(client);
    setImmediate(admit);
  };
  return client.on('record', (value) => traffic.receive(key, value)).on('disconnect', onLost).on('connect_error', onLost).on('connect', () => {
    recoveries += Number(Boolean(client.recovered));
    connecting.delete(client);
    admit();
  });
}

/**
 * Says when all clients are connected, or how many are not after PATIENCE_MS. Returns whether all are.
 * @param {number} lostSockets the disconnections to wait for first
 */
async function awaitClients(lostSockets) {
  const [beganMs, cpuSeconds] = [Date.now(), startCpuClock([process.pid, ...pids])];
  const isDone = () => disconnections >= lostSockets && waiting.size + connecting.size === 0;
  while (!isDone() && Date.now() - beganMs < PATIENCE_MS) await sleep(100);
  const [load, redis, ...servers] = cpuSeconds().map((seconds) => seconds.toFixed(1));
  console.log(`${clients - waiting.size - connecting.size} of ${clients} clients are connected after ${((Date.now() - beganMs) / 1000).toFixed(1)} s; `
    + `CPU time of the load ${load} s, of Redis ${redis} s, of the running servers ${servers.join(' + ')} s`);
  return isDone();
}

for (let key = 0; key < clients; key++) waiting.add(newClient(key));
admit();
if (!(await awaitClients(0))) process.exit(1);
const writing = new AbortController();
const writes = traffic.write(rate, Infinity, writing.signal);
await sleep(1000 * (clients / rate + 1)); // A client that has had no record has no offset to resume from.

const lostSockets = Math.floor(clients / urls.length);
urls.pop();
process.kill(Number(pids.pop()), signal);
const areAllBack = await awaitClients(lostSockets);
writing.abort();
await writes;
console.log(`${signal}: ${disconnections} disconnections for ${lostSockets} lost sockets; ${recoveries} clients have recovered their session`);
if (!areAllBack) process.exit(1);
await traffic.drain();
console.log(`${traffic}`);
process.exit(0);
