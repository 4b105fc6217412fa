// Pages that stay in rooms and follow one key each, until the standard input ends: node steady-pages.mjs URL PAGES. Run by 81-nodes-replaced.sh.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const [url, pages] = process.argv.slice(2);
const KEYS = 50;
const lastNumbers = Array(Number(pages)).fill(-1);

// All pages share one thread. If it is starved, they cannot reconnect within the grace period.
const stalls = monitorEventLoopDelay({ resolution: 100 });
stalls.enable();
process.on('exit', () => console.log(`the pages' longest stall was ${Math.round(stalls.max / 1e6)} ms`));

/** A socket that prints a line for each handshake. */
class LoggedSocket extends WebSocket {
  /** @param {string} text */
  send(text) {
    if (text.includes('"hello"')) console.log('hello');
    super.send(text);
  }
}

/** @type {(client: Millrace, page: number) => Promise<void>} */
async function follow(client, page) {
  for await (const { value } of client.subscribe({ topics: ['numbers'], partitions: [0], start: 'earliest', where: `key = '${key}'` })) {
    if (lastNumbers[page] >= 0) assert.equal(Number(value), lastNumbers[page] + KEYS, `page ${page}`);
    lastNumbers[page] = Number(value);
  }
}

/** @param {Millrace} client */
async function watch(client) {
  for await (const row of client.subscribe({ topics: ['presence'], start: 'earliest' })) assert.notEqual(row.value, null, `${row.key} has departed`);
}

const observer = new Millrace(url);
watch(observer);
const firstRecords = observer.subscribe({ topics: ['numbers'], partitions: [0], start: 'earliest' });
const { key } = (await firstRecords[Symbol.asyncIterator]().next()).value;
firstRecords.close();
await Promise.all(Array.from({ length: 20 }, async (_, lane) => {
  for (let page = lane; page < lastNumbers.length; page += 20) {
    const client = new Millrace(url, { WebSocket: LoggedSocket });
    await client.enter('presence', `room${page % 60}`);
    follow(client, page);
  }
}));
console.log('started');
await once(process.stdin.resume(), 'end');
assert.ok(lastNumbers[0] > 0);
assert.equal(new Set(lastNumbers).size, 1, 'some pages are behind');
console.log(`${pages} pages have read up to ${lastNumbers[0]} in order, and none has departed`);
process.exit();
