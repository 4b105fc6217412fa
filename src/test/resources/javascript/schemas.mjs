// Keys and values by their schemas, on an empty broker: node schemas.mjs MODULE URL. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';

const [module, url] = process.argv.slice(2);
const client = await import(module);
assert.deepEqual(Object.keys(client), ['Millrace', 'MillraceError']);

async function post(path, body) {
  const response = await fetch(new URL(path, url), { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  const answer = await response.json();
  assert.ok(response.ok, JSON.stringify(answer));
  return answer;
}

async function register(subject, ...fields) {
  return (await post(`/registry/subjects/${subject}/versions`, { schema: JSON.stringify({ type: 'record', name: 'R', fields }) })).id;
}

const loopOf = (reader) => {
  const loop = reader[Symbol.asyncIterator]();
  return async () => (await loop.next()).value;
};

const ID = { name: 'id', type: 'int' };
const SUM = { name: 'sum', type: 'long' };
await post('/v1/topics/orders', { partitions: 1, settings: { 'key.index.enable': 'true' } });
const keySchemaId = await register('orders-key', ID);
const schemaId = await register('orders-value', SUM);

let socket;
class Watched extends WebSocket {
  send(text) {
    socket = this;
    super.send(text);
  }
}
const millrace = new client.Millrace(url, { WebSocket: Watched });
const [encode, decode, topics] = ['schema', 'schema', ['orders']];
const order = (id, sum) => ({ keyJson: { id }, valueJson: { sum } });

// The stored bytes are those of Confluent's serializers. A stream without decode gets them beside one with it.
await millrace.send('orders', [order(1, 64)], { encode, ifKeyOffset: -1 });
const table = loopOf(millrace.subscribe({ topics, start: 'table', decode }));
const raw = loopOf(millrace.subscribe({ topics, start: 'earliest' }));
const stored = await raw();
assert.deepEqual([...Buffer.from(stored.key), ...stored.value], [0, 0, 0, 0, keySchemaId, 2, 0, 0, 0, 0, schemaId, 128, 1]);
const row = await table();
assert.deepEqual(row, { ...stored, ...order(1, '64'), key: '{"id":1}', value: '{"sum":"64"}', schemaId, keySchemaId });

// Lookups and conditions find the key, also when its schema has a newer version.
const newerKeyId = await register('orders-key', ID, { name: 'shop', type: 'int', default: 0 });
assert.deepEqual(await millrace.latest('orders', { id: 1 }, { decode }), row);
assert.deepEqual((await millrace.latest('orders', row.key, { decode, select: 'sum' })).valueJson, { sum: '64' });
assert.equal(await millrace.latest('orders', { id: 2 }, { decode }), null);
await assert.rejects(millrace.send('orders', [order(1, 5)], { encode, ifKeyOffset: -1 }), { name: 'APPEND_CONDITION_FAILED', actualOffset: 0n });

// A record that its schema does not allow fails its whole call, and only that.
await assert.rejects(millrace.send('orders', [order(2, 1), order(3, 'much')], { encode }), { name: 'INVALID_RECORD', message: /record 1.*sum/ });
await assert.rejects(millrace.sendTransaction({ orders: [order(2, 1), order('x', 1)] }, { encode }), { name: 'INVALID_RECORD', message: /orders-key/ });

// A decoded record is sent on only by a schema.
await register('orders-value', SUM, { name: 'note', type: 'string', default: '' });
await assert.rejects(millrace.send('orders', [row]), { name: 'TypeError', message: /encode/ });
await millrace.send('orders', [row], { schemaId });
assert.deepEqual([await raw(), await table()], [{ ...stored, offset: 1n }, { ...row, offset: 1n }]);

// A stream is still decoded on the next connection.
socket.onclose({ code: 1006 });
await millrace.sendTransaction({ orders: [order(1, 2n ** 63n - 1n), { keyJson: { id: 1 }, value: null }] }, { encode });
assert.deepEqual((await table()).valueJson, { sum: '9223372036854775807', note: '' });
const tombstone = await table();
assert.deepEqual([tombstone.key, tombstone.value, tombstone.valueJson], [row.key, null, undefined]);

// A value that cannot be decoded comes as it is, with the reason.
const broken = Uint8Array.of(0, 0, 0, 0, schemaId, 255);
await millrace.send('orders', [{ key: 'plain', value: broken }]);
const undecoded = await table();
assert.deepEqual([undecoded.key, undecoded.value, typeof undecoded.schemaError], ['plain', broken, 'string']);

const job = await loopOf(millrace.work({ group: 'packers', topics, fromEarliest: true, decode }))();
assert.deepEqual([job.keyJson, job.valueJson], [row.keyJson, row.valueJson]);
await job.accept();

// Deleting one of a key's two stored forms would bring back the other's value. The refusal names both.
const forms = [Buffer.of(0, 0, 0, 0, newerKeyId, 14, 0), Buffer.of(0, 0, 0, 0, keySchemaId, 14)].map((form) => form.toString('base64'));
await millrace.send('orders', forms.map((keyBase64) => ({ keyBase64, value: 'v' })));
await assert.rejects(millrace.send('orders', [{ keyJson: { id: 7 }, value: null }], { encode }), ({ message }) => message.includes(forms.join(', ')));
await millrace.send('orders', forms.map((keyBase64) => ({ keyBase64, value: null })));
assert.equal(await millrace.latest('orders', { id: 7 }, { decode }), null);

// A live view removes a row by the key that it has shown, also if a header names the key's schema.
const headers = [{ name: '__key_schema_id', value: Uint8Array.of(0, 0, 0, 0, keySchemaId) }, { name: 'note', value: 'hidden' }];
await millrace.send('orders', [{ key: Uint8Array.of(16), valueJson: { open: true }, headers }]);
const view = loopOf(millrace.subscribe({ topics, start: 'table', where: 'value.open = TRUE', decode }));
assert.equal((await view()).key, '{"id":8}');
await millrace.send('orders', [{ key: Uint8Array.of(16), valueJson: { open: false }, headers }]);
const removal = await view();
assert.deepEqual([removal.key, removal.value, removal.headers.map(({ name }) => name)], ['{"id":8}', null, ['__key_schema_id']]);

// The texts of a decoded record keep the digits that JavaScript rounds, so it is not taken for another key when it is sent on.
await post('/v1/topics/posts', { partitions: 1, settings: { 'key.index.enable': 'true' } });
for (const part of ['key', 'value']) await post(`/registry/subjects/posts-${part}/versions`, { schemaType: 'JSON', schema: '{"type":"object"}' });
const large = { key: '{"id":9007199254740993}', value: String.raw`{"text":"\"9007199254740993\\","sums":[-0.12345678901234567891,2]}` };
await millrace.send('posts', [large], { encode });
await millrace.send('posts', [await loopOf(millrace.subscribe({ topics: ['posts'], start: 'earliest', decode }))()], { encode });
const copy = await millrace.latest('posts', large.key, { decode });
assert.deepEqual([copy.offset, copy.key, copy.value], [1n, large.key, large.value]);

// A key keeps the spelling of its writer, so a record that is sent on replaces the one that was received.
await post('/v1/topics/spelled', { partitions: 1, settings: { 'key.index.enable': 'true' } });
const { id: anyId } = await post('/registry/subjects/spelled-key/versions', { schemaType: 'JSON', schema: '{}' });
await post('/registry/subjects/spelled-value/versions', { schemaType: 'JSON', schema: '{}' });
const spellings = ['{"id": 1}', String.raw`"M\u00fcller"`, '2.0', '{"b":[{"keyJson":"},"}],"1":0}', '{\r\n\t"id": 2\r\n}', '"ann"\n', '\uFEFF{"id":3}'];
await millrace.send('spelled', spellings.map((text) => ({ key: Uint8Array.of(0, 0, 0, 0, anyId, ...Buffer.from(text)), value: '"old"' })));
const received = loopOf(millrace.subscribe({ topics: ['spelled'], start: 'earliest', decode }));
for (const text of spellings) {
  const [{ offset }] = await millrace.send('spelled', [await received()], { encode });
  const replaced = await millrace.latest('spelled', text, { decode });
  assert.deepEqual([replaced.offset, replaced.key], [offset, text]);
}

// A deletion finds the key of an earlier call that is not awaited.
const deletion = (id) => [{ keyJson: { id }, value: null }];
const create = (id) => millrace.send('posts', [{ keyJson: { id }, valueJson: {} }], { encode });
await Promise.all([create(1), millrace.send('posts', deletion(1), { encode }), create(2), millrace.sendTransaction({ posts: deletion(2) }, { encode })]);
for (const id of [1, 2]) assert.equal(await millrace.latest('posts', { id }, { decode }), null);
await assert.rejects(millrace.send('posts', deletion(1), { encode }), { name: 'INVALID_RECORD', message: /absent/ });
await Promise.all([millrace.sendTransaction({ posts: [{ keyJson: { id: 3 }, valueJson: {} }] }, { encode }), millrace.send('posts', deletion(3), { encode })]);
assert.equal(await millrace.latest('posts', { id: 3 }, { decode }), null);

// An old writer keeps its version, and a reader keeps the one that was the latest at its start.
await post('/v1/topics/paid', { partitions: 1, settings: { 'key.index.enable': 'true' } });
const optional = (name) => ({ name, type: 'string', default: 'none' });
const pay = (id) => millrace.send('paid', [{ key: 'k', valueJson: { id, fax: '1' } }], { encode });
await register('paid-value', ID, optional('fax'));
await register('paid-value', ID, optional('email'));
await pay(1);
const asLatest = { topics: ['paid'], start: 'earliest', schemaVersion: 'latest' };
const versioned = [asLatest, { ...asLatest, group: 'paid', where: "value.email = 'none'" }].map((options) => loopOf(millrace.subscribe(options)));
for (const next of versioned) assert.deepEqual((await next()).valueJson, { id: 1, email: 'none' });
await register('paid-value', ID, optional('phone'));
await new Promise((closed) => {
  socket.addEventListener('close', closed);
  socket.close();
});
await pay(2);
const asSecond = { id: 2, email: 'none' };
for (const next of versioned) {
  let record = await next();
  if (record.offset === 0n) record = await next(); // The group had not committed it.
  assert.deepEqual(record.valueJson, asSecond);
}
assert.deepEqual((await millrace.latest('paid', 'k', { schemaVersion: 'latest' })).valueJson, { id: 2, phone: 'none' });
assert.deepEqual((await millrace.history('paid', 'k', { schemaVersion: 2 })).records[0].valueJson, asSecond);
assert.deepEqual((await millrace.rows('paid', { schemaVersion: 2 })).rows[0].valueJson, asSecond);
assert.deepEqual((await millrace.latest('paid', 'k', { decode })).valueJson, { id: 2, fax: '1' });
await assert.rejects(loopOf(millrace.subscribe({ ...asLatest, schemaVersion: 9 })), { name: 'NOT_FOUND' });
await assert.rejects(loopOf(millrace.subscribe({ ...asLatest, topics: ['paid', 'orders'] })), { message: /one topic/ });
assert.throws(() => millrace.subscribe({ ...asLatest, schemaVersion: 0 }), TypeError);

// A producer that names its version ignores later ones.
await post('/v1/topics/bids', { partitions: 1 });
const bidIds = [await register('bids-value', ID), await register('bids-value', { ...ID, type: 'long' })];
const bids = [{ valueJson: { id: 1 } }];
await millrace.send('bids', bids, { schemaVersion: 1 });
await millrace.sendTransaction({ bids }, { schemaVersions: { bids: 1 } });
await millrace.send('bids', bids, { encode });
const nextBid = loopOf(millrace.subscribe({ topics: ['bids'], start: 'earliest', decode }));
for (const version of [1, 1, 2]) assert.equal((await nextBid()).schemaId, bidIds[version - 1]);
await assert.rejects(millrace.send('bids', bids, { schemaVersion: 3 }), { name: 'NOT_FOUND', message: /bids-value.*version 3/ });
await assert.rejects(millrace.send('bids', bids, { schemaVersion: 1, schemaId: bidIds[0] }), TypeError);
await assert.rejects(millrace.sendTransaction({ bids }, { schemaVersions: { bids: '1' } }), TypeError);
await assert.rejects(millrace.sendTransaction({ bids }, { schemaVersions: { bid: 1 } }), { name: 'TypeError', message: /names bid,/ });
millrace.close();
