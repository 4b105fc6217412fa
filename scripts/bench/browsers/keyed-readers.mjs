// One load process of many-sockets.mjs. Each of its sockets reads one key, and fails unless that key's records come once and in order.
import { Millrace } from '../../../src/main/resources/io/millrace/javascript/millrace.js';
import { BrowserSocket } from './socket.mjs';

const CONNECTING_SOCKETS = 50;
const { kind, urls, firstKey, endKey } = JSON.parse(process.argv[2]);
let received = 0;
let disconnected = 0;

/** @type {number[]} */
const latenciesMs = [];

/** @type {(key: number) => (value: string) => void} */
function newReceiver(key) {
  let expected = 0;
  return (value) => {
    const [number, dueMs] = value.split(' ', 2).map(Number);
    if (number !== expected) throw new Error(`key ${key} got its record ${number}, expected ${expected}`);
    expected++;
    received++;
    latenciesMs.push(Date.now() - dueMs);
  };
}

/** @param {number} key */
const socketOf = (key) => BrowserSocket.bind(null, `127.${1 + (key >> 16)}.${(key >> 8) & 255}.${key & 255}`);

/** @type {Record<string, (key: number, onCaughtUp: () => void) => unknown>} */
const READERS = {
  url(key, onCaughtUp) {
    const receive = newReceiver(key);
    const socket = new (socketOf(key))(new URL(`${urls[key % urls.length]}/v1/topics/events?where=key = 'k${key}'`), ['millrace.json.v1']);
    socket.onclose = ({ code, reason }) => {
      throw new Error(`the socket of key ${key} was closed with ${code}: ${reason}`);
    };
    socket.onmessage = ({ data }) => {
      if (data.startsWith('{"type":"caughtUp"')) onCaughtUp();
      else if (data.startsWith('{"type":"records"')) for (const { value } of JSON.parse(data).records) receive(value);
    };
  },
  async client(key, onCaughtUp) {
    const receive = newReceiver(key);
    const client = new Millrace(urls, { WebSocket: socketOf(key) });
    const records = client.subscribe({ topics: ['events'], where: `key = 'k${key}'`, onCaughtUp });
    client.addEventListener('connectionstatechange', () => (disconnected += Number(client.connectionState === 'reconnecting')));
    for await (const { value } of records) receive(value);
    throw new Error(`the stream of key ${key} has ended`);
  },
};

process.on('disconnect', () => process.exit());
process.on('message', () => process.send({ received, disconnected, latenciesMs: latenciesMs.splice(0) }));
let nextKey = firstKey;
await Promise.all(Array.from({ length: CONNECTING_SOCKETS }, async () => {
  while (nextKey < endKey) await new Promise((onCaughtUp) => READERS[kind](nextKey++, onCaughtUp));
}));
process.send('connected');
