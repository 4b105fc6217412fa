// The arguments, results and ends of readers and lookups: node readers.mjs. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import { stayIn } from '../../../main/resources/io/millrace/javascript/rooms.js';
import { pass, should, states, warnings } from './scripted.mjs';

const stream = { streamId: 1, topic: 't', topicId: 'AAAA', partition: 0 };
const at = (type, nextOffset) => ({ type, streamId: 1, memberEpoch: 1, positions: [{ ...stream, nextOffset, leaderEpoch: 0 }] });
const fieldsOf = (offset) => ({ offset: `${offset}`, timestampMs: '1', value: 'v', deliveryCount: 1 });
const records = (...offsets) => ({ type: 'records', ...stream, records: offsets.map(fieldsOf), nextOffset: offsets.at(-1) + 1, creditRecords: offsets.length, creditBytes: 1 });
const viaJson = (result) => JSON.parse(JSON.stringify(result));
const startOf = ({ start, offsets, timestampMs, lastRecords, resumeToken }) => ({ start, offsets, timestampMs, lastRecords, resumeToken });

await should('subscribe to the lists of the call on every connection', async ({ client, last, welcome, reconnect }) => {
  const [topics, partitions] = [['t'], [0]];
  client.subscribe({ topics, partitions });
  client.work({ group: 'g', topics });
  for (const connect of [welcome, reconnect]) {
    [topics[0], partitions[0]] = [`${topics[0]}+`, partitions[0] + 1];
    await connect();
    assert.deepEqual([last('subscribe').topics, last('subscribe').partitions, last('subscribeWorker').topics], [['t'], [0], ['t']]);
  }
});

await should('give lookups the key and the options of the call', async ({ client, welcome, answer }) => {
  const [key, options] = [Buffer.from([255]), { decode: 'json' }];
  const calls = [client.latest('t', key, options), client.history('t', key, options), client.rows('t', options)];
  [key[0], options.decode] = [0, 'none'];
  welcome();
  const found = { partition: 0, ...fieldsOf(0), value: '7' };
  await answer('getLatest', found);
  await answer('getHistory', { records: [found] });
  await answer('listRows', { rows: [{ ...found, keyBase64: '/w==' }] });
  const [latest, history, { rows }] = await Promise.all(calls);
  assert.deepEqual([latest, history.records[0], rows[0]].map((record) => [record.key[0], record.valueJson]), Array(3).fill([255, 7]));
});

await should('take the bytes of another realm', async ({ client, last, welcome }) => {
  welcome();
  states(client.latest('t', runInNewContext('new Uint8Array([255])')));
  assert.equal(last('getLatest').keyBase64, '/w==');
});

await should('keep the subject of a presence row, and end the repetition of its leave with the client', async ({ client, last, welcome, answer }) => {
  const options = { subject: 'ann' };
  const entered = client.enter('t', 'lobby', {}, options);
  options.subject = 'bob';
  welcome();
  await answer('setPresence', {});
  assert.equal(last('setPresence').subject, 'ann');
  const left = states((await entered).leave());
  await pass(1_000);
  assert.deepEqual(left, ['REQUEST_TIMED_OUT']);
}, { timeoutMs: 1_000 });

await should('write the data of a room that was changed in place', async ({ client, last, welcome, answer }) => {
  welcome();
  const cursor = { x: 1 };
  const stay = stayIn(client, { topic: 't', room: 'lobby', data: { cursor } }, () => {});
  await answer('setPresence', {});
  cursor.x = 2;
  stay.update({ cursor });
  await answer('setPresence', {});
  assert.equal(last('setPresence').value, '{"cursor":{"x":2}}');
  await pass(250);
});

const offsets = [{ topic: 't', partition: 0, offset: '5' }];
for (const given of [{}, { resumeToken: 'saved' }, { offsets }, { start: 'offsets', offsets }, { start: 'earliest' }, { timestampMs: '7' }, { lastRecords: 3 },
  { start: 'table' }, { start: 'table', offsets }, { start: 'table', resumeToken: 'saved' }]) {
  await should(`pass on the start ${JSON.stringify(given)} before it has begun`, async ({ client, sent, welcome }) => {
    welcome();
    let reader = client.subscribe({ topics: ['t'], ...given });
    for (let edit = 0; edit < 2; edit++) {
      reader.close();
      reader = client.subscribe({ topics: ['t'], start: given.start === 'table' ? 'table' : undefined, resumeToken: reader.resumeToken });
    }
    const starts = sent.filter(({ type }) => type.startsWith('subscribe')).map(startOf);
    assert.deepEqual(starts, Array(3).fill(starts[0]));
  });
}

await should('report the positions of its start, and then those of the broker', async ({ client, welcome, tell }) => {
  const readers = [{ offsets }, { offsets, group: 'g' }, { start: 'earliest', partitions: [0] }, {}].map((start) => client.subscribe({ topics: ['t'], ...start }));
  assert.deepEqual(viaJson(readers.map((reader) => reader.positions)), [offsets, offsets, [{ ...offsets[0], offset: '0' }], []]);
  assert.throws(() => client.subscribe({ topics: ['t'], resumeToken: readers[0].resumeToken.slice(0, -3) }), TypeError);
  welcome();
  tell(at('subscribed', 9));
  assert.equal(readers[0].positions[0].offset, 9n);
  assert.match(readers[0].resumeToken, /^AQ/);
});

for (const isReopened of [false, true]) {
  await should(`report the place of a table's old rows until onReset, ${isReopened ? 'after' : 'before'} its new start`, async ({ client, welcome, tell }) => {
    let resets = 0;
    const reader = client.subscribe({ topics: ['t'], start: 'table', onReset: () => resets++ });
    const loop = reader[Symbol.asyncIterator]();
    const reported = () => [reader.resumeToken, reader.positions];
    welcome();
    for (const message of [at('subscribed', 0), records(4)]) tell(message);
    await loop.next();
    const before = reported();
    tell({ type: 'gap', ...stream, fromOffset: '5', toOffset: '9', cause: 'compaction' });
    if (isReopened) for (const message of [{ type: 'unsubscribed', streamId: 1 }, at('subscribed', 9)]) tell(message);
    assert.deepEqual(reported(), before);
    reader.close();
    await loop.next();
    assert.deepEqual([reported(), resets], [before, 0], 'a late onReset would drop the rows of the next reader');
  });
}

const SOURCES = {
  reader: (client) => client.subscribe({ topics: ['t'] }),
  member: (client) => client.subscribe({ topics: ['t'], group: 'g' }),
  worker: (client) => client.work({ topics: ['t'], group: 'g' }),
};
const STOPS = {
  'return before next': (source) => [source[Symbol.asyncIterator]().return()],
  'return beside next': (source, loop = source[Symbol.asyncIterator]()) => [loop.next(), loop.return()],
  'throw beside next': (source, loop = source[Symbol.asyncIterator]()) => [loop.next(), assert.rejects(loop.throw(new RangeError()), RangeError)],
  'a cancelled ReadableStream': async (source, body = ReadableStream.from(source).getReader()) => [body.read(), await turn(), body.cancel()],
  'a destroyed Readable': async (source, body = Readable.from(source).resume()) => [await turn(), body.destroy(), body.once('error', () => {})],
};
for (const [kind, open] of Object.entries(SOURCES)) {
  for (const [way, stop] of Object.entries(STOPS)) {
    await should(`end a ${kind} at ${way}`, async ({ client, sent, welcome }) => {
      welcome();
      const ended = states(Promise.all(await stop(open(client))));
      await turn();
      assert.deepEqual([sent.at(-1).type, ended], [kind === 'worker' ? 'leaveQueue' : 'unsubscribe', ['done']]);
    });
  }

  await should(`refuse a second loop over a ${kind}, and end all that come after its close`, async ({ client }) => {
    const source = open(client);
    const loop = async () => {
      for await (const record of source) assert.fail(record);
    };
    const both = states(loop(), loop());
    await turn();
    assert.deepEqual(both, ['waiting', 'TypeError']);
    source.close();
    const later = states(loop(), loop());
    await turn();
    assert.deepEqual([both[0], ...later], Array(3).fill('done'));
  });

  await should(`not pass a ${kind} off as a plain object, which Vue would wrap`, ({ client }) => assert.notEqual(String(open(client)), '[object Object]'));
}

for (const isReconnected of [false, true]) {
  await should(`commit nothing of a record whose loop has thrown, ${isReconnected ? 'after' : 'without'} a lost connection`, async ({ client, sent, last, welcome, tell, reconnect }) => {
    const reader = client.subscribe({ topics: ['t'], group: 'g' });
    welcome();
    for (const message of [at('assigned', 0), records(0, 1)]) tell(message);
    await assert.rejects(async () => {
      for await (const { offset } of reader) {
        if (offset === 0n) continue;
        if (isReconnected) {
          await reconnect();
          assert.equal(last('subscribe').offsets[0].offset, '1', 'a group without an offset begins there');
          tell(at('assigned', 1));
        }
        throw new RangeError();
      }
    }, RangeError);
    assert.deepEqual(sent.filter(({ type }) => type === 'commit' || type === 'credit').map((commit) => commit.offsets[0].offset), ['1']);
  });
}

await should('join again before the records that the application has not committed', async ({ client, last, welcome, tell, reconnect }) => {
  const loop = client.subscribe({ topics: ['t'], group: 'g', autoCommit: false })[Symbol.asyncIterator]();
  welcome();
  for (const message of [at('assigned', 3), records(3, 4)]) tell(message);
  await Promise.all([loop.next(), loop.next()]);
  await reconnect();
  assert.equal(last('subscribe').offsets[0].offset, '3');
  for (const message of [at('assigned', 3), records(3, 4, 5)]) tell(message);
  assert.equal((await loop.next()).value.offset, 5n);
});

await should('give results that JSON.stringify accepts, and that can be sent on', async ({ client, sent, last, welcome, tell, answer }) => {
  const told = [];
  const reader = client.subscribe({ topics: ['t'], group: 'g', autoCommit: false, onGap: (gap) => told.push(gap), onErased: (erasure) => told.push(erasure) });
  const worker = client.work({ topics: ['t'], group: 'q' });
  const gap = { type: 'gap', ...stream, fromOffset: '0', toOffset: '1', cause: 'retention' };
  const bytes = { keyBase64: '/w==', headers: [{ name: 'h', valueBase64: '/g==' }] };
  welcome();
  for (const message of [at('assigned', 0), gap, { ...records(1), records: [{ ...fieldsOf(1), ...bytes, erased: { offset: '0' } }] }]) tell(message);
  tell({ ...records(1), type: 'queueRecords', streamId: 2, lockMs: 30_000 });
  const [{ value: record }, { value: job }] = await Promise.all([reader, worker].map((source) => source[Symbol.asyncIterator]().next()));
  assert.deepEqual(viaJson(record), { topic: 't', partition: 0, offset: '1', timestampMs: '1', value: 'v', ...bytes });
  assert.deepEqual(viaJson([job, ...told]).map((each) => each.offset ?? each.toOffset), ['1', '1', '0']);

  const calls = {
    commit: [reader.commit(), { offsets: [] }],
    produceWithId: [client.send('a', [viaJson(record)], { messageId: 'm' }), { results: [{ partition: 0, baseOffset: '2', count: 1, indexes: [] }] }],
    produceIf: [client.send('b', [record], { ifKeyOffset: -1 }).catch((error) => error), { type: 'conditionFailed', actualOffset: '2' }],
    getHistory: [client.history('t', 'k'), { records: [fieldsOf(2)], gaps: [gap] }],
    erase: [client.erase('t', { key: 'k' }), { markers: [{ partition: 0, offset: '2' }] }],
    describeErasure: [client.describeErasure('t', 'id'), { copies: [{ untilMs: '2' }] }],
  };
  for (const { type, requestId } of [...sent]) if (type === 'getMetadata') tell({ requestId, topics: [{ partitions: [{}] }] });
  for (const [type, [call, reply]] of Object.entries(calls)) {
    await answer(type, reply);
    assert.match(JSON.stringify(await call), /"(offset|actualOffset|untilMs)":"2"/);
  }
  assert.deepEqual(last('produceWithId').records, last('produceIf').records);
});

for (const group of [{}, { group: 'g', autoCommit: false }]) {
  await should(`step back before a record whose loop throws, ${group.group ? 'in' : 'without'} a group`, async ({ client, welcome, tell }) => {
    const reader = client.subscribe({ topics: ['t'], ...group });
    welcome();
    for (const message of [at(group.group ? 'assigned' : 'subscribed', 0), records(0, 1, 2)]) tell(message);
    let tokenAfterFirst;
    await assert.rejects(async () => {
      for await (const { offset } of reader) {
        assert.equal(reader.positions[0].offset, offset + 1n);
        if (offset === 1n) throw new RangeError();
        tokenAfterFirst = reader.resumeToken;
      }
    }, RangeError);
    assert.deepEqual([reader.positions[0].offset, reader.resumeToken], [1n, tokenAfterFirst]);
  });
}

const marker = { ...records(0), records: [{ ...fieldsOf(0), erased: { offset: '0' } }] };
for (const [name, message] of [['onGap', { type: 'gap', ...stream, fromOffset: '0', toOffset: '5', cause: 'retention' }], ['onErased', marker]]) {
  await should(`not pass what ${name} has thrown at`, async ({ client, welcome, tell }) => {
    const reader = client.subscribe({ topics: ['t'], [name]: () => assert.fail('down') });
    welcome();
    for (const each of [at('subscribed', 0), message]) tell(each);
    await assert.rejects(reader[Symbol.asyncIterator]().next(), /down/);
    assert.equal(reader.positions[0].offset, 0n);
  });
}

await should('stop by finishing and committing the record in hand', async ({ client, sent, welcome, tell, answer }) => {
  const reader = client.subscribe({ topics: ['t'], group: 'g' });
  const loop = reader[Symbol.asyncIterator]();
  welcome();
  for (const message of [at('assigned', 0), records(0, 1, 2), records(3)]) tell(message);
  await loop.next();
  const stopped = states(reader.stop());
  await pass(1_000);
  assert.deepEqual([stopped, sent.at(-1).type], [['waiting'], 'subscribe']);
  const end = loop.next();
  await turn();
  assert.deepEqual([stopped, sent.at(-1).offsets], [['waiting'], [{ topic: 't', partition: 0, offset: '1' }]]);
  await answer('commit', { type: 'committed', offsets: [] });
  assert.deepEqual([stopped, (await end).done, sent.slice(-3).map(({ type }) => type)], [['done'], true, ['subscribe', 'commit', 'unsubscribe']]);
});

await should('stop at once without a record in hand', async ({ client }) => {
  const reader = client.subscribe({ topics: ['t'], group: 'g' });
  const next = reader[Symbol.asyncIterator]().next();
  await reader.stop();
  assert.equal((await next).done, true);
});

await should('stop when its stop is passed as a listener', async ({ client }) => {
  const reader = client.subscribe({ topics: ['t'], group: 'g' });
  const next = reader[Symbol.asyncIterator]().next();
  await reader.stop.call(process, 'SIGTERM');
  assert.equal((await next).done, true);
});

await should('give up a stop that its own loop awaits', async ({ client, last, welcome, tell }) => {
  const reader = client.subscribe({ topics: ['t'], group: 'g', maxPollIntervalMs: 1_000 });
  welcome();
  for (const message of [at('assigned', 0), records(0)]) tell(message);
  await reader[Symbol.asyncIterator]().next();
  const stopped = states(reader.stop());
  await pass(1_000);
  assert.deepEqual([stopped, last('commit').offsets[0].offset], [['done'], '0']);
  assert.match(warnings[0], /without await/);
});

await should('close what a block has declared with using', async ({ client, sent, welcome, answer }) => {
  welcome();
  {
    await using stack = new AsyncDisposableStack();
    for (const each of [client.subscribe({ topics: ['t'] }), client.table('t'), client.work({ topics: ['t'], group: 'q' })]) stack.use(each);
  }
  await turn();
  assert.equal(new Set(sent.filter(({ type }) => /unsubscribe|leave/i.test(type)).map(({ streamId }) => streamId)).size, 3);
  const block = (async () => {
    await using owned = client;
    owned.send('t', [{ value: 'v' }], { ifEndOffset: 0 });
  })();
  await pass(0);
  assert.equal(client.connectionState, 'connected', 'its send is under way');
  await answer('produceIf', { results: [] });
  await pass(0);
  await block;
  assert.equal(client.connectionState, 'closed');
});

await should('log once that it cannot connect', async ({ client, reconnect, lose }) => {
  client.subscribe({ topics: ['t'] });
  await reconnect();
  for (let attempts = 0; attempts < 4; attempts++) {
    lose();
    assert.equal(warnings.length, Math.min(attempts, 1));
    await pass(10_000);
  }
  assert.match(warnings[0], /no connection.*cannot connect/);
});

await should('report a gap before its start although the connection is lost first', async ({ client, welcome, tell, reconnect }) => {
  const gaps = [];
  const reader = client.subscribe({ topics: ['t'], group: 'g', autoCommit: false, onGap: ({ toOffset }) => gaps.push(toOffset) });
  const gap = (fromOffset, toOffset) => ({ type: 'gap', ...stream, fromOffset, toOffset, cause: 'reset' });
  welcome();
  for (const message of [at('assigned', 7), gap('0', '7'), gap('7', '9')]) tell(message);
  await reconnect();
  for (const message of [at('assigned', 7), gap('7', '9'), records(9)]) tell(message);
  await reader[Symbol.asyncIterator]().next();
  assert.deepEqual(gaps, [7n, 9n]);
});

let room = 0;
const ticket = () => `eyJhbGciOiJIUzI1NiJ9.${Buffer.from(JSON.stringify({ sub: 'chat', subject: 'ann', keys: [`${room}`] })).toString('base64url')}.x`;
await should('report a waiting gap beside one for changed permissions', async ({ client, welcome, tell, lose, greet }) => {
  const causes = [];
  const reader = client.subscribe({ topics: ['t'], onGap: ({ cause }) => causes.push(cause) });
  const connect = async () => {
    await pass(100);
    greet();
    await turn();
    welcome();
    await turn();
    tell(at('subscribed', 7));
  };
  await connect();
  tell({ type: 'gap', ...stream, fromOffset: '0', toOffset: '7', cause: 'reset' });
  for (room of [1, 2]) {
    lose();
    await connect();
  }
  tell(records(7));
  await reader[Symbol.asyncIterator]().next();
  assert.deepEqual(causes, ['reset', 'permissions']);
}, { ticket });

await should('report a waiting gap that its group has committed when the connection was lost', async ({ client, welcome, tell, reconnect }) => {
  const gaps = [];
  const reader = client.subscribe({ topics: ['t'], group: 'g', onGap: ({ fromOffset, toOffset }) => gaps.push([fromOffset, toOffset]) });
  welcome();
  for (const message of [at('assigned', 1), { type: 'gap', ...stream, fromOffset: '1', toOffset: '4', cause: 'retention' }]) tell(message);
  await reconnect();
  for (const message of [at('assigned', 4), records(4)]) tell(message);
  await reader[Symbol.asyncIterator]().next();
  assert.deepEqual(gaps, [[1n, 4n]]);
});
