// The limits and the order of calls, with sockets and a clock that are in the test's hand: node calls.mjs MODULE. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';

const { Millrace } = await import(process.argv[2]);

let nowMs = 0;
const timers = new Set();
performance.now = () => nowMs;
globalThis.setInterval = () => undefined;
globalThis.clearTimeout = (timer) => timers.delete(timer);
globalThis.setTimeout = (action, delayMs) => {
  const timer = { action, dueMs: nowMs + delayMs };
  timers.add(timer);
  return timer;
};

async function pass(ms) {
  await turn();
  nowMs += ms;
  for (const timer of timers) if (timer.dueMs <= nowMs && timers.delete(timer)) timer.action();
  await turn();
}

/** The name of a call's error, or "done" or "waiting"; kept up to date in the returned array. */
function states(...calls) {
  const all = calls.map(() => 'waiting');
  calls.forEach((call, at) => call.then(() => 'done', ({ name }) => name).then((state) => (all[at] = state)));
  return all;
}

async function should(name, body, options = {}) {
  const sent = [];
  let socket;
  class WebSocket {
    readyState = 1;
    constructor() {
      socket = this;
    }
    send = (text) => sent.push(JSON.parse(text));
    close() {}
  }
  const client = new Millrace('http://127.0.0.1', { WebSocket, maxBlockMs: 2_000, timeoutMs: 5_000, ...options });
  const tell = (message) => socket.onmessage({ data: JSON.stringify(message) });
  const welcome = (features = ['filters', 'keys', 'queues', 'recordSchemas']) => tell({ type: 'welcome', maxFrameBytes: 4 << 20, features });
  const answer = ({ requestId }, reply) => tell({ requestId, ...reply });
  try {
    await body({ client, sent, welcome, answer, cut: (code = 1006) => socket.onclose({ code }) });
    client.close();
    assert.equal(timers.size, 0, 'a timer would keep Node alive');
  } catch (error) {
    console.log(`should ${name}: ${error.stack}`);
    process.exitCode = 1;
    timers.clear();
  }
}

const t = [{ value: 'v' }];
const everyCall = (client) => states(client.send('t', t), client.latest('t', 'k'), client.sendTransaction({ t }), client.sendTransaction({ t }));
const first = (reader) => reader[Symbol.asyncIterator]().next();

await should('end calls that get no reply', async ({ client, welcome }) => {
  welcome();
  const calls = everyCall(client);
  await pass(4_999);
  assert.deepEqual(calls, Array(4).fill('waiting'));
  await pass(1);
  assert.deepEqual(calls, ['UNKNOWN_OUTCOME', 'REQUEST_TIMED_OUT', 'UNKNOWN_OUTCOME', 'REQUEST_TIMED_OUT']);
});

await should('end calls whose connection stays lost, and never send them later', async ({ client, sent, welcome, cut }) => {
  welcome();
  const calls = everyCall(client);
  await pass(1_000);
  cut();
  await pass(1_999);
  assert.deepEqual(calls, ['UNKNOWN_OUTCOME', 'waiting', 'waiting', 'waiting']);
  await pass(1);
  assert.deepEqual(calls, ['UNKNOWN_OUTCOME', 'CONNECTION_LOST', 'UNKNOWN_OUTCOME', 'CONNECTION_LOST']);
  const inDoubt = sent.splice(0).at(-1);
  welcome();
  states(client.sendTransaction({ t }));
  await turn();
  assert.equal(sent.length, 1);
  assert.notEqual(sent[0].transactionalId, inDoubt.transactionalId);
});

await should('leave the outcome of writes open when its only ticket expires', async ({ client, welcome, cut }) => {
  welcome();
  const calls = everyCall(client);
  await turn();
  cut(4014);
  await turn();
  assert.deepEqual(calls, ['UNKNOWN_OUTCOME', 'CONNECTION_LOST', 'UNKNOWN_OUTCOME', 'CONNECTION_LOST']);
}, { ticket: 'only' });

await should('end calls while the ticket does not come', async ({ client }) => {
  const calls = everyCall(client);
  await pass(2_000);
  assert.deepEqual(calls, Array(4).fill('CONNECTION_LOST'));
}, { ticket: () => new Promise(() => {}) });

await should('end a transaction with the refusal that lasted', async ({ client, sent, welcome, answer }) => {
  welcome();
  const calls = states(client.sendTransaction({ t }));
  await turn();
  for (let attempt = 0; attempt < 5; attempt++) {
    answer(sent[attempt], { type: 'error', name: 'NOT_ENOUGH_REPLICAS', retriable: true });
    await pass(1_000);
  }
  assert.deepEqual(calls, ['NOT_ENOUGH_REPLICAS']);
});

for (const maxBlockMs of [0, Infinity]) {
  await should(`wait for the first connection with maxBlockMs ${maxBlockMs}`, async ({ client, sent, welcome }) => {
    states(client.send('t', t));
    await pass(maxBlockMs ? 600_000 : 1_000);
    welcome();
    assert.equal(sent.length, 1);
  }, { maxBlockMs, timeoutMs: undefined });
}

await should('keep the order of sends that are encoded out of order', async ({ client, sent, welcome, answer }) => {
  welcome();
  const calls = states(...['a', 'bad', 'plain', 'b'].map((value) => client.send('t', [{ value }], { encode: value === 'plain' ? 'none' : 'schema' })));
  for (const request of sent.splice(0).reverse()) {
    const { records } = request;
    answer(request, records[0].value === 'bad' ? { type: 'error', name: 'INVALID_RECORD' } : { type: 'recordsEncoded', records });
    await turn();
  }
  assert.deepEqual(sent.map(({ records }) => records[0].value), ['a', 'plain', 'b']);
  assert.deepEqual(calls, ['waiting', 'INVALID_RECORD', 'waiting', 'waiting']);
});

await should('send an older broker nothing about schemas', async ({ client, sent, welcome }) => {
  welcome(['filters', 'keys']);
  const decode = 'schema';
  const calls = states(client.send('t', t, { encode: 'schema' }), client.latest('t', 'k', { decode }), first(client.subscribe({ topics: ['t'], decode })));
  await turn();
  assert.deepEqual(calls, Array(3).fill('UNSUPPORTED_VERSION'));
  assert.deepEqual(sent.map(({ type }) => type), ['unsubscribe']);
});

await should('send nothing for which the broker would close the connection', async ({ client, sent, welcome }) => {
  welcome();
  const calls = states(client.send('t', Array(65_537).fill(t[0])), first(client.subscribe({ topics: ['t'], where: ' '.repeat(4 << 20) })));
  client.subscribe({ topics: ['t'], offsets: [{ topic: 't', partition: 0, offset: 1n, savedAt: 5 }], label: null, creditRecords: undefined });
  await turn();
  assert.deepEqual(calls, ['FRAME_TOO_LARGE', 'FRAME_TOO_LARGE']);
  const { offsets, label, creditRecords } = sent.at(-1);
  assert.deepEqual([offsets, label, creditRecords], [[{ topic: 't', partition: 0, offset: '1' }], undefined, 1000]);
});

for (const [call, message] of [
  [(client) => client.work({ topics: ['t'] }), /group/],
  [(client) => client.send('t', Array(1)), /records/],
  [(client) => client.send('t', [{ kye: 'k', value: 'v' }]), /kye/],
  [(client) => client.send('t', [{ value: 'v', headers: [{ name: 'h', vaule: 'v' }] }]), /vaule/],
  [(client) => client.send('t', [{ valueJson: { sum: NaN } }]), /NaN as sum/],
  [(client) => client.send('t', [{ valueJson: 1, schemaId: 7 }]), /schemaId/],
  [(client) => client.send('t', [{ valueJson: 1, headers: [{ name: '__value_schema_id' }] }], { encode: 'schema' }), /__value_schema_id/],
  [(client) => client.send('t', [{ value: 'v', header: [] }]), /header/],
  [(client) => client.send('t', t, {}, { ifKeyOffset: 1 }), /ifKeyOffset/],
  [(client) => client.send('t', t, new Map([['ifKeyOffset', 1]])), /condition/],
  [(client) => client.subscribe({ topics: ['t'] }, { where: 'key = 1' }), /where/],
  [(client) => client.subscribe({ topics: ['t'], onGaps() {} }), /onGaps/],
]) {
  await should(`refuse ${call}`, ({ client }) => assert.rejects(async () => Promise.race([call(client), turn()]), { name: 'TypeError', message }));
}
