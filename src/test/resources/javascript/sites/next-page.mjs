// A built Next.js page with all hooks, which is reloaded while an answer is generated. Run by scripts/full.d/91-next.sh.
import assert from 'node:assert/strict';
import { Millrace } from 'millrace';
import { chromium } from 'playwright-core';
import { PROXY_PORT, admin, run, say, startNode, until, urlOf } from './site.mjs';

const site = `http://127.0.0.1:${PROXY_PORT}/`;
run('next', 'node', ['node_modules/next/dist/bin/next', 'start', '-H', '127.0.0.1', '-p', PROXY_PORT]);
await startNode(1, [], 'open');
for (const [topic, setting] of [['presence', 'presence.enable'], ['answers', 'output.enable'], ['bookings', 'key.index.enable']]) {
  await admin(`/v1/topics/${topic}`, { settings: { [setting]: true } });
}
await admin('/v1/topics/bookings/records', { key: 'ann', value: '2' });
await until(async () => assert.match(await (await fetch(site)).text(), /<h1>connecting, loading<\/h1>/));

const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'] });
const tab = await browser.newPage();
assert.equal((await admin('/v1/connections')).count, 0);
say('the server has rendered the page without a connection');
const messages = [];
tab.on('console', (message) => messages.push(message.text()));
tab.on('pageerror', (error) => messages.push(error.message));
await tab.goto(site);
await tab.getByText('connected, 1 booking').waitFor();
const backend = new Millrace(urlOf(1));
await backend.enter('presence', 'lobby', {}, { subject: 'bot' });

const tokens = Array.from({ length: 2_886 }, (_, i) => `token${i} `);
let reloaded;
const answer = await backend.openOutput('answers', 'ann/17');
for (const [at, token] of tokens.entries()) {
  if (at === 2_100) reloaded = tab.reload();
  await answer.append(token);
}
await answer.finish();
await reloaded;
assert.equal(await tab.locator('article[aria-busy=false]').textContent(), tokens.join(''));
await until(async () => assert.deepEqual(await tab.locator('li').allTextContents(), ['ANONYMOUS is typing', 'bot']));
await tab.screenshot({ path: 'next.png' });
assert.deepEqual(messages, []);
say(`it has hydrated without a message, and shows all ${tokens.length} tokens after a reload`);
await browser.close();
process.exit(0);
