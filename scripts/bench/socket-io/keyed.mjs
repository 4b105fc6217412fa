// The load of "socket-io.sh keyed". The readers are plain WebSockets for both systems, and the writer is each system's own client.
//
//   NODE_PATH=... node keyed.mjs socket.io|millrace SOCKETS RATE WARM_UP_SECONDS MEASURED_SECONDS URL SERVER_PID...
import { Millrace } from '../../../src/main/resources/io/millrace/javascript/millrace.js';
import { residentBytes } from '../browsers/processes.mjs';
import { BrowserSocket } from '../browsers/socket.mjs';
import { connectWriter, startCpuClock, Traffic, VALUE_BYTES } from './traffic.mjs';

const CONNECTING_SOCKETS = 50;
const system = process.argv[2];
const [sockets, rate, warmUpSeconds, measuredSeconds] = process.argv.slice(3, 7).map(Number);
const [url, ...pids] = process.argv.slice(7);

/** The beginnings of Socket.IO's text frames. */
const [OPEN, PING, PONG, CONNECT, EVENT] = ['0', '2', '3', '40', '42'];

/** @type {(key: number, path: string, protocol: string) => BrowserSocket} */
function open(key, path, protocol) {
  const socket = new BrowserSocket(`127.1.${key >> 8}.${key & 255}`, new URL(url + path), [protocol]);
  socket.onclose = ({ code, reason }) => {
    throw new Error(`the socket of key ${key} was closed with ${code}: ${reason}`);
  };
  return socket;
}

/** @type {Record<string, {writer: () => Promise<import('./traffic.mjs').Send>, read: (key: number, onReady: () => void) => void}>} */
const SYSTEMS = {
  'socket.io': {
    writer: () => connectWriter(url),
    read(key, onReady) {
      const socket = open(key, '/socket.io/?EIO=4&transport=websocket', 'socket.io');
      socket.onmessage = ({ data }) => {
        if (data.startsWith(EVENT)) traffic.receive(key, JSON.parse(data.slice(EVENT.length))[1]);
        else if (data === PING) socket.send(PONG);
        else if (data.startsWith(OPEN)) socket.send(CONNECT + JSON.stringify({ room: `k${key}` }));
        else if (data.startsWith(CONNECT)) onReady();
        else throw new Error(`the socket of key ${key} got ${data}`);
      };
    },
  },
  millrace: {
    async writer() {
      const client = new Millrace(url);
      return (records) => client.send('events', records);
    },
    read(key, onReady) {
      open(key, `/v1/topics/events?where=key = 'k${key}'`, 'millrace.json.v1').onmessage = ({ data }) => {
        if (data.startsWith('{"type":"records"')) for (const { value } of JSON.parse(data).records) traffic.receive(key, value);
        else if (data.startsWith('{"type":"caughtUp"')) onReady();
      };
    },
  },
};

const { writer, read } = SYSTEMS[system];
const traffic = new Traffic(sockets, await writer());
let nextKey = 0;
await Promise.all(Array.from({ length: CONNECTING_SOCKETS }, async () => {
  while (nextKey < sockets) await new Promise((onReady) => read(nextKey++, onReady));
}));
for (const share of [0.2, 0.5, 1]) await traffic.write(share * rate, warmUpSeconds / 3);
await traffic.drain();

traffic.latenciesMs = [];
const [beganMs, cpuSeconds] = [performance.now(), startCpuClock([process.pid, ...pids])];
await traffic.write(rate, measuredSeconds);
await traffic.drain();
const [load, ...servers] = cpuSeconds();
const latenciesMs = traffic.latenciesMs.sort((a, b) => a - b);
const [p50, p99] = [0.5, 0.99].map((share) => latenciesMs[Math.floor(latenciesMs.length * share)].toFixed(1));
const gigabytes = (latenciesMs.length * VALUE_BYTES) / 1e9;
console.log(`${system}, ${sockets} sockets, ${rate} records/s: ${Math.round((latenciesMs.length * 1000) / (traffic.lastArrivalMs - beganMs))} arrived each second`);
console.log(`  CPU s/GB of the servers ${servers.map((seconds) => Math.round(seconds / gigabytes)).join(' + ')}, of the load ${Math.round(load / gigabytes)}`);
console.log(`  latency p50 ${p50} ms, p99 ${p99} ms; resident MB ${pids.map((pid) => Math.round(residentBytes(pid) / 1e6)).join(' + ')}`);
console.log(`  ${traffic}`);
process.exit(0);
