// A forwarder, a table and a producer meet splits: node splits.mjs MODULE URL. Run by SplitKeysIT.
import assert from 'node:assert/strict';

const { Millrace } = await import(process.argv[2]);
const millrace = new Millrace(process.argv[3]);

/** @type {(method: string, path: string, body?: object) => Promise<void>} */
async function call(method, path, body) {
  const reply = await fetch(`${process.argv[3]}/v1/topics/${path}`, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  assert.ok(reply.ok, await reply.text());
}

/** @type {(topic: string, count: number) => Promise<any[]>} */
async function read(topic, count) {
  const records = [];
  for await (const record of millrace.subscribe({ topics: [topic], start: 'earliest' })) if (records.push(record) === count) break;
  return records;
}

const orders = Array.from({ length: 20 }, (_, i) => ({ key: `order-${i}`, value: 'paid' }));
await call('POST', 'orders', { partitions: 2 });
await millrace.send('orders', orders);
await call('POST', 'orders/split', { fromPartitions: 2 });
await millrace.send('orders', orders.map((order) => ({ ...order, value: 'sent' })));
const consumed = await read('orders', 40);

// A consumed record keeps its number where the target has it, and is otherwise placed by its key.
await call('POST', 'hashed', { partitions: 3 });
const hashed = new Map((await millrace.send('hashed', orders)).map(({ partition }, at) => [orders[at].key, partition]));
/** @type {Record<string, (topic: string) => Promise<unknown>>} */
const ways = {
  together: (topic) => millrace.send(topic, consumed),
  apart: (topic) => Promise.all(consumed.map((record) => millrace.send(topic, [record]))),
  identified: (topic) => Promise.all(consumed.map((record, at) => millrace.send(topic, [record], { messageId: `${at}` }))),
  atomic: (topic) => millrace.sendTransaction({ [topic]: consumed }),
};
for (const [topic, forward] of Object.entries(ways)) {
  await call('POST', topic, { partitions: 3, settings: topic === 'identified' ? { 'message.id.window.ms': '60000' } : {} });
  await forward(topic);
  const places = (/** @type {any[]} */ records) => records.map(({ key, value, partition }) => `${key} ${value} ${partition}`).sort();
  const expected = consumed.map((record) => ({ ...record, partition: record.partition < 3 ? record.partition : hashed.get(record.key) }));
  assert.deepEqual(places(await read(topic, 40)), places(expected), topic);
}

// In a topic of rows, a key has to meet its row. Only the topic's own record names its partition.
for (const [topic, settings] of Object.entries({ compacted: { 'cleanup.policy': 'compact' }, indexed: { 'key.index.enable': 'true' } })) {
  await call('POST', topic, { partitions: 3, settings });
  assert.deepEqual((await millrace.send(topic, consumed)).map(({ partition }) => partition), consumed.map(({ key }) => hashed.get(key)), topic);
  const elsewhere = (hashed.get(consumed[0].key) + 1) % 3;
  assert.equal((await millrace.send(topic, [{ ...consumed[0], topic, partition: elsewhere }]))[0].partition, elsewhere, topic);
}

// Sends keep their order while one of them waits for the partition count.
await call('POST', 'archive', { partitions: 1 });
await Promise.all(consumed.map((record) => millrace.send('archive', [record])));
assert.deepEqual((await read('archive', 40)).map(({ key, value }) => key + value), consumed.map(({ key, value }) => key + value));

// A number that the application has chosen for a new record is still checked.
await assert.rejects(millrace.send('archive', [{ key: 'a', value: 'b', partition: 3 }]), { name: 'UNKNOWN_TOPIC_OR_PARTITION' });

// The manual's forwarder keeps each key in one partition of its target.
await call('POST', 'wide', { partitions: 4 });
for (const record of consumed) await millrace.send('wide', [{ ...record, partition: undefined }]);
assert.equal(new Set((await read('wide', 40)).map(({ key, partition }) => `${key} ${partition}`)).size, orders.length);

// A topic that is created again with fewer partitions takes the next records.
await call('DELETE', 'orders');
await call('POST', 'orders', { partitions: 1 });
assert.deepEqual((await millrace.send('orders', orders)).map(({ partition }) => partition), orders.map(() => 0));
millrace.close();
