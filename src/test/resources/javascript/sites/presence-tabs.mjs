// Tabs of the chat come and go while Ann watches: node presence-tabs.mjs departures|restarts. Run by scripts/full.d/48-presence.sh.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { Millrace } from 'millrace';
import { chromium } from 'playwright-core';
import { isTolerable } from '../../scripts/lib/speed.mjs'; // From target/chat, where this file runs.
import { PROXY_PORT, admin, password, say, startBackend, startNode, startProxy, stopNode, until, urlOf } from './site.mjs';

const NODES = [1, 2, 3];
const HANG_MS = 120_000;
const inSync = () => until(async () => (await Promise.all(['presence', 'members'].map((topic) => admin(`/v1/topics/${topic}`))))
  .every(({ partitions }) => partitions[0].inSyncReplicas.length === 3));
const startAll = () => Promise.all(NODES.map((node) => startNode(node, NODES)));

await startAll();
await until(async () => (await admin('/v1/cluster')).voters.length === 3);
startProxy(NODES);
await startBackend(NODES, { BROKER_PASSWORD: password(), EVENTS_URL: '/events/' });
await inSync();
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-proxy-server', '--host-resolver-rules=MAP chat.example.org 127.0.0.1, MAP * ~NOTFOUND'] });

/** The subject of each tombstone in the log. */
const departures = [];
(async () => {
  const backend = new Millrace(NODES.map(urlOf), { user: 'admin', password: password() });
  for await (const { key, value } of backend.subscribe({ topics: ['presence'], start: 'earliest' })) if (value === null) departures.push(key.split('/')[2]);
})();

/** A tab in the lobby. It has its own path to the proxy, which can go silent. */
async function join(user) {
  const sockets = [];
  const relay = createServer((page) => {
    const proxy = connect(PROXY_PORT, '127.0.0.1');
    for (const [from, to] of [[page, proxy], [proxy, page]]) from.on('error', () => relay.listening && to.destroy()).pipe(to);
    sockets.push(page, proxy);
  }).listen(0, '127.0.0.1');
  await once(relay, 'listening');
  const tab = await (await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 800, height: 320 } })).newPage();
  tab.on('pageerror', assert.ifError);
  await tab.goto(`https://chat.example.org:${relay.address().port}/`);
  for (const [label, text] of [['Your name', user], ['Room', 'lobby']]) {
    await tab.getByLabel(label).fill(text);
    await tab.getByLabel(label).press('Enter');
  }
  await tab.locator('.online', { hasText: user }).waitFor();
  return Object.assign(tab, { silence: () => relay.close() && sockets.forEach((socket) => socket.unpipe()) });
}

const [ann, bob, cem, dora] = await Promise.all(['ann', 'bob', 'cem', 'dora'].map(join));

async function shows(names, what, limitMs = 45_000, sinceMs = Date.now()) {
  await ann.getByText(`Online: ${names}`, { exact: true }).waitFor({ timeout: HANG_MS });
  const tookMs = Date.now() - sinceMs;
  say(`${what}: ${names} after ${tookMs} ms`);
  assert.ok(isTolerable(`the list of who is online (${what})`, tookMs, 'at-most', limitMs, 'ms'));
  await ann.screenshot({ path: `presence-${what}.png` });
}

if (process.argv[2] === 'departures') {
  const second = await join('bob');
  await ann.getByLabel('Message').fill('Who is here?');
  await ann.getByLabel('Message').press('Enter');
  await second.getByLabel('Message').fill('Me');
  await ann.getByText('bob is typing').waitFor();
  await shows('ann, bob, cem, dora', 'typing');
  await second.close();
  await until(() => departures.length > 0);
  await shows('ann, bob, cem, dora', 'second-tab');
  await Promise.all([bob.close(), shows('ann, cem, dora', 'closed', 5_000)]);
  cem.silence();
  await shows('ann, dora', 'silent');
  const { connections: [{ node }] } = await admin('/v1/connections?search=dora');
  say(`killing node ${node}; the leader is ${(await admin('/v1/topics/presence')).partitions[0].leader}`);
  dora.silence();
  await Promise.all([stopNode(node, 'SIGKILL'), shows('ann', 'killed')]);
  await until(() => departures.includes('dora'));
  assert.deepEqual(departures, ['bob', 'bob', 'cem', 'dora']);
} else {
  await shows('ann, bob, cem, dora', 'start');
  await ann.evaluate(() => {
    const { document, MutationObserver } = globalThis;
    globalThis.seen = new Set();
    const note = () => globalThis.seen.add(document.querySelector('.online')?.textContent);
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, characterData: true });
  });
  for (const node of NODES) {
    await stopNode(node, 'SIGTERM');
    await startNode(node, NODES);
    await inSync();
    say(`node ${node} is restarted`);
  }
  // Her departure takes longer than any that the restarts could have caused.
  dora.silence();
  await shows('ann, bob, cem', 'rolled');
  await until(() => departures.includes('dora'));
  assert.deepEqual(departures, ['dora']);
  assert.deepEqual(await ann.evaluate(() => [...globalThis.seen]), ['Online: ann, bob, cem, dora', 'Online: ann, bob, cem']);
  await Promise.all(NODES.map((node) => stopNode(node, 'SIGKILL')));
  await cem.close();
  await startAll();
  await shows('ann, bob', 'all-restarted');
  assert.deepEqual((await admin('/v1/topics/presence/rows')).rows.map(({ key }) => key.split('/')[2]), ['ann', 'bob']);
}
say(`the log has the departures of ${departures}`);
await browser.close();
process.exit(0);
