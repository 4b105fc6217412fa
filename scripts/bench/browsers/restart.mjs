// Many instances of millrace.js with its default settings, each from a loopback address of its own. They connect, read the topic
// "events", and reconnect after a restart of the broker. Run by fan-out.sh, which answers the line "restart" with "ready".
//
//   node restart.mjs PORT BROKER_PID CLIENTS RATE SIZE STEADY_SECONDS
//
// RATE applies during STEADY_SECONDS. While the broker is down, one event a second becomes due, and a client has caught up when it has them all.
// No more become due while clients connect, because reading them would take half of this process's time.
// The exit code is 1 if a client gives up, misses an event, gets one twice, or has not caught up after a minute.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Millrace } from '../../../src/main/resources/io/millrace/javascript/millrace.js';
import { cpuMicros } from './processes.mjs';
import { BrowserSocket } from './socket.mjs';

const PATIENCE_SECONDS = 60;

/** The clients that make their first connection at one time. With all at once, this process is too slow for the broker's handshake timeout. */
const CONNECTING_CLIENTS = 250;
const [port, brokerPid, ...numbers] = process.argv.slice(2);
const [clients, rate, size, steadySeconds] = numbers.map(Number);
const received = new Array(clients).fill(0);
let due = 0;
let sent = 0;
let pace;

/** The numbers of failed attempts and lost connections, by cause. */
const failures = new Map();

const seconds = () => performance.now() / 1000;
const deliveries = () => received.reduce((sum, count) => sum + count);

/** @param {number} perSecond */
function setRate(perSecond) {
  clearInterval(pace);
  pace = setInterval(() => due++, 1000 / perSecond);
}

const brokerCpuSeconds = () => cpuMicros(brokerPid) / 1e6;

/** @param {number} number of the client */
function connect(number) {
  const WebSocket = BrowserSocket.bind(null, `127.1.${number >> 8}.${number & 255}`);
  const onDisconnected = ({ message }) => failures.set(message, (failures.get(message) ?? 0) + 1);
  return new Millrace(`https://127.0.0.1:${port}`, { WebSocket, onDisconnected });
}

/** @param {number} number of the client; another starts when it has connected */
async function consume(number) {
  if (number >= clients) return;
  const client = connect(number);
  client.addEventListener('connectionstatechange', () => consume(number + CONNECTING_CLIENTS), { once: true });
  const next = [];
  for await (const { partition, offset } of client.subscribe({ topics: ['events'], start: 'earliest' })) {
    if (offset !== (next[partition] ?? 0n)) throw new Error(`client ${number} got offset ${offset}, expected ${next[partition] ?? 0}`);
    next[partition] = offset + 1n;
    received[number]++;
  }
  throw new Error(`the stream of client ${number} has ended`);
}

/**
 * Sends events with a new client, which has no backoff to wait for.
 * @returns {Promise<() => Promise<void>>} the function that stops it
 */
async function produce() {
  const producer = connect(clients);
  const sendDue = () => Promise.all(Array.from({ length: due - sent }, () => producer.send('events', [{ value: String(sent++).padEnd(size, 'x') }])));
  due++;
  let acknowledged = await sendDue();
  const timer = setInterval(() => (acknowledged = Promise.all([acknowledged, sendDue()])), 10);
  return async () => {
    clearInterval(timer);
    await acknowledged;
    producer.close();
  };
}

/**
 * @param {() => void} begin
 * @returns {Promise<number[]>} the seconds until half of the clients have caught up, and until all have; this process's CPU seconds
 */
async function catchUp(begin) {
  const [began, cpuBefore, wanted] = [seconds(), process.cpuUsage(), due];
  failures.clear();
  begin();
  let half;
  for (let behind = clients; behind > 0; ) {
    if (seconds() - began > PATIENCE_SECONDS) throw new Error(`${behind} clients have not caught up: ${[...failures].join('; ')}`);
    await sleep(20);
    behind = received.filter((count) => count < wanted).length;
    if (behind <= clients / 2) half ??= seconds() - began;
  }
  for (const [cause, count] of failures) console.error(`restart.mjs: ${count} retries after ${cause}`);
  const { user, system } = process.cpuUsage(cpuBefore);
  return [half, seconds() - began, (user + system) / 1e6];
}

process.stdin.on('end', () => process.exit(1)).resume();
const stopProducing = await produce();
const [firstHalf, first, firstCpu] = await catchUp(() => Array.from({ length: CONNECTING_CLIENTS }, (_, number) => consume(number)));

setRate(rate);
await sleep(steadySeconds * 500);
const [cpuBefore, deliveriesBefore] = [brokerCpuSeconds(), deliveries()];
await sleep(steadySeconds * 500);
const cpuPerGb = (brokerCpuSeconds() - cpuBefore) / (((deliveries() - deliveriesBefore) * size) / 1e9);

setRate(1);
await stopProducing();
const stopped = seconds();
console.log('restart');
await once(process.stdin, 'data');
const down = seconds() - stopped;
clearInterval(pace);
due++;
const [againHalf, again, againCpu] = await catchUp(produce);

const figures = {
  'first connecting s': first,
  'reconnecting s': again,
  'reconnecting by first connecting': again / first,
  'stop and start s': down,
  'first connecting, half of the clients s': firstHalf,
  'reconnecting, half of the clients s': againHalf,
  'first connecting, clients CPU s': firstCpu,
  'reconnecting, clients CPU s': againCpu,
  'broker CPU s/GB': cpuPerGb,
};
console.log('figures', Object.keys(figures).join('\t'));
console.log('result', Object.values(figures).map((figure) => figure.toFixed(2)).join('\t'));
process.exit(0);
