// Outputs in a backend and in a page with a ticket: node outputs.mjs URL PASSWORD. Run by OutputsGuideIT.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';
import { mount } from './hooks.mjs';

const { useOutput } = await import('../../../main/resources/io/millrace/javascript/react.js');
const [url, password] = process.argv.slice(2);
const backend = new Millrace(url, { user: 'admin', password });
const ticketOf = (operations, limits = { keyPrefixes: ['ann/'] }) => backend.issueTicket({ subject: 'ann', permissions: [{ topic: 'replies', operations, ...limits }] });
const ticket = await ticketOf(['read', 'cancel']);
const [page, onlooker, writer, narrow] = [ticket, await ticketOf(['read']), await ticketOf(['write']), await ticketOf(['read'], { where: 'value.shown = TRUE' })]
  .map((each) => new Millrace(url, { ticket: each }));
const DENIED = { name: 'TOPIC_AUTHORIZATION_FAILED' };

let onRender = () => {};
async function until(holds) {
  while (!holds()) await new Promise((resolve) => (onRender = resolve));
}

// The hook comes first, and restarts with the second attempt.
const hook = mount(() => {
  onRender();
  return useOutput(page, { topic: 'replies', key: 'ann/1' });
});
const first = await backend.openOutput('replies', 'ann/1');
await first.append('The answer ');
await until(() => hook.results.at(-1).text === 'The answer ');
const careless = page.output('replies', 'ann/1')[Symbol.asyncIterator]();
await careless.next();
const second = await writer.openOutput('replies', 'ann/1');
await assert.rejects(careless.next(), /onRestart/);
await assert.rejects(first.append('is 41.'), { name: 'OUTPUT_FENCED' });
await assert.rejects(first.finish(), { name: 'OUTPUT_FENCED' });
for (const piece of ['It ', Uint8Array.of(0xe2, 0x82), Uint8Array.of(0xac)]) second.append(piece);
await second.finish('done');
await until(() => hook.results.at(-1).state === 'finished');
assert.deepEqual(hook.results.at(-1), { text: 'It €', state: 'finished', value: 'done', error: null });
hook.unmount();

// A plain WebSocket gets the values and the end, and resumes.
function messagesOf(path) {
  const socket = new WebSocket(new URL(`v1/topics/replies/outputs/${path}`, url), ['millrace.json.v1', `millrace.auth.${ticket}`]);
  const messages = [];
  socket.onmessage = ({ data }) => messages.push(JSON.parse(data));
  return new Promise((resolve) => (socket.onclose = ({ code }) => resolve([...messages, code])));
}
const [begin, ...rest] = await messagesOf('ann/1');
assert.deepEqual(rest, ['It ', { type: 'piece', valueBase64: '4oI=' }, { type: 'piece', valueBase64: 'rA==' }, { type: 'end', state: 'finished', value: 'done' }, 1000]);
assert.deepEqual(await messagesOf(`ann/1?after=${begin.epoch}.2`), rest.slice(2));

// A ticket gets the same refusal for another user's output as for none.
const bobs = await backend.openOutput('replies', 'bob/1');
async function refusalsOf(key) {
  const calls = [page.output('replies', key).ended, Array.fromAsync(page.output('replies', key)), page.cancelOutput('replies', key), writer.cancelOutput('replies', key), writer.openOutput('replies', key)];
  const errors = await Promise.all(calls.map((call) => call.then(assert.fail, ({ name, message }) => ({ name, message }))));
  errors.push((await messagesOf(key))[0]);
  assert.deepEqual(new Set(errors.map(({ name }) => name)), new Set([DENIED.name]));
  for (const method of ['GET', 'HEAD', 'PUT', 'POST', 'DELETE']) {
    const answer = await fetch(new URL(`v1/topics/replies/outputs/${key}`, url), { method, headers: { Authorization: `Bearer ${ticket}`, 'Content-Type': 'application/json' } });
    assert.equal(answer.status, 403, method);
  }
  return errors;
}
assert.deepEqual(await refusalsOf('bob/1'), await refusalsOf('bob/2'));
await bobs.finish();
await assert.rejects(page.openOutput('replies', 'ann/2'), DENIED);
await assert.rejects(onlooker.cancelOutput('replies', 'ann/2'), DENIED);
await assert.rejects(narrow.output('replies', 'ann/1').ended, DENIED);
assert.equal(await page.cancelOutput('replies', 'ann/2'), 'cancelled');

// More pieces than the credit, and no opening in time.
const log = await backend.openOutput('replies', 'ann/log');
const lines = Array.from({ length: 10_000 }, (_, i) => `${i}\n`);
lines.forEach(log.append);
await log.finish();
assert.deepEqual(await Array.fromAsync(page.output('replies', 'ann/log')), lines);
assert.deepEqual(await page.output('replies', 'ann/none', { waitMs: 1 }).ended, { state: 'expired', value: '' });

// Request and reply. The cancelled job is accepted without an error.
const errors = [];
const worker = backend.work({ group: 'repliers', topics: ['requests'], onError: (error) => errors.push(error) }, async (job) => {
  await (await backend.openOutput('replies', job)).finish(job.value.toUpperCase());
});
await backend.send('requests', [{ key: 'ann/2', value: 'cancelled' }, { key: 'ann/3', value: 'ping' }]);
assert.deepEqual(await page.output('replies', 'ann/3').ended, { state: 'finished', value: 'PING' });
await worker.stop();
assert.deepEqual(errors, []);

// The end of another key's output is a failure like any other. That of its own, in the second attempt, is none.
const retried = Promise.withResolvers();
const stumbler = backend.work({ group: 'repliers', topics: ['requests'], backoffMs: 1, onError: ({ name }, job) => errors.push([name, job.deliveryCount]) }, async (job) => {
  const own = await backend.openOutput('replies', job);
  if (job.deliveryCount === 1) await backend.openOutput('replies', 'ann/2');
  await page.cancelOutput('replies', job.key);
  retried.resolve('retried');
  await own.finish();
});
await backend.send('requests', [{ key: 'ann/4', value: 'ping' }]);
assert.equal(await Promise.race([retried.promise, once(AbortSignal.timeout(20_000), 'abort').then(() => 'not retried')]), 'retried');
await stumbler.stop();
assert.deepEqual(errors, [['OUTPUT_ENDED', 1]]);

// One erasure removes a user.
assert.equal((await backend.previewErasure('replies', { prefix: 'ann/' })).keys, 5);
await assert.rejects(writer.erase('replies', { prefix: 'ann/' }), DENIED);
await assert.rejects(backend.erase('replies', { prefix: '' }), { name: 'INVALID_REQUEST' });
await assert.rejects(backend.erase('requests', { prefix: 'ann/' }), /have a schema/);
await backend.erase('replies', { prefix: 'ann/' });
assert.deepEqual((await backend.rows('replies')).rows.map(({ key }) => key), ['bob/1']);
for (const client of [backend, page, onlooker, writer, narrow]) client.close();
