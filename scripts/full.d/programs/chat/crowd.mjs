// Many pages on one node, through one proxy.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Millrace } from 'millrace';
import { PROXY_PORT, admin, say, startNode, startProxy, until } from './site.mjs';

const [PAGES, VIEWS, ROWS, AT_ONCE] = [2_000, 300, 2_000, 10];

startProxy([1]);
await startNode(1);
await admin('/v1/topics/messages', {});
await admin('/v1/topics/cases', { settings: { 'cleanup.policy': 'compact', 'key.index.enable': true } });
await admin('/v1/topics/cases/records', Array.from({ length: ROWS }, (_, i) => ({ key: `c${i}`, valueJson: { status: 'open' } })));

/** Resolves with the keys that a subscription has, once it has caught up. */
const follow = (client, options) => new Promise((resolve) => {
  const keys = new Set();
  (async () => {
    for await (const { key, value } of client.subscribe({ ...options, onCaughtUp: () => resolve(keys) })) keys[value === null ? 'delete' : 'add'](key);
  })();
});

async function openPage(number) {
  const rooms = ['lobby/', ...Array.from({ length: number ? 1 : 999 }, () => `${randomUUID()}/`)];
  const permissions = { cases: { operations: ['read'] }, messages: { operations: ['read', 'write'], keyPrefixes: rooms, writeKeyPrefixes: rooms } };
  const { ticket } = await admin('/v1/tickets', { subject: `user${number}`, permissions });
  const client = new Millrace(`https://127.0.0.1:${PROXY_PORT}/events/`, { ticket, onDisconnected: assert.ifError });
  const view = number < VIEWS && (await follow(client, { topics: ['cases'], start: 'table', where: "value.status = 'open'" }));
  return { client, view, messages: await follow(client, { topics: ['messages'] }) };
}

const pages = [];
while (pages.length < PAGES) {
  pages.push(...(await Promise.all(Array.from({ length: AT_ONCE }, (_, i) => openPage(pages.length + i)))));
  if (pages.length % VIEWS === 0) say(`${pages.length} pages`);
}
await pages[0].client.send('messages', [{ key: 'lobby/', value: 'from the member of 1,000 rooms' }]);
await admin('/v1/topics/cases/records', [{ key: 'c7', valueJson: { status: 'closed' } }]);
await until(() => pages.every(({ view, messages }) => messages.has('lobby/') && (!view || view.size === ROWS - 1)));
assert.equal((await admin('/v1/connections')).count, PAGES);
say(`${PAGES} pages have the message, and ${VIEWS} views have all rows`);
console.log((await admin('/metrics')).match(/^(millrace_table_memory|jvm_memory_used_bytes.*"heap").*/gm).join('\n'));
process.exit(0);
