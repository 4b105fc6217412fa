// The writes of a page that is left, and those beside a topic that is stalled: node writers.mjs. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { page, pass, should, states, warnings } from './scripted.mjs';

const PLACED = { partitions: [0], producer: 'p', batchBytes: 1 << 20, recordBytes: 0 };
const STORED = { baseOffsets: ['0'], unknownPartitions: [], partitionCount: 1, looksUpKeys: false };

/** The values that were written, and the close, in their order. */
const writtenOf = (sent) => sent.flatMap(({ type, records, batches }) => {
  if (type === 'close') return [type];
  return type.startsWith('produce') ? (records ?? batches[0].records).map(({ value }) => value) : [];
});

/** Dispatches events as a browser does, which runs the microtasks after each listener. */
async function dispatch(...types) {
  for (const type of types) {
    page.dispatchEvent(new Event(type));
    await turn();
  }
}

for (const events of [['pagehide', 'visibilitychange'], ['visibilitychange', 'pagehide', 'freeze'], ['visibilitychange', 'pagehide', 'pageshow']]) {
  for (const isKnown of [false, true]) {
    await should(`write all sends to a ${isKnown ? 'known' : 'new'} topic once before it closes at ${events}`, async ({ client, sent, welcome, answer, reconnect }) => {
      const send = (value) => states(client.send('t', [{ value }]));
      welcome();
      if (isKnown) {
        send('earlier');
        await answer('placeRecords', PLACED);
        await answer('produceBatches', STORED);
        sent.length = 0;
      }
      const outcomes = [];
      const handled = events.slice(0, 2);
      for (const type of handled) page.addEventListener(type, () => outcomes.push(send(`${type} 1`), send(`${type} 2`)), { once: true });
      await dispatch(...events);
      assert.deepEqual(writtenOf(sent.splice(0)), [...handled.flatMap((type) => [`${type} 1`, `${type} 2`]), 'close']);

      // The browser shows the page again. Only a batch with a sequence is repeated, and later sends have their retries again.
      await reconnect();
      const isRepeated = isKnown && events[0] === 'visibilitychange';
      assert.deepEqual([writtenOf(sent), outcomes.flat()], [isRepeated ? ['visibilitychange 1'] : [], [isRepeated ? 'waiting' : 'UNKNOWN_OUTCOME', ...Array(3).fill('UNKNOWN_OUTCOME')]]);
      states(client.send('other', [{ value: 'later' }]));
      assert.equal(sent.at(-1).type, 'placeRecords');
    });
  }
}

await should('join its group again if the page still runs after pagehide', async ({ client, sent, welcome, tell, reconnect }) => {
  client.subscribe({ topics: ['t'], group: 'g' });
  welcome();
  await dispatch('pagehide');
  tell({ type: 'unsubscribed', streamId: 1 });
  await pass(1_000);
  await reconnect();
  assert.deepEqual(sent.map(({ type }) => type), ['subscribe', 'unsubscribe', 'close', 'subscribe']);
});

/** Lets seconds pass on a connection that lives. */
async function live(tell, seconds) {
  for (let second = 0; second < seconds; second++) {
    tell({ type: 'pong' });
    await pass(1_000);
  }
}

const sendMany = (client, topic, count) => states(...Array.from({ length: count }, () => client.send(topic, [{ value: 'x'.repeat(900) }])));
const countOf = (outcomes, outcome) => outcomes.filter((each) => each === outcome).length;

await should('leave half of the buffer to others while a topic is stalled, and say so once', async ({ client, welcome, tell, answer }) => {
  welcome();
  sendMany(client, 'stalled', 1);
  await live(tell, 9);
  const stalled = sendMany(client, 'stalled', 100);
  const healthy = sendMany(client, 'healthy', 45);
  await turn();
  assert.ok(countOf(stalled, 'waiting') > 45 && countOf(stalled, 'BUFFER_EXHAUSTED') > 45, `${stalled}`);
  assert.equal(countOf(healthy, 'waiting'), 45);
  assert.match(warnings.join('\n'), /^millrace: no write to topic 'stalled' has succeeded for 3 s, and 1 wait;.*$/);
  await assert.rejects(client.send('stalled', [{ value: 'x' }]), { name: 'BUFFER_EXHAUSTED', retriable: true, message: /'stalled'/ });
  await answer('placeRecords', PLACED);
}, { bufferBytes: 100_000 });

await should('give the whole buffer to a topic that is busy', async ({ client, welcome, tell, answer }) => {
  welcome();
  sendMany(client, 't', 1);
  await answer('placeRecords', PLACED);
  for (let round = 0; round < 5; round++) {
    sendMany(client, 't', 1);
    await live(tell, 2);
    await answer('produceBatches', STORED);
  }
  const burst = sendMany(client, 't', 95);
  await turn();
  assert.deepEqual([countOf(burst, 'waiting'), warnings], [95, []]);
}, { bufferBytes: 100_000 });

await should('give the whole buffer to a topic whose connection is lost', async ({ client, welcome, tell, reconnect }) => {
  welcome();
  sendMany(client, 't', 1);
  await live(tell, 9);
  await reconnect();
  const burst = sendMany(client, 't', 95);
  await turn();
  assert.equal(countOf(burst, 'waiting'), 95);
}, { bufferBytes: 100_000 });

await should('not invite a retry of a call that exceeds the buffer alone', async ({ client }) => {
  await assert.rejects(client.send('t', [{ value: 'x'.repeat(100) }]), { name: 'BUFFER_EXHAUSTED', retriable: false, message: /split it/ });
}, { bufferBytes: 100 });

await should('let no write wait for those of another topic, but a flush for all', async ({ client, sent, welcome }) => {
  welcome();
  states(client.send('stalled', [{ key: 'k', value: null }], { encode: 'schema' }));
  const flushed = states(client.flush());
  states(client.send('plain', [{ value: 'v' }]), client.send('encoded', [{ value: 'v' }], { encode: 'schema' }), client.sendTransaction({ atomic: [{ value: 'v' }] }));
  await pass(0);
  await pass(0);
  assert.deepEqual([sent.map(({ topic, topics }) => topic ?? topics[0].topic), flushed], [['stalled', 'plain', 'encoded', 'atomic'], ['waiting']]);
  client.close();
  await pass(0);
});

const tokens = ['ann', 'bob'].map((sub) => `h.${Buffer.from(JSON.stringify({ sub })).toString('base64url')}.s`);
await should("not send one person's waiting transaction in the name of the next", async ({ client, sent, welcome, reconnect }) => {
  await turn();
  welcome();
  const calls = states(...['first', 'second'].map((topic) => client.sendTransaction({ [topic]: [{ value: 'v' }] })));
  await turn();
  sent.length = 0;
  await reconnect();
  assert.deepEqual([calls, sent.filter(({ type }) => type === 'produceTransaction')], [['UNKNOWN_OUTCOME', 'AUTHENTICATION_FAILED'], []]);
}, { token: () => tokens.shift() });

await should('log that a member waits for its instance id', async ({ client, welcome, tell }) => {
  client.subscribe({ topics: ['t'], group: 'g', instanceId: 'one' });
  welcome();
  tell({ type: 'error', streamId: 1, name: 'UNRELEASED_INSTANCE_ID', message: 'the id is in use', retriable: true });
  assert.deepEqual(warnings, ['millrace: the subscription to t waits: the id is in use']);
});

await should('log once that a subscription or a worker waits for a partition', async ({ client, welcome, tell }) => {
  console.error = ({ message }) => warnings.push(message);
  client.subscribe({ topics: ['t'] });
  client.work({ topics: ['t'], group: 'g' });
  welcome();
  for (const streamId of [1, 2]) tell({ type: 'subscribed', streamId, positions: [] });
  for (const streamId of [1, 1, 2]) tell({ type: 'error', streamId, name: 'LEADER_NOT_AVAILABLE', message: 't-0 has no leader', retriable: true });
  assert.deepEqual(warnings, ['millrace: the subscription to t waits: t-0 has no leader', 't-0 has no leader']);
});
