// The clients of 80-split.sh other than Java's: clients.mjs FOLDER MODULE HTTP_ADDRESSES TCP_ADDRESSES LAG_MS [released]
// MODULE is the JavaScript client. With "released", only its writer, its subscription and its group run.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { awaitSignal, has, named, note } from './folder.mjs';
import { events, follow, webSocket } from './urls.mjs';
import { KEYS, writeOverHttp, writeWithClient, writeWithCommand } from './writers.mjs';

const TOPIC = 'orders';

/** A reader that lags must not prefetch, or the broker would see it as caught up. */
const LAGGING = { creditRecords: 50 };

const [module, httpAddresses, tcpAddresses, lagMs, released] = process.argv.slice(3);
const { Millrace } = await import(module);
const nodes = httpAddresses.split(',').map((address) => `http://${address}`);
const urls = nodes.map((node) => `${node}/v1/topics/${TOPIC}`);
const connect = () => new Millrace(nodes, { clientId: 'javascript' });

/** The readers that have not caught up yet. A group has once any member has. */
const behind = new Set();

/**
 * Announces a reader, and returns its handler. One that lags waits until a record is as old as the lag, or the writers have stopped.
 * @param {string} name
 * @param {{member?: number, keys?: string[], lags?: boolean}} [options]
 */
function handlerOf(name, { member = 0, keys = [], lags = name.endsWith('-lagging') } = {}) {
  note(`${name}.reader`, ...keys);
  return async (/** @type {Record<string, any>} */ { partition, offset, key, value }) => {
    const dueMs = lags ? Number(value.split(' ')[1]) + Number(lagMs) : 0;
    while (Date.now() < dueMs && !has('stop')) await sleep(Math.min(dueMs - Date.now(), 500));
    note(`${name}.read`, Date.now(), member, partition, offset, key, value);
  };
}

/** @type {(name: string, options?: object) => any} */
function subscribe(name, options) {
  behind.add(name);
  const onGap = (gap) => assert.fail(`${name} has a gap in partition ${gap.partition}: ${gap.cause}`);
  return connect().subscribe({ topics: [TOPIC], onGap, onCaughtUp: () => behind.delete(name), ...options });
}

/** @type {(name: string, options?: object, member?: number) => Promise<void>} */
async function read(name, options = {}, member = 0) {
  const handle = handlerOf(name, { member });
  for await (const record of subscribe(name, options)) await handle(record);
  assert.fail(`${name} has ended`);
}

/**
 * The group starts at the latest offset, so it would skip the first records of a partition that it took for an old one.
 * @type {(name: string, members: number, options?: object) => void}
 */
function join(name, members, options) {
  for (let member = 0; member < members; member++) read(name, { group: name, ...options }, member);
}

/** One reader takes a token before the first split, and resumes after the last. Another then starts from the beginning. */
async function readAfterwards() {
  const handle = handlerOf('javascript-resumed');
  const first = subscribe('javascript-resumed');
  let resumeToken;
  for await (const record of first) {
    await handle(record);
    resumeToken = first.resumeToken;
    if (has('take-tokens')) break;
  }
  note('javascript.token', resumeToken);
  await awaitSignal('afterwards');
  read('javascript-resumed', { resumeToken, start: 'resume' });
  read('javascript-afterwards', { start: 'earliest' });
}

/**
 * Follows the history of each key, page by page.
 * @param {string} name
 * @param {string[]} keys
 * @param {number} limit
 */
function followHistories(name, keys, limit) {
  const handle = handlerOf(name, { keys });
  const millrace = connect();
  keys.forEach(async (key) => {
    for (let position = { direction: 'forward' }; ;) {
      const page = await millrace.history(TOPIC, key, { ...position, limit });
      assert.deepEqual(page.gaps, []);
      for (const record of page.records) await handle(record);
      position = { after: page.next };
      if (!page.more) await sleep(500);
    }
  });
}

/** @param {string[]} keys */
async function readHistoriesBackward(keys) {
  const handle = handlerOf('history-afterwards', { keys });
  await awaitSignal('afterwards');
  const millrace = connect();
  for (const key of keys) {
    const pages = [await millrace.history(TOPIC, key)];
    while (pages.at(-1).more) pages.push(await millrace.history(TOPIC, key, { before: pages.at(-1).next }));
    for (const record of pages.flatMap((page) => page.records).reverse()) await handle(record);
  }
}

/** Notes the commits of the groups, which say what they may get again. */
async function watchCommits() {
  for (; ; await sleep(1000)) {
    for (const group of named('.reader').filter((name) => name.includes('-group'))) {
      const reply = await (await fetch(`${nodes[0]}/v1/groups/${group}`)).json();
      for (const { partition, position } of reply.partitions ?? []) if (position !== null) note(`${group}.commits`, Date.now(), partition, position);
    }
  }
}

writeWithClient(connect(), TOPIC);
read('javascript');
join('javascript-group', 4);
watchCommits();
if (!released) {
  writeOverHttp(urls);
  writeWithCommand(tcpAddresses, TOPIC);
  read('javascript-lagging', LAGGING);
  join('javascript-group-lagging', 2, LAGGING);
  for (const [suffix, awayMs] of [['', 0], ['-lagging', Number(lagMs) + 1000]]) {
    follow(webSocket, urls, awayMs, handlerOf(`websocket${suffix}`, { lags: false }));
    follow(events, urls.toReversed(), awayMs, handlerOf(`events${suffix}`, { lags: false }));
  }
  // The timestamps of these keys run backward.
  const keys = Array.from({ length: KEYS }, (_, at) => `java-${at}`);
  followHistories('history', keys.slice(0, 4), 50);
  followHistories('history-lagging', keys.slice(0, 4), 5);
  readHistoriesBackward(keys);
  readAfterwards();
}
while (behind.size) await sleep(50);
note('javascript.ready');
