// The limits and the order of calls, with sockets and a clock that are in the test's hand: node calls.mjs MODULE. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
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

// A client and its workers connect below the path of their address.
globalThis.location = new URL('https://page.test/app/index.html');
for (const [address, expected] of [
  ['http://node.test:8080', 'ws://node.test:8080/v1/stream'],
  ['https://node.test/rt/', 'wss://node.test/rt/v1/stream'],
  [new URL('https://node.test/api/v1?a#b'), 'wss://node.test/api/v1/v1/stream'],
  ['ws://node.test/v1/stream', 'ws://node.test/v1/stream'],
  ['http://node.test/index.html', 'ws://node.test/v1/stream'],
  ['http://node.test/millrace.js', 'ws://node.test/v1/stream'],
  ['/rt/', 'wss://page.test/rt/v1/stream'],
  ['./rt', 'wss://page.test/app/rt/v1/stream'],
]) {
  const asked = [];
  class WebSocket {
    constructor(url) {
      asked.push(String(url));
    }
    close() {}
  }
  const client = new Millrace(address, { WebSocket });
  client.work({ group: 'g', topics: ['t'] }, () => {});
  client.close();
  assert.deepEqual(asked, [expected, expected]);
}
assert.throws(() => new Millrace('127.0.0.1:8080'), TypeError);
delete globalThis.location;

async function should(name, body, options = {}) {
  const sent = [];
  let socket;
  class WebSocket {
    readyState = 1;
    constructor() {
      socket = this;
    }
    send(text) {
      const message = JSON.parse(text);
      if (message.type !== 'placeRecords') return void sent.push(message);
      queueMicrotask(() => answer(message, { type: 'recordsPlaced', producer: 'p', partitions: message.records.map(() => 0), batchBytes: 1 << 20, recordBytes: 16 }));
    }
    close() {}
  }
  const client = new Millrace('http://127.0.0.1', { WebSocket, maxBlockMs: 2_000, timeoutMs: 5_000, ...options });
  const tell = (message) => socket.onmessage({ data: JSON.stringify(message) });
  const welcome = (features = ['latestRows']) => tell({ type: 'welcome', maxFrameBytes: 4 << 20, features });
  const answer = ({ requestId }, reply) => tell({ requestId, ...reply });
  try {
    await body({ client, sent, welcome, answer, tell, refuse: () => socket.onerror(), greet: () => socket.onopen(), cut: (code = 1006) => socket.onclose({ code }) });
    client.close();
    assert.equal(timers.size, 0, 'a timer would keep Node alive');
  } catch (error) {
    console.log(`should ${name}: ${error.stack}`);
    process.exitCode = 1;
    timers.clear();
  }
}

const STORED = { type: 'batchesProduced', baseOffsets: ['0'], unknownPartitions: [] };
const t = [{ value: 'v' }];
// A transaction waits for the sends before it.
const everyCall = (client) => states(client.sendTransaction({ t }), client.latest('t', 'k'), client.send('t', t), client.sendTransaction({ t }));
const first = (reader) => reader[Symbol.asyncIterator]().next();

await should('end calls that get no reply', async ({ client, welcome }) => {
  welcome();
  const calls = everyCall(client);
  await pass(4_999);
  assert.deepEqual(calls, Array(4).fill('waiting'));
  await pass(1);
  assert.deepEqual(calls, ['UNKNOWN_OUTCOME', 'REQUEST_TIMED_OUT', 'UNKNOWN_OUTCOME', 'REQUEST_TIMED_OUT']);
});

await should('name the cause for which the server has retried a write', async ({ client, sent, welcome, answer }) => {
  welcome();
  const failure = client.send('t', t, { messageId: 'm' }).catch((error) => error);
  await turn();
  const write = sent.at(-1);
  assert.equal(write.timeoutMs, 4_500);
  await pass(write.timeoutMs);
  answer(write, { type: 'error', name: 'THROTTLED', message: 'message.id.memory.bytes', retriable: true });
  await pass(100);
  await pass(400);
  assert.match((await failure).message, /message.id.memory.bytes/);
});

await should('encode a write only once an earlier deletion has ended, which may change the form of its key', async ({ client, sent, welcome, answer }) => {
  welcome();
  const send = (value) => client.send('t', [{ key: 'k', value }], { encode: 'schema' });
  const next = async () => (await turn(), sent.map(({ type }) => type));
  states(send(null), send('v'));
  assert.deepEqual(await next(), ['encodeRecords']);
  answer(sent.shift(), { type: 'encodedRecords', records: [{ key: 'k', value: null }] });
  assert.deepEqual(await next(), ['produceBatches']);
  answer(sent.shift(), STORED);
  assert.deepEqual(await next(), ['encodeRecords']);
});

await should('ask again for an encoding that the broker has throttled', async ({ client, sent, welcome, answer }) => {
  welcome();
  const calls = states(client.send('t', [{ value: 'v' }], { encode: 'schema' }));
  await turn();
  answer(sent.shift(), { type: 'error', name: 'THROTTLED', retriable: true });
  await pass(100);
  assert.deepEqual([calls, sent.map(({ type }) => type)], [['waiting'], ['encodeRecords']]);
});

await should('end calls whose connection stays lost, and never send them later', async ({ client, sent, welcome, cut }) => {
  welcome();
  const calls = everyCall(client);
  await pass(1_000);
  cut();
  await pass(1_999);
  assert.deepEqual(calls, Array(4).fill('waiting'));
  await pass(1);
  assert.deepEqual(calls, ['UNKNOWN_OUTCOME', 'CONNECTION_LOST', 'UNKNOWN_OUTCOME', 'CONNECTION_LOST']);
  const inDoubt = sent.splice(0).find(({ type }) => type === 'produceTransaction');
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

await should('commit the transactions that wait together in one request, and fail only the wrong one', async ({ client, sent, welcome, answer }) => {
  welcome();
  const calls = states(...['a', 'b', 'wrong', 'c', 'd'].map((value) => client.sendTransaction({ t: [{ value }] })), client.sendTransaction({ t, other: t }));
  const requests = [];
  await turn();
  for (const request of sent) {
    const values = request.topics.flatMap(({ records }) => records.map(({ value }) => value));
    requests.push(request.topics.length === 1 ? values.join() : 'two topics');
    answer(request, values.includes('wrong') ? { type: 'error', name: 'INVALID_RECORD' } : { type: 'transactionProduced' });
    await turn();
  }
  assert.deepEqual(requests, ['a,b,wrong,c,d', 'a,b', 'wrong,c,d', 'wrong', 'c,d', 'two topics']);
  assert.deepEqual(calls, ['done', 'done', 'INVALID_RECORD', 'done', 'done', 'done']);
});

await should('repeat no part of a shared transaction that may be committed', async ({ client, sent, welcome, answer }) => {
  welcome();
  const calls = states(...['a', 'b', 'c'].map((value) => client.sendTransaction({ t: [{ value }] })));
  await turn();
  answer(sent[0], { type: 'error', name: 'UNKNOWN_OUTCOME' });
  await pass(600_000);
  assert.deepEqual(calls, Array(3).fill('UNKNOWN_OUTCOME'));
  assert.equal(new Set(sent.map(({ commitId }) => commitId)).size, 1);
});

for (const maxBlockMs of [0, Infinity]) {
  await should(`wait for the first connection with maxBlockMs ${maxBlockMs}`, async ({ client, sent, welcome }) => {
    states(client.send('t', t));
    await pass(maxBlockMs ? 600_000 : 1_000);
    welcome();
    await turn();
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
  answer(sent[0], STORED);
  await turn();
  assert.deepEqual(sent.flatMap(({ batches }) => batches[0].records).map(({ value }) => value), ['a', 'plain', 'b']);
  assert.deepEqual(calls, ['done', 'INVALID_RECORD', 'waiting', 'waiting']);
});

await should('end with an error on a cluster of an older release', async ({ client, sent, welcome }) => {
  const calls = states(client.send('t', t), first(client.subscribe({ topics: ['t'] })));
  welcome(['startRule', 'storedDisconnects']);
  await turn();
  assert.deepEqual([calls, sent], [Array(2).fill('UNSUPPORTED_VERSION'), []]);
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

await should('give up a connection at an error without a close, as when a Content Security Policy blocks it', async ({ client, refuse }) => {
  const calls = states(client.latest('t', 'k'));
  refuse();
  await turn();
  assert.deepEqual(calls, ['CONNECTION_LOST']);
}, { maxBlockMs: 0 });

const jobs = { group: 'g', topics: ['t'] };
const LOCK_MS = 1_200;

/** A broker for one worker. exchange answers its requests, and returns what it has sent since the last call. */
function queueOf({ sent, welcome, answer, tell }) {
  welcome();
  const { streamId, creditRecords } = sent.shift();
  tell({ type: 'subscribed', streamId });
  const shown = ({ type, items, reason, records }) =>
    items?.map((item) => [item.type, item.first === item.last ? item.first : `${item.first}-${item.last}`, reason].join(' ').trim()) ?? `${type} ${records ?? ''}`.trim();
  return {
    creditRecords,
    deliver(offsets, deliveryCount = 1, lockMs = LOCK_MS) {
      const records = offsets.map((offset) => ({ offset, timestampMs: 0, value: 'v', deliveryCount }));
      tell({ type: 'queueRecords', streamId, topic: 't', topicId: 'id', partition: 0, lockMs, records });
    },
    async exchange(afterMs = 0, refusal = undefined) {
      await pass(afterMs);
      const messages = sent.splice(0);
      for (const each of messages.filter(({ items }) => items)) {
        answer(each, { type: 'acknowledged', refused: refusal ? each.items.map((item) => ({ ...item, name: 'INVALID_RECORD_STATE', message: refusal })) : [] });
      }
      await turn();
      return messages.flatMap(shown);
    },
  };
}

/** A worker whose handlers end when the test says so. */
function handling(client, options = {}) {
  const runs = [];
  const errors = [];
  const handler = (job, signal) => new Promise((resolve, reject) => runs.push({ job, signal, resolve, reject }));
  return { runs, errors, worker: client.work({ ...jobs, onError: ({ name }) => errors.push(name), ...options }, handler) };
}

await should('use only the attempts of records that a leaving loop was given', async (test) => {
  const worker = test.client.work({ ...jobs, creditRecords: 3 });
  const { deliver, exchange } = queueOf(test);
  deliver([0, 1, 2]);
  await first(worker);
  worker.close();
  assert.deepEqual(await exchange(), ['credit -3', 'return 1-2', 'release 0', 'leaveQueue']);
});

await should('renew the records that wait for a loop, and return them when it is stuck', async (test) => {
  const loop = test.client.work({ ...jobs, creditRecords: 3 })[Symbol.asyncIterator]();
  const { deliver, exchange } = queueOf(test);
  deliver([0, 1, 2]);
  await loop.next();
  assert.deepEqual(await exchange(400), ['renew 1-2']);
  await pass(150);
  await loop.next();
  assert.deepEqual(await exchange(), ['renew 1']);
  assert.deepEqual(await exchange(300), ['renew 2']);
  assert.deepEqual(await exchange(300), ['credit -3', 'return 2']);
});

await should('let a loop that is stopped finish its record', async (test) => {
  const worker = test.client.work({ ...jobs, creditRecords: 3 });
  const loop = worker[Symbol.asyncIterator]();
  const { deliver, exchange } = queueOf(test);
  deliver([0, 1]);
  const { value: job } = await loop.next();
  const stopped = states(worker.stop());
  deliver([2]);
  assert.deepEqual([await exchange(), stopped], [['credit -3', 'return 1-2'], ['waiting']]);
  const ends = states(job.accept(), loop.next());
  assert.deepEqual([await exchange(), await exchange(), stopped, ends], [['accept 0'], ['leaveQueue'], ['done'], ['done', 'done']]);
});

await should('send the last answers of a loop on the next connection if the broker is stopping', async (test) => {
  const worker = test.client.work({ ...jobs, creditRecords: 2 });
  queueOf(test).deliver([0, 1]);
  const { value: job } = await first(worker);
  test.tell({ type: 'goaway' });
  job.accept();
  worker.close();
  assert.deepEqual(test.sent.splice(0).map(({ type }) => type), ['credit']);
  test.cut();
  await pass(100);
  const { exchange, creditRecords } = queueOf(test);
  assert.deepEqual([creditRecords, await exchange(), await exchange()], [0, ['accept 0', 'return 1'], ['leaveQueue']]);
});

await should('tell what the latest streams of a worker have received', async (test) => {
  test.client.work({ ...jobs, creditRecords: 3 });
  const { deliver } = queueOf(test);
  deliver([0]);
  deliver([1, 2]);
  for (let i = 0; i < 5; i++) {
    test.cut();
    await pass(1_000);
    test.welcome();
  }
  const all = test.sent.filter(({ type }) => type === 'subscribeWorker');
  assert.deepEqual(all[1].lost.map(({ received }) => received), [[{ topic: 't', partition: 0, number: 2 }], []]);
  assert.deepEqual(all[4].lost.map(({ token }) => token), all.slice(0, 4).map(({ token }) => token));
});

await should('answer for handlers, and finish them at a stop', async (test) => {
  const { worker, runs, errors } = handling(test.client, { concurrency: 2 });
  test.greet();
  assert.deepEqual(test.sent.shift().features, ['moves', 'nodeStatus', 'splits', 'tableTokens', 'keepLocks']);
  const { deliver, exchange } = queueOf(test);
  deliver([0, 1], 4);
  runs[0].reject(new RangeError('no \ud83d'));
  await turn();
  const { delayMs } = test.sent[0].items[0];
  assert.ok(delayMs >= 4_000 && delayMs <= 8_000, `${delayMs}`);
  const stopped = states(worker.stop());
  assert.deepEqual(await exchange(), ['release 0 RangeError: no \ufffd', 'credit -2']);
  for (let round = 0; round < 9; round++) assert.deepEqual(await exchange(400), ['renew 1']);
  runs[1].resolve();
  assert.deepEqual([await exchange(), await exchange(), stopped, errors], [['accept 1'], ['leaveQueue'], ['done'], ['RangeError']]);
});

await should('release a job whose handler has not awaited a refused answer, and round a delay up', async (test) => {
  const { runs, errors } = handling(test.client, { concurrency: 2 });
  const { deliver, exchange } = queueOf(test);
  deliver([0, 1]);
  const refused = states(runs[0].job.postpone('30000'));
  states(runs[1].job.postpone(1000.5));
  runs.forEach((run) => run.resolve());
  await turn();
  const items = test.sent.flatMap((message) => message.items ?? []);
  assert.deepEqual([items.map(({ type }) => type).sort(), refused, errors], [['release', 'return'], ['RangeError'], ['RangeError']]);
  assert.equal(items.find(({ type }) => type === 'return').delayMs, 1001);
  await exchange();
});

for (const locks of [[LOCK_MS, 100 * LOCK_MS], [100 * LOCK_MS, LOCK_MS]]) {
  await should(`renew the shorter of locks of ${locks.join(' and ')} ms in time`, async (test) => {
    handling(test.client, { concurrency: 2 });
    const { deliver, exchange } = queueOf(test);
    locks.forEach((lockMs, offset) => deliver([offset], 1, lockMs));
    for (let round = 0; round < 3; round++) assert.deepEqual(await exchange(400), [`renew ${locks.indexOf(LOCK_MS)}`]);
  });
}

await should('take no job for a handler that has run out of time', async (test) => {
  const { runs } = handling(test.client, { jobTimeoutMs: 300 });
  const { deliver, exchange } = queueOf(test);
  deliver([0]);
  assert.deepEqual([await exchange(300), await exchange(400), runs[0].signal.reason.name], [['credit -1'], [], 'JOB_TIMED_OUT']);
  runs[0].resolve();
  assert.deepEqual(await exchange(), ['credit 1', 'release 0 JOB_TIMED_OUT: the job has run for jobTimeoutMs, 300 ms']);
});

await should('abort a handler whose lock is lost, but not where renewals are forbidden', async (test) => {
  const { runs } = handling(test.client);
  const { deliver, exchange } = queueOf(test);
  deliver([0]);
  await exchange(400, 'see share.renew.acknowledge.enable');
  assert.equal(runs[0].signal.aborted, false);
  await exchange(400, 'not locked');
  assert.equal(runs[0].signal.aborted, true);
});

await should('carry running jobs over to the next connection, and never repeat a return', async (test) => {
  const { runs } = handling(test.client, { concurrency: 2 });
  queueOf(test).deliver([0, 1]);
  const postponed = states(runs[0].job.postpone(5));
  runs[0].resolve();
  await turn();
  test.sent.length = 0;
  test.cut();
  await pass(100);
  const { exchange, creditRecords } = queueOf(test);
  assert.deepEqual([creditRecords, await exchange(), await exchange(), postponed], [0, ['renew 1'], ['credit 2'], ['UNKNOWN_OUTCOME']]);
  test.client.close();
  assert.deepEqual([await exchange(), runs[1].signal.reason.name], [['credit -2'], 'CLOSED']);
});

await should('give the causes of a failure as its reason', async (test) => {
  const { runs } = handling(test.client);
  const { deliver, exchange } = queueOf(test);
  deliver([0]);
  runs[0].reject(new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED', password: 'secret' } }));
  assert.deepEqual(await exchange(), ['release 0 TypeError: fetch failed; caused by code: ECONNREFUSED']);
});

await should('tell of a topic that was replaced between two connections', async (test) => {
  const { errors } = handling(test.client);
  for (const topicId of ['old', 'old', 'new']) {
    test.welcome();
    test.tell({ type: 'subscribed', streamId: 1, positions: [{ topic: 't', topicId }] });
    test.cut();
    await pass(100);
  }
  assert.deepEqual(errors, ['UNKNOWN_TOPIC_OR_PARTITION']);
});

await should('tell of the end of a worker whose topics are deleted', async (test) => {
  const ended = states(handling(test.client).worker.done);
  queueOf(test);
  test.tell({ type: 'unsubscribed', streamId: 1 });
  await turn();
  assert.deepEqual(ended, ['UNKNOWN_TOPIC_OR_PARTITION']);
  for (const options of [{ concurrency: 0 }, { creditRecords: 2 }, { jobTimeoutMs: 2 ** 31 }, { concurency: 2 }]) assert.throws(() => handling(test.client, options), TypeError);
});

await should("commit a split's child together with its parent", async ({ client, sent, welcome, tell }) => {
  const loop = client.subscribe({ topics: ['t'], group: 'g' })[Symbol.asyncIterator]();
  const of = (partition) => ({ streamId: 1, topic: 't', partition });
  const deliver = (partition) => tell({ type: 'records', ...of(partition), nextOffset: '1', creditRecords: '1', creditBytes: '1', records: [{ offset: '0', timestampMs: '1', key: 'k', value: 'v', headers: [] }] });
  welcome();
  tell({ type: 'subscribed', streamId: 1, positions: [] });
  tell({ type: 'assigned', streamId: 1, memberEpoch: 1, positions: [0, 1, 2].map((each) => ({ ...of(each), nextOffset: '0' })) });
  deliver(0);
  tell({ type: 'partitionAncestors', ...of(2), ancestors: [{ partition: 0, offset: '1' }] });
  deliver(2);
  deliver(1);
  assert.equal((await loop.next()).value.partition, 0);
  assert.equal((await loop.next()).value.partition, 2);
  await pass(5_000);
  await loop.next();
  assert.deepEqual(sent.find(({ type }) => type === 'commit').offsets.map(({ partition, offset }) => `${partition}@${offset}`), ['0@1', '2@1']);
});

// An option without an effect gets one warning, without its value.
{
  const warnings = [];
  console.warn = (text) => warnings.push(text);
  for (const extra of [{ user: 'ann', other: undefined }, { subject: 'ann' }, { subject: 'bob', pasword: 'secret' }]) {
    new Millrace('http://node.test', { lazyConnect: true, ...extra }).close();
  }
  assert.equal(warnings.length, 2);
  assert.match(warnings[0], /"subject"; give it to enter/);
  assert.match(warnings[1], /"pasword"; expected one of .*password/);
  assert.doesNotMatch(warnings[1], /secret/);
}

// A missing global is named, with the remedy.
for (const name of ['TextEncoder', 'EventTarget', 'crypto']) {
  const program = `delete globalThis.${name}; const { Millrace } = await import(${JSON.stringify(process.argv[2])});
    await new Millrace('http://node.test', { lazyConnect: true }).enter('t', 'lobby');`;
  const { stderr } = spawnSync(process.execPath, ['--input-type=module'], { input: program, encoding: 'utf8' });
  assert.match(stderr, new RegExp(`lacks: ${name}; load polyfills`));
}
