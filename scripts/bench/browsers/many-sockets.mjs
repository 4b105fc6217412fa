// The load of many-sockets.sh. It starts the readers, writes to their keys in turn, and prints what the nodes need for that.
//
//   node many-sockets.mjs url|client SOCKETS RATE WARM_UP_SECONDS MEASURED_SECONDS HTTP_PORT:BUS_PORT:PID...
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Millrace } from '../../../src/main/resources/io/millrace/javascript/millrace.js';
import { cpuMicros, directBytes, liveHeapBytes, outputOf, residentBytes } from './processes.mjs';

const SOCKETS_PER_PROCESS = 15_000;
const VALUE_BYTES = 256;
const PATIENCE_MS = 120_000;
const kind = process.argv[2];
const [sockets, rate, warmUpSeconds, measuredSeconds] = process.argv.slice(3, 7).map(Number);
const nodes = process.argv.slice(7).map((node) => node.split(':')).map(([port, busPort, pid]) => ({ url: `http://127.0.0.1:${port}`, busPort, pid }));
const urls = nodes.map(({ url }) => url);
const producer = new Millrace(urls);
let sent = 0;

/** @type {(numbers: number[]) => number} */
const sum = (numbers) => numbers.reduce((all, each) => all + each, 0);

/** @type {(name: string, figure: number) => void} */
const report = (name, figure) => console.log(`${name}: ${Number(figure.toFixed(1))}`);

/**
 * The sum over all nodes. They are asked in turn, since each pauses for its answer.
 * @param {(pid: string) => number | Promise<number>} measure
 */
async function ofNodes(measure) {
  let total = 0;
  for (const { pid } of nodes) total += await measure(pid);
  return total;
}

const memory = async () => ({ resident: await ofNodes(residentBytes), direct: await ofNodes(directBytes), heap: await ofNodes(liveHeapBytes) });

async function busBytes() {
  const connections = await outputOf('ss', '-Htin', nodes.map(({ busPort }) => `sport = :${busPort}`).join(' or '));
  return sum(Array.from(connections.matchAll(/bytes_(?:acked|received):(\d+)/g), ([, bytes]) => Number(bytes)));
}

function startReaders() {
  const count = Math.ceil(sockets / SOCKETS_PER_PROCESS);
  return Promise.all(Array.from({ length: count }, async (_, at) => {
    const [firstKey, endKey] = [at, at + 1].map((part) => Math.round((sockets * part) / count));
    const child = fork(new URL('keyed-readers.mjs', import.meta.url), [JSON.stringify({ kind, urls, firstKey, endKey })]);
    await once(child.on('exit', () => process.exit(1)), 'message');
    return child;
  }));
}

/** @type {(seconds: number, perSecond?: number) => Promise<void>} */
async function write(seconds, perSecond = rate) {
  const [beganMs, first] = [Date.now(), sent];
  const calls = [];
  while (sent - first < Math.floor(seconds * perSecond)) {
    await sleep(10);
    const due = first + Math.floor(Math.min(seconds, (Date.now() - beganMs) / 1000) * perSecond);
    const records = [];
    for (; sent < due; sent++) {
      const dueMs = Math.round(beganMs + ((sent - first) * 1000) / perSecond);
      records.push({ key: `k${sent % sockets}`, value: `${Math.floor(sent / sockets)} ${dueMs} `.padEnd(VALUE_BYTES, 'x') });
    }
    if (records.length) calls.push(producer.send('events', records));
  }
  await Promise.all(calls);
}

/** Waits until the readers have every record, and returns the sorted latencies since the last call. */
async function awaitReaders() {
  const deadlineMs = Date.now() + PATIENCE_MS;
  for (let latenciesMs = []; ; await sleep(100)) {
    readers.forEach((child) => child.send('count'));
    const counts = (await Promise.all(readers.map((child) => once(child, 'message')))).map(([count]) => count);
    latenciesMs = latenciesMs.concat(...counts.map((each) => each.latenciesMs));
    const received = sum(counts.map((each) => each.received));
    if (received === sent) return { latenciesMs: latenciesMs.sort((a, b) => a - b), disconnected: sum(counts.map((each) => each.disconnected)) };
    if (Date.now() > deadlineMs) throw new Error(`the readers have ${received} of ${sent} records`);
  }
}

/**
 * The nodes' microseconds of CPU time for each socket and second of an activity.
 * @param {() => Promise<unknown>} activity
 */
async function cpuOf(activity) {
  const [before, beganMs] = [await ofNodes(cpuMicros), Date.now()];
  await activity();
  return (((await ofNodes(cpuMicros)) - before) * 1000) / (Date.now() - beganMs) / sockets;
}

const empty = await memory();
const connectingMs = Date.now();
const readers = await startReaders();
report(`seconds to connect ${sockets} sockets`, (Date.now() - connectingMs) / 1000);
for (const share of [0.03, 0.2, 0.5, 1]) await write(warmUpSeconds / 4, share * rate);
await awaitReaders();
const busBefore = await busBytes();
report(`µs of CPU time for a socket and second, at ${rate} records/s`, await cpuOf(() => write(measuredSeconds)));
const steady = await awaitReaders();
report('bytes between nodes for a record', ((await busBytes()) - busBefore) / rate / measuredSeconds);
for (const percent of [50, 99]) report(`p${percent} latency in ms`, steady.latenciesMs[Math.floor((steady.latenciesMs.length * percent) / 100)]);

if (kind === 'client' && nodes.length > 1) {
  process.kill(Number(nodes.at(-1).pid), 'SIGTERM');
  await write(Math.max(measuredSeconds, (3 * sockets) / rate));
  const { latenciesMs, disconnected } = await awaitReaders();
  report('reconnections after a node has stopped', disconnected - steady.disconnected);
  report('longest latency meanwhile in ms', latenciesMs.at(-1));
} else {
  await sleep(6_000); // The last progress messages.
  report('µs of CPU time for a socket and second, without records', await cpuOf(() => sleep(measuredSeconds * 1000)));
  for (const [name, bytes] of Object.entries(await memory())) report(`${name} bytes for a socket`, (bytes - empty[name]) / sockets);
}
console.log(`each of ${sent} records has reached its socket once and in order`);
process.exit(0);
