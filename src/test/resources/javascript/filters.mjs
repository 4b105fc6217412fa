// Run by FilteredClientsIT: node filters.mjs URL. First a broker that says what the test wants, then the real one with its empty topic "prices".
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const [url] = process.argv.slice(2);

/** A client whose sockets are in the test's hand. */
async function scripted() {
  const sent = [];
  let socket;
  let onWelcome;
  const tell = (message) => socket.onmessage({ data: JSON.stringify(message) });
  const welcomed = () => new Promise((resolve) => { onWelcome = resolve; });
  class WebSocket {
    readyState = 1;
    constructor() {
      socket = this;
      queueMicrotask(() => {
        tell({ type: 'welcome', clusterId: 'c', maxFrameBytes: 1 << 20, features: ['latestRows'] });
        onWelcome();
      });
    }
    send(text) {
      const { type, requestId, records } = sent[sent.push(JSON.parse(text)) - 1];
      if (type !== 'placeRecords') return;
      queueMicrotask(() => tell({ type: 'recordsPlaced', requestId, producer: 'p', partitions: records.map(() => 0), batchBytes: 1 << 20, recordBytes: 16 }));
    }
    close = () => queueMicrotask(() => this.onclose?.({ code: 1000 }));
  }
  const first = welcomed();
  const client = new Millrace(url, { WebSocket });
  await first;
  return {
    client,
    sent: (type) => sent.filter((message) => message.type === type),
    tell: (type, fields) => tell({ type, streamId: 1, ...fields }),
    cut: () => {
      socket.onclose({ code: 1006 });
      return welcomed();
    },
  };
}

const place = { topic: 't', topicId: 'id', partition: 0 };
const at = (nextOffset, more) => ({ positions: [{ ...place, nextOffset, ...more }], undecodableRecords: '1' });
const record = (offset) => ({ ...place, records: [{ offset, timestampMs: '0' }], nextOffset: offset + 1, creditRecords: '1', creditBytes: '1' });
const offsetOf = async (next) => (await next).value.offset;

{ // Content is sent in each of its forms, and only null deletes.
  const { client, sent } = await scripted();
  const headers = [{ name: 'h', valueBase64: '/w==' }];
  const closed = assert.rejects(client.send('t', [{ keyJson: 7, valueJson: { cents: 14 } }, { keyBase64: 'AA==', valueBase64: 'AQ==', headers }, { key: 'k', value: null }]));
  await turn();
  assert.deepEqual(sent('produceBatches')[0].batches[0].records, [
    { key: '7', value: '{"cents":14}' },
    { keyBase64: 'AA==', valueBase64: 'AQ==', headers },
    { key: 'k', value: null },
  ]);
  for (const bad of [{}, { value: undefined }, { Value: 'v' }, { valueJson: () => 1 }, { valueBase64: null }, { valueBase64: '%' }, { value: null, valueJson: 1 }]) {
    await assert.rejects(client.send('t', [{ key: 'k', ...bad }]), TypeError);
    await assert.rejects(client.sendTransaction({ t: [{ key: 'k', ...bad }] }), TypeError);
  }
  client.close();
  await closed;
}

{ // A call that the server would take for a broken message, or that would lose its condition, fails alone.
  const { client, sent } = await scripted();
  const cut = '\u{1F600}'.slice(0, 1);
  const calls = [
    [() => client.send('t', [{ value: cut }]), /value .*half/],
    [() => client.send('t', [{ key: cut, value: 'v' }]), /key .*half/],
    [() => client.send('t', [{ value: 'v', headers: [{ key: 'h', value: 'x' }] }]), /header .*name/],
    [() => client.send('t', [{ value: 'v', partition: 2 ** 31 }]), /partition/],
    [() => client.send('t', [{ value: 'v' }], { ifKeyOffset: 2n ** 63n }), /ifKeyOffset/],
    [() => client.send('t', [{ value: 'v', ifKeyOffset: -1 }]), /ifKeyOffset/],
    [() => client.send('t', [{ Key: 'k', value: 'v' }]), /Key/],
    [() => client.sendTransaction({ t: [{ value: 'v' }] }, { ifKeyOffset: -1 }), /ifKeyOffset/],
    [() => client.sendTransaction({ [cut]: [{ value: 'v' }] }), /topic/],
    [() => client.latest('t', 'k', { where: 'value > 1' }), /where/],
    [() => client.subscribe({ topics: ['t'], where: () => true }), /where is a function/],
    [() => client.subscribe({ topics: ['t'], filter: () => true }), /filter is unknown/],
    [() => client.subscribe({ topics: ['t'], where: `key = '${cut}'` }), /where/],
    [() => client.subscribe({ topics: ['t'], start: 'latest', lastRecords: 5 }), /lastRecords/],
    [() => client.subscribe({ topics: ['t'], timestampMs: 1, lastRecords: 5 }), /lastRecords/],
  ];
  for (const [call, message] of calls) await assert.rejects(async () => Promise.race([call(), turn()]), { name: 'TypeError', message }, String(call));
  const forwarded = assert.rejects(client.send('t', [{ ...place, offset: 5n, value: '\u{1F600}', deliveryCount: 1, accept() {} }]), { name: 'CLOSED' });
  await turn();
  assert.equal(sent('produceBatches').length, 1);
  client.close();
  await forwarded;
}

{ // A position is obeyed without a start.
  const { client, sent } = await scripted();
  const offsets = [{ topic: 't', partition: 0, offset: 2n }];
  for (const position of [{ offsets }, { timestampMs: 0 }, { lastRecords: 3 }, { resumeToken: 'x' }, { offsets: [] }]) client.subscribe({ topics: ['t'], ...position });
  assert.deepEqual(sent('subscribe').map(({ start }) => start), ['continue', 'timestamp', 'last', 'resume', undefined]);
  client.close();
}

// A transaction for a missing topic fails, and the next one is sent. If it may have been committed, the error says so.
for (const isInDoubt of [false, true]) {
  const { client, sent, tell, cut } = await scripted();
  const first = client.sendTransaction({ missing: [{ value: '1' }] });
  const next = client.sendTransaction({ t: [{ value: '2' }] });
  await turn();
  if (isInDoubt) await cut();
  const [{ requestId, transactionalId }] = sent('produceTransaction');
  tell('error', { requestId, name: 'UNKNOWN_TOPIC_OR_PARTITION', retriable: true });
  await assert.rejects(Promise.race([first, turn()]), { name: isInDoubt ? 'UNKNOWN_OUTCOME' : 'UNKNOWN_TOPIC_OR_PARTITION' });
  await turn();
  const last = sent('produceTransaction').at(-1);
  assert.equal(last.transactionalId !== transactionalId, isInDoubt);
  tell('transactionProduced', { requestId: last.requestId });
  await next;
  client.close();
}

{ // Progress waits behind records, uses no credit, and is where the stream resumes.
  const { client, sent, tell, cut } = await scripted();
  const reader = client.subscribe({ topics: ['t'], where: 'value > 1', select: ['a', 'b.c'], creditRecords: 10 });
  const loop = reader[Symbol.asyncIterator]();
  tell('subscribed', at(0));
  tell('records', record(5));
  tell('progress', at(100));
  assert.equal(reader.positions[0].offset, 0n);
  assert.equal(await offsetOf(loop.next()), 5n);
  assert.equal(reader.positions[0].offset, 6n);
  loop.next();
  await turn();
  await cut();
  const { start, offsets, where, select } = sent('subscribeFiltered')[1];
  assert.deepEqual([start, offsets[0].offset, where, select], ['continue', '100', 'value > 1', 'a,b.c']);
  assert.deepEqual([sent('credit').length, reader.undecodableRecords], [1, 1]);
  client.close();
}

// Credit returns in steps, unless it commits or prevents skipping. A new connection begins with full credit.
for (const [options, grants] of [[{}, ''], [{ creditRecords: 48 }, '33'], [{ creditBytes: 32 }, '2222'], [{ creditRecords: 1 }, '1'.repeat(10)],
  [{ group: 'g' }, '1'.repeat(10)], [{ onSlow: 'skip' }, '1'.repeat(10)]]) {
  const { client, sent, tell, cut } = await scripted();
  const loop = client.subscribe({ topics: ['t'], ...options })[Symbol.asyncIterator]();
  for (let asked = 0; asked <= 10; asked++) loop.next();
  for (const first of [0, 5]) {
    tell('subscribed', at(first));
    for (let offset = first; offset < first + 5; offset++) tell('records', record(offset));
    await turn();
    if (first === 0) await cut();
  }
  assert.deepEqual(sent('credit').map(({ records, bytes }) => [records, bytes]), [...grants].map((grant) => [grant, grant]));
  client.close();
}

{ // A member that gets a partition back reads what was waiting when it lost it.
  const { client, sent, tell } = await scripted();
  const loop = client.subscribe({ topics: ['t'], where: 'value > 1', group: 'g' })[Symbol.asyncIterator]();
  tell('subscribed', { positions: [] });
  tell('assigned', at(0));
  tell('records', record(5));
  tell('progress', at(100));
  tell('revoked', { partitions: [place] });
  tell('progress', at(200));
  tell('assigned', at(0));
  tell('records', record(5));
  tell('records', record(300));
  assert.equal(await offsetOf(loop.next()), 5n);
  assert.deepEqual(sent('commit').map((commit) => commit.offsets[0].offset), ['0']);
  client.close();
}

// A table begins afresh after a gap, and if its topic has been replaced, but not while a record is in hand.
for (const doubt of [(tell) => tell('gap', { ...place, fromOffset: '6', toOffset: '9', cause: 'compaction' }), (tell) => tell('subscribed', at(6, { topicId: 'new' }))]) {
  const { client, sent, tell, cut } = await scripted();
  const events = [];
  const table = { topics: ['t'], start: 'table', onReset: () => events.push('reset'), onCaughtUp: () => events.push('caught up') };
  const loop = client.subscribe(table)[Symbol.asyncIterator]();
  tell('subscribed', at(0));
  tell('records', record(5));
  await loop.next();
  await cut();
  doubt(tell);
  tell('records', record(9));
  tell('caughtUp');
  tell('unsubscribed');
  tell('subscribed', at(0));
  tell('records', record(2));
  tell('caughtUp');
  assert.deepEqual(events, []);
  events.push(await offsetOf(loop.next()));
  loop.next();
  await turn();
  assert.deepEqual(events, ['reset', 2n, 'caught up']);
  assert.deepEqual(sent('subscribeFiltered').map(({ start, offsets }) => `${start} ${offsets?.[0]?.offset}`), ['table undefined', 'table 6', 'table undefined']);
  client.close();
}

{ // The rows are also forgotten if the new table is empty.
  const { client, tell } = await scripted();
  const events = [];
  const next = client.subscribe({ topics: ['t'], start: 'table', onReset: () => events.push('reset') })[Symbol.asyncIterator]().next();
  tell('subscribed', at(0));
  tell('gap', { ...place, fromOffset: '0', toOffset: '9', cause: 'retention' });
  tell('unsubscribed');
  tell('subscribed', at(9));
  tell('caughtUp');
  await turn();
  assert.deepEqual(events, ['reset']);
  client.close();
  await next;
}

{ // A new table would meet a damaged batch again.
  const { client, tell } = await scripted();
  const events = [];
  const loop = client.subscribe({ topics: ['t'], start: 'table', onReset: () => events.push('reset'), onGap: ({ cause }) => events.push(cause) })[Symbol.asyncIterator]();
  tell('subscribed', at(0));
  tell('gap', { ...place, fromOffset: '0', toOffset: '1', cause: 'damaged' });
  tell('records', record(1));
  events.push(await offsetOf(loop.next()));
  assert.deepEqual(events, ['damaged', 1n]);
  client.close();
}

{ // Nobody would clear this table.
  const { client, tell } = await scripted();
  const loop = client.subscribe({ topics: ['t'], start: 'table' })[Symbol.asyncIterator]();
  tell('gap', { ...place, fromOffset: '6', toOffset: '9', cause: 'retention' });
  await assert.rejects(loop.next(), { name: 'OFFSET_OUT_OF_RANGE', message: /onReset/ });
  client.close();
}

{ // A lookup is sent again, a conditional write never.
  const { client, sent, cut } = await scripted();
  const write = assert.rejects(client.send('t', [{ key: 'k', value: 'v' }], { ifKeyOffset: 1n }), { name: 'UNKNOWN_OUTCOME' });
  const lookup = assert.rejects(client.latest('t', 'k'), { name: 'CLOSED' });
  await cut();
  client.close();
  await Promise.all([write, lookup]);
  assert.deepEqual([sent('produceIf').length, sent('getLatest').length], [1, 2]);
}

const millrace = new Millrace(url);
const price = (key, cents) => ({ key, value: cents === null ? null : JSON.stringify({ cents, currency: 'EUR' }) });

// Latest values and conditions.
assert.equal(await millrace.latest('prices', 'ACME'), null);
const [first] = await millrace.send('prices', [price('ACME', 1)], { ifKeyOffset: -1n });
await assert.rejects(millrace.send('prices', [price('ACME', 2)], { ifKeyOffset: -1n }), { name: 'APPEND_CONDITION_FAILED', actualOffset: first.offset });
await assert.rejects(millrace.send('prices', [price('ACME', 2)], { ifKeyOffset: undefined }), TypeError);
for (const condition of [99n, 0, { ifKeyOffset: 1.5 }, { ifOffset: 1 }]) await assert.rejects(millrace.send('prices', [price('ACME', 2)], condition), TypeError);
await assert.rejects(millrace.send('prices', [{ value: 'v', partition: 'first' }]), /partition is "first", expected a whole number/);
assert.throws(() => millrace.subscribe({ topics: ['prices'], filter: 'key = 1' }), /filter is unknown, expected one of .*where/);
assert.throws(() => millrace.subscribe({ topics: 'prices' }), /expected an array of strings/);
assert.throws(() => millrace.work({ group: 'g', topics: ['prices'], where: 'key = 1' }), /where is unknown/);
await assert.rejects(millrace.latest('missing', 'ACME'), { name: 'UNKNOWN_TOPIC_OR_PARTITION' });
const [second] = await millrace.send('prices', [price('ACME', 30)], { ifKeyOffset: first.offset });
const { key, value, offset } = await millrace.latest('prices', 'ACME', { select: 'cents' });
assert.deepEqual([key, value, offset], ['ACME', '{"cents":30}', second.offset]);
await millrace.send('prices', [price('APEX', 5), price('BOLT', 7), price('ARGO', 9), price('ARGO', null)]);

// A filter, and a bad one.
for await (const found of millrace.subscribe({ topics: ['prices'], start: 'earliest', where: 'value.cents > 10', select: ['currency'] })) {
  assert.deepEqual([found.offset, found.value], [second.offset, '{"currency":"EUR"}']);
  break;
}
await assert.rejects(millrace.subscribe({ topics: ['prices'], where: 'key ==' })[Symbol.asyncIterator]().next(), { name: 'INVALID_REQUEST', message: /column/ });

// A table, and a deletion when it is complete.
const rows = [];
let deletion;
const onCaughtUp = () => {
  deletion ??= millrace.send('prices', [price('APEX', null)]);
};
for await (const row of millrace.subscribe({ topics: ['prices'], start: 'table', where: "key STARTS WITH 'A'", select: 'cents', onCaughtUp })) {
  rows.push(`${row.key} ${row.value} ${deletion ? 'after' : 'before'}`);
  if (row.value === null) break;
}
await deletion;
assert.deepEqual(rows.sort(), ['ACME {"cents":30} before', 'APEX null after', 'APEX {"cents":5} before']);

{ // A member ends with one record in hand, and others and the progress behind it: the next member gets that record.
  await millrace.send('prices', [{ key: 'ACME', value: '{"cents":40}' }, { key: 'ACME', value: 'no JSON' }]);
  const options = { topics: ['prices'], start: 'earliest', where: "value.cents > 10 AND key = 'ACME'", group: 'dear' };
  for (let i = 0; i < 2; i++) {
    const member = millrace.subscribe(options);
    assert.equal(await offsetOf(member[Symbol.asyncIterator]().next()), second.offset);
    while (!member.undecodableRecords) await turn();
    member.close();
  }
}

{ // A key is deleted while its table is disconnected.
  let socket;
  let deleted;
  class Held extends WebSocket {
    async send(text) {
      socket = this;
      await deleted;
      super.send(text);
    }
  }
  const client = new Millrace(url, { WebSocket: Held });
  const loop = client.subscribe({ topics: ['prices'], start: 'table', where: "key = 'BOLT'" })[Symbol.asyncIterator]();
  assert.equal((await loop.next()).value.value, price('BOLT', 7).value);
  socket.onclose({ code: 1006 });
  deleted = millrace.send('prices', [price('BOLT', null)]);
  assert.equal((await loop.next()).value.value, null);
  client.close();
}
millrace.close();
