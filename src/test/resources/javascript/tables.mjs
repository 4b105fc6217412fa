// Table objects against a scripted broker: node tables.mjs. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { mount } from './hooks.mjs';
import { pass, should, states } from './scripted.mjs';

const { useTable } = await import('../../../main/resources/io/millrace/javascript/react.js');

const log = { topic: 't', topicId: 'AAAA', partition: 0, leaderEpoch: 0 };
const shown = (table) => table.rows.map(({ key, value }) => `${key}=${value}`).sort();
let nextOffset = 0;

/** Sends records, each key=value or a key alone, and caughtUp if the last is true. */
async function serve(tell, { streamId }, ...rows) {
  for (const row of rows) {
    const [key, value = null] = String(row).split('=');
    if (row === true) tell({ type: 'caughtUp', streamId });
    else tell({ type: 'records', streamId, ...log, records: [{ offset: `${nextOffset}`, timestampMs: '1', key, value }], nextOffset: ++nextOffset, creditRecords: 1, creditBytes: 1 });
  }
  await turn();
}

function begin(tell, subscription, ...rows) {
  tell({ type: 'subscribed', streamId: subscription.streamId, positions: [{ ...log, nextOffset: 0 }] });
  return serve(tell, subscription, ...rows);
}

await should('show complete rows only, and announce changes together', async ({ client, last, welcome, tell }) => {
  welcome();
  const table = client.table('t');
  let changes = 0;
  table.addEventListener('change', () => changes++);
  const ready = states(table.ready);
  await begin(tell, last('subscribeFiltered'), 'a=1', 'b=1');
  assert.deepEqual([shown(table), table.isLoading, ready, last('subscribeFiltered').onSlow], [[], true, ['waiting'], 'latest']);
  await serve(tell, last('subscribeFiltered'), true, 'a=2', 'b', 'c=1');
  await pass(16);
  assert.deepEqual([shown(table), table.get('a').value, table.get('b'), ready, changes], [['a=2', 'c=1'], '2', undefined, ['done'], 1]);
});

await should('keep the rows of remaining keys while the list changes', async ({ client, sent, last, welcome, tell }) => {
  welcome();
  const keys = ['a', "b'"];
  const table = client.table('t', { keys, where: 'value > 0' });
  assert.equal(last('subscribeFiltered').where, "key IN ('a','b''') AND (value > 0)");
  await begin(tell, last('subscribeFiltered'), 'a=1', "b'=1", true);
  table.setKeys(keys.toReversed());
  assert.equal(table.isLoading, false);
  table.setKeys(['a', 'x']);
  const ready = states(table.ready);
  table.setKeys(['a', 'c']);
  await begin(tell, last('subscribeFiltered'), 'c=1');
  assert.deepEqual([shown(table), table.isLoading, ready], [['a=1'], true, ['waiting']]);
  await serve(tell, last('subscribeFiltered'), 'a=2', true);
  assert.deepEqual([shown(table), ready, sent.filter(({ type }) => type === 'unsubscribe').length], [['a=2', 'c=1'], ['done'], 2]);
  table.setKeys([]);
  await table.ready;
  assert.deepEqual([shown(table), table.isLoading], [[], false]);
  table.close();
});

await should('keep the rows of useTable while its keys change, and not for another topic', async ({ client, last, welcome, tell }) => {
  welcome();
  const { results, render, unmount } = mount((options) => useTable(client, options), { topic: 't', keys: ['a'] });
  await begin(tell, last('subscribeFiltered'), 'a=1', true);
  await pass(16);
  results.length = 0;
  render({ topic: 't', keys: ['a', 'b'] });
  await pass(16);
  render({ topic: 't', keys: ['a', 'c'] });
  await begin(tell, last('subscribeFiltered'), 'c=1');
  await pass(16);
  assert.deepEqual(new Set(results.map((table) => `${shown(table)} ${table.isLoading}`)), new Set(['a=1 true']));
  await serve(tell, last('subscribeFiltered'), 'a=2', true);
  await pass(16);
  assert.deepEqual([shown(results.at(-1)), results.at(-1).isLoading], [['a=2', 'c=1'], false]);
  render({ topic: 'other', keys: ['a', 'c'] });
  assert.deepEqual(shown(results.at(-1)), []);
  unmount();
});

await should('keep the last rows while a reset loads them again', async ({ client, last, welcome, tell }) => {
  welcome();
  const table = client.table('t');
  const { streamId } = last('subscribeFiltered');
  await begin(tell, { streamId }, 'a=1', 'b=1', true);
  tell({ type: 'gap', streamId, ...log, fromOffset: 2, toOffset: 2, cause: 'compaction' });
  tell({ type: 'unsubscribed', streamId });
  await begin(tell, { streamId }, 'b=2');
  assert.deepEqual([shown(table), table.isLoading], [['a=1', 'b=1'], true]);
  await serve(tell, { streamId }, true);
  assert.deepEqual(shown(table), ['b=2']);
  table.close();
});

await should('report a missing topic, and find it later', async ({ client, last, welcome, tell }) => {
  welcome();
  const table = client.table('t');
  const ready = states(table.ready);
  tell({ type: 'error', streamId: 1, name: 'UNKNOWN_TOPIC_OR_PARTITION', retriable: true, message: 'no topic' });
  await pass(0);
  assert.deepEqual([ready, table.error.name, table.isLoading], [['UNKNOWN_TOPIC_OR_PARTITION'], 'UNKNOWN_TOPIC_OR_PARTITION', false]);
  await pass(5_000);
  await begin(tell, last('subscribeFiltered'), 'a=1', true);
  assert.deepEqual([shown(table), table.error], [['a=1'], null]);
  table.close();
});

await should('end with its client, and refuse wrong options', async ({ client, last, welcome }) => {
  welcome();
  for (const options of [{ keys: 'a' }, { keys: [1] }, { start: 'earliest' }]) assert.throws(() => client.table('t', options), TypeError);
  client.subscribe({ topics: ['t'], start: 'table', onSlow: 'skip' });
  assert.equal(last('subscribeFiltered').onSlow, 'latest');
  const { ready } = client.table('t');
  client.close();
  await assert.rejects(ready, { name: 'CLOSED' });
});

await should('fail for a key that is in several partitions, until one row is deleted', async ({ client, last, welcome, tell }) => {
  welcome();
  const table = client.table('t');
  const { streamId } = last('subscribeFiltered');
  await begin(tell, { streamId }, 'a=old', 'b=alone', true);
  tell({ type: 'records', streamId, ...log, partition: 3, records: [{ offset: '0', timestampMs: '1', key: 'a', value: 'new' }], nextOffset: 1, creditRecords: 1, creditBytes: 1 });
  await turn();
  assert.throws(() => table.get('a'), { name: 'KEY_IN_SEVERAL_PARTITIONS', message: /\[0, 3]/ });
  assert.equal(table.get('b').value, 'alone');
  await serve(tell, { streamId }, 'a');
  assert.equal(table.get('a').value, 'new');
  table.close();
});
