// Presence on one node with a heap of 256 MB: node presence-load.mjs connections|churn. Run by scripts/full.d/48-presence.sh.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Millrace } from 'millrace';
import { isTolerable } from '../../scripts/lib/speed.mjs'; // From target/chat, where this file runs.
import { admin, pidOf, say, startNode, until, urlOf } from './site.mjs';

const [PAGES, ROOMS, ROUNDS, TICK_MS] = [5_000, 500, 5, 10];
const VISITS = Number(process.env.VISITS ?? 1_000_000);
const roomOf = (number) => `room${number % ROOMS}`;
const create = (topic) => admin(`/v1/topics/${topic}`, { settings: { 'presence.enable': true } });

async function repeat(count, atOnce, action) {
  let next = 0;
  await Promise.all(Array.from({ length: atOnce }, async (_, lane) => {
    while (next < count) await action(next++, lane);
  }));
}

/** Resolves with a room's rows once they are complete, and keeps them current. */
const open = (client, topic, room) => new Promise((resolve) => {
  const rows = new Map();
  const reader = client.subscribe({ topics: [topic], start: 'table', where: `key STARTS WITH '${room}/@'`, onCaughtUp: () => resolve({ rows, reader }) });
  (async () => {
    for await (const { key, value } of reader) rows[value === null ? 'delete' : 'set'](key, value);
  })();
});

function sayHeap() {
  const histogram = execFileSync('jcmd', [pidOf(1), 'GC.class_histogram'], { encoding: 'utf8', maxBuffer: 1 << 26 });
  say(`live heap: ${Math.round(/Total +\d+ +(\d+)/.exec(histogram)[1] / 2 ** 20)} MiB`);
}

async function connections() {
  await create('presence');
  const pages = [];
  await repeat(PAGES, 20, async (number) => {
    const own = [`${roomOf(number)}/`];
    const { ticket } = await admin('/v1/tickets', { subject: `user${number}`, seconds: 3_600, topics: ['presence'], operations: ['read', 'write'], keyPrefixes: own, writeKeyPrefixes: own });
    const client = new Millrace(urlOf(1), { ticket, onDisconnected: assert.ifError });
    pages[number] = { client, me: await client.enter('presence', roomOf(number), { typing: false }), ...(await open(client, 'presence', roomOf(number))) };
    if (number % 1_000 === 0) say(`${number} pages`);
  });
  await repeat(PAGES, 20, (number) => pages[number].me.update({ typing: true }));
  await until(() => pages.every(({ rows }) => [...rows.values()].filter((value) => JSON.parse(value).typing).length === PAGES / ROOMS));
  assert.equal((await admin('/v1/connections')).count, PAGES);
  say(`${PAGES} pages in ${ROOMS} rooms see each other type`);
  sayHeap();
  for (const { client } of pages) client.close();
  await until(() => admin('/v1/topics/presence/rows').then(({ rows, more }) => !rows.length && !more));
  say('all have left');
}

/** Opens all rooms of both topics in turns, and returns the ratio of the broker's median CPU times. */
async function compare(client, what) {
  const cpuMs = () => readFileSync(`/proc/${pidOf(1)}/stat`, 'utf8').split(' ').slice(13, 15).reduce((sum, ticks) => sum + ticks * TICK_MS, 0);
  const costs = { fresh: [], used: [] };
  for (let round = 0; round < ROUNDS; round++) {
    for (const [topic, all] of Object.entries(costs)) {
      const beforeMs = cpuMs();
      await repeat(ROOMS, 10, async (number) => {
        const { rows, reader } = await open(client, topic, roomOf(number));
        assert.equal(rows.size, PAGES / ROOMS);
        reader.close();
      });
      all.push((cpuMs() - beforeMs) / ROOMS);
    }
  }
  const [fresh, used] = Object.values(costs).map((all) => all.sort((one, other) => one - other)[ROUNDS >> 1]);
  say(`${what}: ms of CPU for each room ${JSON.stringify(costs)}, ratio ${(used / fresh).toFixed(2)}`);
  return used / fresh;
}

async function churn() {
  const connect = (length) => Array.from({ length }, () => new Millrace(urlOf(1), { onDisconnected: assert.ifError }));
  for (const topic of ['fresh', 'used']) {
    await create(topic);
    const clients = connect(PAGES / 100);
    await repeat(PAGES, 100, (number) => clients[number % clients.length].enter(topic, roomOf(number), { typing: false }, { subject: `user${number}` }));
  }
  const visitors = connect(5);
  await compare(visitors[0], 'at first');
  await repeat(VISITS, 100 * visitors.length, async (number, lane) => {
    await (await visitors[lane % visitors.length].enter('used', roomOf(number), { typing: false }, { subject: `guest${number}` })).leave();
    if (number % 100_000 === 0) say(`${number} visits`);
  });
  const ratios = [await compare(visitors[0], `after ${VISITS} visits`), await compare(visitors[0], 'once more')];
  say(`the log has ${(await admin('/v1/topics/used')).partitions.map(({ sizeBytes }) => sizeBytes)} bytes`);
  sayHeap();
  assert.ok(isTolerable('the CPU time of a used room, by that of a fresh one', Math.max(...ratios), 'at-most', 2));
}

await startNode(1, [], process.argv[2] === 'churn' ? 'open' : 'enforce');
await { connections, churn }[process.argv[2]]();
process.exit(0);
