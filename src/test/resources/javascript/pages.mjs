// Renewals, retries and connection states, with a scripted broker and a clock in the test's hand. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';
import { streamView, tableView } from '../../../main/resources/io/millrace/javascript/views.js';

let nowMs = 0;
const timers = new Set();
const browser = new EventTarget();
performance.now = () => nowMs;
Object.defineProperty(globalThis, 'navigator', { value: { onLine: true } });
Object.assign(globalThis, {
  addEventListener: browser.addEventListener.bind(browser),
  removeEventListener: browser.removeEventListener.bind(browser),
  setInterval: () => undefined,
  clearTimeout: (timer) => timers.delete(timer),
  setTimeout: (action, delayMs) => [...timers.add({ action, dueMs: nowMs + delayMs })].at(-1),
});

async function pass(ms) {
  await turn();
  nowMs += ms;
  for (const timer of timers) if (timer.dueMs <= nowMs && timers.delete(timer)) timer.action();
  await turn();
}

const ticketOf = (subject, ...keys) => `eyJhbGciOiJIUzI1NiJ9.${Buffer.from(JSON.stringify({ sub: 'chat', subject, keys })).toString('base64url')}.x`;
const outcomes = (calls) => Promise.all(calls.map((call) => call.then(() => 'done', ({ name }) => name)));
const refusal = (name) => ({ type: 'error', name, message: name });

/** A broker with two partitions, whose network fails as fault says: before a request, or after it. */
class Broker {
  features = ['latestRows', 'ticketChanges'];
  ticket = () => ticketOf('ann', 'a', 'b');
  fault = () => null;
  sent = [];
  logs = [[], []];
  producers = new Map();
  issued = 0;
  evicted = 0;

  count = (type) => this.sent.filter((message) => message.type === type).length;
  tell = (message) => this.socket.onmessage?.({ data: JSON.stringify(message) });
  cut = () => this.socket.onclose?.({ code: 1006 });

  receive(message) {
    const fault = this.fault(message);
    if (fault === 'before') return this.cut();
    this.sent.push(message);
    const replies = [this[message.type]?.(message) ?? []].flat();
    if (fault === 'after') return this.cut();
    for (const reply of replies) this.tell({ requestId: message.requestId, streamId: message.streamId, ...reply });
  }

  hello = () => ({ type: 'authentication', mechanisms: ['OAUTHBEARER'] });
  authenticate = ({ data }) => this.refused && data.includes(this.refused.ticket) ? void this.socket.onclose(this.refused) : [{ type: 'authentication', done: true, expiresInMs: '600000' }, { type: 'welcome', clusterId: 'c', features: this.features }].slice(0, this.socket.logins++ ? 1 : 2);
  subscribe = () => [{ type: 'subscribed', positions: [{ topic: 't', topicId: 'AAAA', partition: 0, nextOffset: '7' }] }, { type: 'caughtUp' }];
  subscribeFiltered = this.subscribe;
  unsubscribe = () => ({ type: 'unsubscribed' });
  getHistory = ({ cursor }) => ({ records: [{ offset: '1', timestampMs: '1', value: cursor === 'older' ? '1' : '2' }], next: 'older', more: cursor !== 'older' });
  placeRecords = ({ records }) => ({ partitions: records.map(({ partition }) => partition ?? this.issued % 2), producer: ++this.issued, batchBytes: 200, recordBytes: 0 });

  produceRecords({ records, partition = 0 }) {
    const count = records.length;
    return { results: [{ partition, count, indexes: [], baseOffset: this.logs[partition].push(...records.map(({ value }) => value)) - count }] };
  }

  produceOnce({ producer, partition, sequence, records }) {
    if (producer <= this.evicted) return refusal('PRODUCER_FENCED');
    if (records.some(({ value }) => value === 'bad')) return refusal('INVALID_RECORD');
    const last = this.producers.get(`${producer} ${partition}`);
    if (last?.sequence === sequence) return last.reply;
    assert.equal(sequence, last?.next ?? 0);
    const reply = this.produceRecords({ records, partition });
    this.producers.set(`${producer} ${partition}`, { sequence, next: sequence + records.length, reply });
    return reply;
  }

  produceBatches({ batches }) {
    const baseOffsets = batches.map((batch) => this.produceOnce(batch).results?.[0].baseOffset ?? -1);
    return { baseOffsets, unknownPartitions: [], partitionCount: 2, looksUpKeys: false };
  }

  /** Loses the reply to the next batch, and runs an action meanwhile. */
  loseReply(action) {
    this.fault = ({ type }) => {
      if (type !== 'produceOnce' && type !== 'produceBatches') return null;
      this.fault = () => null;
      queueMicrotask(action);
      return 'after';
    };
  }
}

async function should(name, body, { prepare, ...options } = {}) {
  const broker = new Broker();
  prepare?.(broker);
  class WebSocket {
    readyState = 1;
    logins = 0;
    constructor() {
      broker.socket = this;
      queueMicrotask(() => this.onopen?.());
    }
    send = (text) => queueMicrotask(() => this.onmessage && broker.receive(JSON.parse(text)));
    close() {}
  }
  const errors = [];
  const client = new Millrace('https://node.test', { WebSocket, ticket: () => broker.ticket(), onDisconnected: (error) => errors.push(error), ...options });
  console.log(`should ${name}`);
  await turn();
  await body({ client, broker, errors, send: (value) => client.send('t', [{ value, partition: 0 }]) });
  client.close();
  assert.equal(timers.size, 0, 'a timer would keep Node alive');
}

function watch(client) {
  const told = [];
  for (const options of [{ start: 'table', onReset: () => told.push('reset') }, { onGap: ({ cause }) => told.push(cause) }]) {
    client.subscribe({ topics: ['t'], ...options })[Symbol.asyncIterator]().next().then(() => told.push('ended'));
  }
  return told;
}

await should('keep the order of a key when a send with an id is retried', async ({ client, broker }) => {
  const refused = new Set();
  broker.produceWithId = (message) => {
    if (message.messageId !== 'a2' || refused.has(message.messageId)) return { ...broker.produceRecords(message), duplicate: false };
    refused.add(message.messageId);
    return { ...refusal('THROTTLED'), retriable: true };
  };
  const keys = [['a1', { key: 'é' }], ['a2', { key: 'é' }], ['b1', { key: 'b' }], ['a3', { key: new TextEncoder().encode('é') }]];
  const calls = outcomes(keys.map(([value, key]) => client.send('t', [{ ...key, value }], { messageId: value })));
  await pass(100);
  assert.deepEqual([await calls, broker.logs[0]], [Array(4).fill('done'), ['a1', 'b1', 'a2', 'a3']]);
});

await should('renew unnoticed, also after a failure of the ticket function', async ({ client, broker, errors }) => {
  const told = watch(client);
  broker.ticket = () => undefined;
  await pass(420_000);
  broker.ticket = () => ticketOf('ann', 'b', 'a');
  await pass(130_000);
  assert.deepEqual([broker.count('authenticate'), broker.count('hello'), told, errors], [2, 1, [], []]);
});

for (const [subject, isCut, connections] of [['ann', false, 1], ['ann', true, 2], ['bob', false, 2]]) {
  await should(`reset tables and tell streams of other permissions: ${subject}, ${isCut}`, async ({ client, broker }) => {
    const told = watch(client);
    await turn();
    broker.ticket = () => ticketOf(subject, 'c');
    if (isCut) broker.cut();
    await Promise.all([client.renewTicket(), pass(100)]);
    assert.deepEqual([told.sort(), broker.count('hello')], [['permissions', 'reset'], connections]);
    assert.deepEqual(broker.sent.slice(-2).map(({ offsets }) => offsets.length), [0, 1]);
  });
}

for (const broken of [() => new Promise(() => {}), () => '<html>', () => undefined, () => JSON.parse('')]) {
  await should(`outlast the ticket function ${broken}`, async ({ client, broker, errors }) => {
    const { ticket } = broker;
    broker.ticket = broken;
    broker.cut();
    await pass(100);
    broker.ticket = ticket;
    await pass(10_000);
    await pass(200);
    assert.match(String(errors[1]), /^CONNECTION_LOST: the ticket function/);
    assert.equal(client.connectionState, 'connected');
  });
}

/** Runs a case with reuseTicket. Each call of the ticket function gives another ticket, and is counted in backend.calls. */
function shouldReusing(name, body, { reuseTicket = true, prepare = undefined } = {}) {
  const backend = { calls: 0, ticket: (number) => `${ticketOf('ann')}${number}` };
  return should(name, (parts) => body({ ...parts, backend }), { reuseTicket, prepare, ticket: () => backend.ticket(++backend.calls) });
}

for (const [name, options, calls] of [['with reuseTicket', {}, 1], ['without it', { reuseTicket: false }, 3]]) {
  await shouldReusing(`call the ticket function ${calls} times for three connections ${name}`, async ({ client, broker, backend }) => {
    for (let i = 0; i < 2; i++) {
      broker.cut();
      await pass(100);
    }
    assert.deepEqual([client.connectionState, broker.count('hello'), backend.calls], ['connected', 3, calls]);
  }, options);
}

for (const [name, options, refused, calls] of [['is accepted', {}, false, 1], ['has expired', {}, true, 2]]) {
  await shouldReusing(`keep its first ticket while no node answers, until it ${name}`, async ({ client, broker, backend }) => {
    for (let i = 0; i < 5; i++) await pass(10_000);
    assert.deepEqual([client.connectionState, backend.calls], ['reconnecting', 1]);
    Object.assign(broker, { fault: () => null, refused: refused && { code: 4014, ticket: backend.ticket(1) } });
    await pass(10_000);
    assert.deepEqual([client.connectionState, backend.calls], ['connected', calls]);
    assert.ok(broker.sent.at(-1).data.includes(backend.ticket(calls)));
  }, { ...options, prepare: (broker) => (broker.fault = () => 'before') });
}

await shouldReusing('reuse a ticket while its renewal hangs, but not after its expiry', async ({ client, broker, backend }) => {
  backend.ticket = () => new Promise(() => {});
  await pass(420_000);
  broker.cut();
  await pass(100);
  assert.deepEqual([client.connectionState, backend.calls], ['connected', 2]);
  broker.cut();
  await pass(600_000);
  assert.deepEqual([client.connectionState, broker.count('hello'), backend.calls], ['reconnecting', 2, 3]);
});

for (const code of [4013, 4014]) {
  await shouldReusing(`replace a reused ticket that is refused with ${code}`, async ({ client, broker, backend, errors }) => {
    broker.refused = { code, ticket: backend.ticket(1) };
    broker.cut();
    await pass(100);
    assert.deepEqual([client.connectionState, backend.calls, errors.length], ['connected', 2, 1]);
  });
}

await shouldReusing('end if the new ticket is refused too', async ({ client, broker, backend }) => {
  broker.refused = { code: 4013, ticket: ticketOf('ann') };
  broker.cut();
  await pass(100);
  assert.deepEqual([client.connectionState, backend.calls], ['closed', 2]);
});

for (const reuseTicket of [true, false]) {
  await shouldReusing(`replace a ticket that is revoked on an open connection: ${reuseTicket}`, async ({ client, broker, backend }) => {
    const told = watch(client);
    await turn();
    broker.socket.onclose({ code: 4013 });
    await pass(100);
    assert.deepEqual([client.connectionState, broker.count('hello'), backend.calls, told], ['connected', 2, 2, []]);
  }, { reuseTicket });
}

await shouldReusing('stay out after a revocation while the backend gives no ticket, and end if its ticket is refused', async ({ client, broker, backend }) => {
  const { ticket } = backend;
  backend.ticket = () => assert.fail('banned');
  broker.socket.onclose({ code: 4013 });
  for (let i = 0; i < 3; i++) await pass(10_000);
  assert.deepEqual([client.connectionState, broker.count('hello')], ['reconnecting', 1]);
  backend.ticket = ticket;
  broker.refused = { code: 4013, ticket: ticketOf('ann') };
  await pass(10_000);
  assert.deepEqual([client.connectionState, broker.count('hello')], ['closed', 2]);
});

await should('end when a ticket that it cannot replace is revoked', ({ client, broker }) => {
  broker.socket.onclose({ code: 4013 });
  assert.equal(client.connectionState, 'closed');
}, { ticket: ticketOf('ann') });

await shouldReusing('not reuse a ticket after a disconnect of its subject', async ({ client, broker, backend }) => {
  backend.ticket = () => assert.fail('logged out');
  broker.socket.onclose({ code: 4014 });
  for (let i = 0; i < 3; i++) await pass(10_000);
  assert.deepEqual([client.connectionState, broker.count('hello')], ['reconnecting', 1]);
});

await shouldReusing('not reuse a ticket after renewTicket', async ({ client, broker, backend }) => {
  broker.cut();
  await Promise.all([client.renewTicket(), pass(100)]);
  assert.deepEqual([broker.count('authenticate'), backend.calls], [2, 2]);
});

await should('back off while a full node refuses a subscription', async ({ client, broker }) => {
  const { subscribe } = broker;
  broker.subscribe = () => ({ ...refusal('THROTTLED'), retriable: true });
  const reader = client.subscribe({ topics: ['t'] });
  for (let i = 0; i < 60; i++) await pass(1_000);
  assert.ok(broker.count('subscribe') <= 15, `${broker.count('subscribe')} attempts`);
  broker.subscribe = subscribe;
  await pass(10_000);
  assert.ok(reader.startCursor);
});

await should('store each record once and in order while connections fail', async ({ client, broker }) => {
  let seed = 1;
  broker.fault = ({ requestId }) => requestId && ['before', 'after'][(seed = (seed * 48271) % 2147483647) % 6];
  const calls = [];
  for (let i = 0; i < 500; i++) {
    if (i < 200) calls.push(client.send('t', [{ value: `${2 * i}` }, { value: `${2 * i + 1}`, partition: 1 }]));
    await pass(100);
  }
  (await Promise.all(calls)).flat().forEach(({ partition, offset }, at) => assert.equal(broker.logs[partition][offset], `${at}`));
  for (const log of broker.logs) assert.deepEqual(log, log.toSorted((a, b) => a - b));
  assert.equal(broker.logs.flat().length, 400);
  assert.ok(broker.count('hello') > 50);
});

await should('fail only the invalid send of a batch, and replace an evicted producer', async ({ broker, send }) => {
  assert.deepEqual(await outcomes(['a', 'b', 'bad', 'c'].map(send)), ['done', 'done', 'INVALID_RECORD', 'done']);
  broker.evicted = broker.issued;
  await send('d');
  assert.deepEqual(broker.logs[0], ['a', 'b', 'c', 'd']);
});

for (const [change, next, stored] of [[{ evicted: 1 }, 'done', 'ab'], [{ ticket: () => ticketOf('bob') }, 'AUTHENTICATION_FAILED', 'a']]) {
  await should(`not repeat a write after a change of ${Object.keys(change)}`, async ({ broker, send }) => {
    broker.loseReply(() => Object.assign(broker, change));
    const calls = outcomes(['a', 'b'].map(send));
    await pass(100);
    assert.deepEqual([await calls, broker.logs[0].join('')], [['UNKNOWN_OUTCOME', next], stored]);
  });
}

const tokenOf = (header, claims) => [header, claims].map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('');
const oauthOf = (sub, exp) => tokenOf({ alg: 'RS256' }, { iss: 'login', sub, exp });

for (const [change, first, next, ends] of [
  ['its issuer', ticketOf('ann'), tokenOf({ alg: 'HS256' }, { sub: 'forum', subject: 'ann' }), true],
  ["its token's user", oauthOf('ann', 1), oauthOf('bob', 1), true],
  ["its token's expiry", oauthOf('ann', 1), oauthOf('ann', 2), false],
]) {
  await should(`${ends ? 'end' : 'keep'} a person's rows and sends after a change of ${change}`, async ({ client, broker, send }) => {
    Object.assign(broker, { ticket: () => first, setPresence: () => ({ type: 'presenceSet' }) });
    broker.cut();
    await pass(100);
    await client.enter('online', 'lobby', {}, { onError: () => {} });
    broker.ticket = () => next;
    broker.cut();
    const calls = outcomes([send('a')]);
    await pass(100);
    assert.deepEqual([await calls, broker.count('setPresence')], ends ? [['AUTHENTICATION_FAILED'], 1] : [['done'], 2]);
  });
}

for (const [next, answerMs, results] of [
  [{ sub: 'chat-2', subject: 'ann' }, 1_000, ['done', 'done']],
  [{ sub: 'chat-2', subject: 'ann' }, 11_000, ['UNKNOWN_OUTCOME', 'AUTHENTICATION_FAILED']],
  [{ sub: 'chat-2', subject: 'bob' }, 1_000, ['UNKNOWN_OUTCOME', 'AUTHENTICATION_FAILED']],
]) {
  await should(`end sends with ${results} if a renewal for ${next.subject} has another issuer, and replies take ${answerMs} ms`, async ({ client, broker, send }) => {
    await send('a');
    const [{ tell, socket }, held] = [broker, []];
    Object.assign(broker, { tell: (reply) => (reply.results || reply.baseOffsets ? held.push(reply) : tell(reply)), ticket: () => tokenOf({ alg: 'HS256' }, next) });
    const calls = outcomes(['b', 'c'].map(send));
    await pass(0);
    const renewal = client.renewTicket();
    await pass(answerMs);
    broker.tell = tell;
    if (broker.socket === socket) held.forEach(tell);
    for (let step = 0; step < 3; step++) await pass(100);
    await renewal;
    assert.deepEqual(await calls, results);
    assert.notEqual(broker.socket, socket);
  });
}

await should('follow the network of the browser', async ({ client }) => {
  const states = [];
  client.addEventListener('connectionstatechange', () => states.push(client.connectionState));
  for (const type of ['offline', 'online']) {
    navigator.onLine = type === 'online';
    browser.dispatchEvent(new Event(type));
  }
  await pass(0);
  client.close();
  assert.deepEqual(states, ['offline', 'reconnecting', 'connected', 'closed']);
});

await should('continue at positions that were saved as JSON', async ({ client, broker }) => {
  const reader = client.subscribe({ topics: ['t'] });
  await turn();
  client.subscribe({ topics: ['t'], offsets: JSON.parse(JSON.stringify(reader.positions)) });
  await turn();
  assert.deepEqual(broker.sent.at(-1).offsets, [{ topic: 't', partition: 0, offset: '7' }]);
});

await should('join the pages of a key to its live records', async ({ client, broker }) => {
  const view = streamView(client, { topic: 't', key: 'a' });
  const stop = view.subscribe(() => {});
  await pass(16);
  broker.tell({ type: 'records', streamId: 1, topic: 't', partition: 0, nextOffset: '8', records: [{ offset: '7', timestampMs: '1', value: '3' }] });
  await Promise.all([view.snapshot().loadOlder(), view.snapshot().loadOlder(), pass(16)]);
  assert.deepEqual([view.snapshot().records.map(({ valueJson }) => valueJson), view.snapshot().hasOlder], [[1, 2, 3], false]);
  stop();
});

for (const [create, options] of [[tableView, { topic: 't' }], [streamView, { topic: 't', key: 'a' }]]) {
  await should(`load a refused ${create.name} when the permissions change, unless it is stopped`, async ({ client, broker }) => {
    broker.subscribeFiltered = () => refusal('TOPIC_AUTHORIZATION_FAILED');
    const views = [create(client, options), create(client, options)];
    const stops = views.map((view) => view.subscribe(() => {}));
    await pass(16);
    assert.equal(views[0].snapshot().error.name, 'TOPIC_AUTHORIZATION_FAILED');
    stops[1]();
    broker.subscribeFiltered = broker.subscribe;
    broker.ticket = () => ticketOf('ann', 'c');
    await client.renewTicket();
    await pass(16);
    const { error, isLoading } = views[0].snapshot();
    assert.deepEqual([error, isLoading, broker.count('subscribeFiltered')], [null, false, 3]);
    stops[0]();
  });
}

await should('drop an erased record from a page that was read before the erasure', async ({ client, broker }) => {
  const marker = { offset: '7', timestampMs: '1', key: null, value: null, erased: { offset: '1' } };
  broker.getHistory = () => {
    broker.tell({ type: 'records', streamId: 1, topic: 't', partition: 0, nextOffset: '8', records: [marker], creditRecords: '1', creditBytes: '1' });
    return [];
  };
  const view = streamView(client, { topic: 't', key: 'a' });
  const stop = view.subscribe(() => {});
  await pass(100);
  const { requestId } = broker.sent.find(({ type }) => type === 'getHistory');
  broker.tell({ requestId, records: ['2', '1'].map((offset) => ({ partition: 0, offset, timestampMs: '1', value: offset })), next: 'older', more: false });
  await pass(100);
  assert.deepEqual(view.snapshot().records.map(({ value }) => value), ['2']);
  stop();
});
