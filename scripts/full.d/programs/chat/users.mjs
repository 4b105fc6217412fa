// Three tabs of the chat, compared with a model. Each room has one writer at a time, so the model knows the order.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { chromium } from 'playwright-core';
import { PROXY_PORT, SIGN_ON_PORT, admin, millrace, password, say, startBackend, startNode, startProxy, stopNode, until, urlOf } from './site.mjs';

const NODES = [1, 2, 3];
const [ROOMS, OLD] = [8_000, 125];
/** The deletion of a message takes an offset too. */
const MARKERS = 1;
const model = Object.fromEntries(['room1', 'room2'].map((room) => [room, Array.from({ length: OLD }, (_, i) => `:old ${i}`)]));
const failures = [];
const counts = { sent: 0, renewals: 0, retries: 0 };

const inSync = () => until(async () => (await Promise.all(['messages', 'members'].map((topic) => admin(`/v1/topics/${topic}`))))
  .every(({ partitions }) => partitions.every(({ inSyncReplicas }) => inSyncReplicas.length === 3)));

await Promise.all(NODES.map((node) => startNode(node, NODES)));
await until(async () => (await admin('/v1/cluster')).voters.length === 3);
startProxy(NODES, (await admin('/v1/tickets', { topics: ['*'], operations: ['all'] })).ticket);
await startBackend(NODES, { BROKER_PASSWORD: password(), EVENTS_URL: '/events/', TICKET_SECONDS: 10 });
await inSync();
say('three nodes are in sync');
writeFileSync('run/old', Array.from({ length: ROOMS * OLD }, (_, i) => `room${i % ROOMS}/|{"text":"old ${Math.floor(i / ROOMS)}"}\n`).join(''));
await millrace('produce', 'messages', '--key-separator', '|', 'run/old');
say('a million messages are stored');

const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-proxy-server', '--host-resolver-rules=MAP chat.example.org 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'] });
const newProfile = (options) => browser.newContext({ ignoreHTTPSErrors: true, ...options });

async function enter(tab, label, text) {
  const field = tab.locator(`input[aria-label="${label}"]`);
  await field.fill(text);
  await field.press('Enter');
}

async function openTab(profile, user) {
  const tab = await profile.newPage();
  tab.on('pageerror', (error) => failures.push(error.message));
  tab.on('websocket', (socket) => {
    let logins = 0;
    socket.on('framereceived', ({ payload }) => payload.includes('"done":true') && logins++ && counts.renewals++);
    socket.on('framesent', ({ payload }) => payload.includes('produceOnce') && counts.retries++);
  });
  await tab.goto(`https://chat.example.org:${PROXY_PORT}/`);
  if (user) await enter(tab, 'Your name', user);
  return tab;
}

async function send(tab, user, room) {
  failures.push(...(await tab.locator('form [role=alert]').allTextContents()));
  await enter(tab, 'Message', `message ${++counts.sent}`);
  model[room].push(`${user}:message ${counts.sent}`);
}

/** Scrolls back to the first message. */
const equalsModel = (tab, room) => until(async () => {
  await tab.locator('.messages > button').evaluateAll((buttons) => buttons[0]?.click());
  assert.equal(await tab.locator('h2').textContent(), room);
  assert.deepEqual(await tab.locator('li').evaluateAll((all) => all.map((li) => `${li.children[1].textContent}:${li.children[2].textContent}`)), model[room]);
  assert.deepEqual(await tab.locator('main [role=status], [role=alert]').allTextContents(), []);
});

const ann = await openTab(await newProfile(), 'ann');
const bob = await openTab(await newProfile(), 'bob');
await Promise.all([enter(ann, 'Room', 'room1'), enter(bob, 'Room', 'room1')]);
const second = await openTab(ann.context());
await send(ann, 'ann', 'room1');
await equalsModel(bob, 'room1');
await send(ann, 'ann', 'room1');
await Promise.all([equalsModel(bob, 'room1'), equalsModel(second, 'room1')]);
const { records: [{ partition, offset }] } = await admin('/v1/topics/messages/history/room1/?limit=1');
const asBob = (name) => fetch(`/api/delete?name=${name}`, { method: 'POST', headers: { 'X-Chat': '1' } }).then(({ status }) => status);
assert.equal(await bob.evaluate(asBob, `${partition}-${offset}`), 403);
assert.equal(await bob.getByText('Delete').count(), 0);
ann.once('dialog', (dialog) => dialog.accept());
await ann.getByText('Delete').last().click();
model.room1.pop();
await Promise.all([ann, second, bob].map((tab) => equalsModel(tab, 'room1')));
say('a deleted message is gone from each tab');
await enter(bob, 'Room', 'room2');
await equalsModel(bob, 'room2');
await bob.context().setOffline(true);
await bob.getByText('offline').waitFor();
for (let i = 0; i < 3; i++) await send(bob, 'bob', 'room2');
await bob.screenshot({ path: 'offline.png' });
await bob.context().setOffline(false);
await equalsModel(bob, 'room2');
say('joined, scrolled back, and sent while offline');

let isTyping = true;
const typing = (async () => {
  for (; isTyping; await pause(300)) {
    await send(ann, 'ann', 'room1');
    await send(bob, 'bob', 'room2');
  }
})();
for (const node of NODES) {
  await stopNode(node, 'SIGTERM');
  await startNode(node, NODES);
  await inSync();
  say(`node ${node} is restarted`);
}
const killed = (await admin('/v1/connections?search=bob')).connections[0]?.node ?? 1;
const alive = NODES.find((node) => node !== killed);
await stopNode(killed, 'SIGKILL');
const sentBefore = counts.sent;
await until(() => counts.sent > sentBefore + 10 && counts.renewals >= 20);
isTyping = false;
await typing;
await Promise.all([equalsModel(ann, 'room1'), equalsModel(second, 'room1'), equalsModel(bob, 'room2')]);
await bob.getByText('Leave').click();
await equalsModel(bob, 'room1');
await enter(ann, 'Room', 'room2');
await second.getByText('room2').click();
await equalsModel(second, 'room2');
await second.screenshot({ path: 'chat.png' });
await until(async () => assert.equal((await admin('/v1/topics/messages', undefined, alive)).recordCount, String(ROOMS * OLD + counts.sent + MARKERS)));
assert.deepEqual(failures, []);
say(`node ${killed} is killed; each tab equals the model, and each message is stored once: ${JSON.stringify(counts)}`);

const operator = await newProfile();
const [first, linked] = [await operator.newPage(), await operator.newPage()];
await first.goto(urlOf(alive));
await first.fill('#user', 'admin');
await first.fill('#password', password());
await first.press('#password', 'Enter');
await first.getByText('Log out').waitFor();
await linked.goto(`${urlOf(alive)}/#/connections`);
await linked.getByLabel('Disconnect bob').first().waitFor();
await linked.screenshot({ path: 'connections.png' });
say('a new tab of the console lists the pages, without a second log-in');
await first.goto(`https://chat.example.org:${SIGN_ON_PORT}/admin/#/topics/members`);
await first.getByText('bob/').first().waitFor();
await first.screenshot({ path: 'sign-on.png' });
say("the console shows live records with the proxy's bearer token");
await browser.close();
process.exit(0);
