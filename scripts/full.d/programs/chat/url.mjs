// A topic's URL through the proxy, while the first of its two nodes is down.
import assert from 'node:assert/strict';
import { PROXY_PORT, admin, say, startNode, startProxy, until } from './site.mjs';

const site = `127.0.0.1:${PROXY_PORT}/events`;
const topic = `${site}/v1/topics/gates.eu-1?from=earliest&where=${encodeURIComponent("key = 'A&B'")}`;

/** @type {(key: string, value: string) => Promise<unknown>} */
const write = (key, value) => admin('/v1/topics/gates.eu-1/records', { key, value }, 2);

/** @type {(message: string) => string[]} */
const valuesOf = (message) => (JSON.parse(message).records ?? []).map(({ value }) => value);

startProxy([1, 2]);
await startNode(2);
await admin('/v1/topics/gates.eu-1', {}, 2);
await write('A&B', 'stored');
await write('C', 'filtered');
const { ticket } = await admin('/v1/tickets', { topics: ['gates.eu-1'], operations: ['read'] }, 2);
const headers = { Authorization: `Bearer ${ticket}`, Accept: 'text/event-stream' };

const response = await fetch(`https://${topic}`, { headers });
assert.equal(response.status, 200);
let events = '';
response.body.pipeThrough(new TextDecoderStream()).pipeTo(new WritableStream({ write: (text) => (events += text) }));
const messages = [];
new WebSocket(`wss://${topic}`, ['millrace.json.v1', `millrace.auth.${ticket}`]).onmessage = ({ data }) => messages.push(data);

/** @type {(values: string[]) => Promise<void>} */
const bothHave = (values) => until(() => {
  assert.deepEqual(messages.flatMap(valuesOf), values);
  assert.deepEqual(events.match(/(?<=^data: ).*\n/gm)?.flatMap(valuesOf), values);
});
await bothHave(['stored']);
await write('A&B', 'live');
await bothHave(['stored', 'live']);
say('a WebSocket and server-sent events have the stored record and the live one');

// Other routes go to the application, which is not running.
for (const route of ['/v1/tickets', '/metrics', '/v1/topics/gates.eu-1/records']) {
  assert.equal((await fetch(`https://${site}${route}`, { headers })).status, 502, route);
}
say('the other routes are not exposed');
process.exit(0);
