// The requests that sends take, on a broker whose topics change: node sends.mjs URL. Run by CallCasesIT.
import assert from 'node:assert/strict';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const [url] = process.argv.slice(2);
const requests = [];

/** An action that runs in place of the next batchesProduced, before the connection ends. */
let onLostReply = null;
let onPlacementChanged = () => {};

class WatchedSocket extends WebSocket {
  send(text) {
    const { type, requestId } = JSON.parse(text);
    if (requestId) requests.push(type);
    super.send(text);
  }

  set onmessage(receive) {
    super.onmessage = receive && (async (event) => {
      if (event.data.includes('placementChanged')) onPlacementChanged();
      if (!onLostReply || !event.data.includes('batchesProduced')) return receive(event);
      await onLostReply();
      onLostReply = null;
      this.close();
    });
  }
}

async function http(method, path, body) {
  const response = await fetch(new URL(`v1/topics/${path}`, url), { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  assert.ok(response.ok, await response.text());
}

const client = new Millrace(url, { WebSocket: WatchedSocket });
const [PREDICTED, ASKED, REFUSED] = [['produceBatches'], ['placeRecords', 'produceBatches'], ['produceBatches', 'placeRecords', 'produceBatches']];

async function send(topic, records, expectedRequests) {
  const written = await client.send(topic, records.map((record) => ({ value: 'v', ...record })));
  assert.deepEqual(requests.splice(0), expectedRequests);
  return written;
}

async function count(topic) {
  const reader = client.subscribe({ topics: [topic], start: 'earliest', onCaughtUp: () => reader.close() });
  const values = [];
  for await (const { value } of reader) values.push(value);
  return values.length;
}

const keyed = Array.from({ length: 40 }, (_, n) => ['k'.repeat(n), `é${n}😀`, new Uint8Array(n).fill(255 - n)]).flat().map((key) => ({ key }));

console.log('should hash keys as the broker does, and spread records without keys');
await http('POST', 'hashed', { partitions: 3 });
await send('hashed', [{}], ASKED);
await send('hashed', [...keyed, { partition: 2 }, { key: 'k', value: null }], PREDICTED);
const turns = [];
for (let turn = 0; turn < 3; turn++) turns.push((await send('hashed', [{}], PREDICTED))[0].partition);
assert.deepEqual(turns.sort(), [0, 1, 2]);

console.log('should write nothing of a send with an invalid record');
const stored = await count('hashed');
await assert.rejects(send('hashed', [...keyed, { timestampMs: -1 }]), { name: 'INVALID_TIMESTAMP' });
assert.equal(await count('hashed'), stored);
requests.length = 0;

console.log('should retry in the same partitions after more were added, and then use the new ones');
onLostReply = () => http('PATCH', 'hashed', { partitions: 7 });
const retried = await send('hashed', keyed, [...PREDICTED, ...Array(3).fill('produceOnce')]);
assert.equal(await count('hashed'), stored + keyed.length);
const spread = await send('hashed', keyed, ASKED);
assert.deepEqual([retried, spread].map((written) => Math.max(...written.map(({ partition }) => partition))), [2, 6]);
await send('hashed', keyed, PREDICTED);

console.log('should not predict from partitions that have changed before the send');
const told = new Promise((resolve) => (onPlacementChanged = resolve));
await http('PATCH', 'hashed', { partitions: 8 });
await told;
await send('hashed', keyed, ASKED);

console.log('should split a batch after its limit was lowered');
await http('PATCH', 'hashed', { settings: { 'max.message.bytes': '4096' } });
await send('hashed', Array(2).fill({ key: 'k', value: 'x'.repeat(3000) }), [...PREDICTED, 'placeRecords', 'produceOnce', 'produceOnce']);

console.log('should retry where a key was, and then follow it');
await http('POST', 'indexed', { partitions: 2, settings: { 'key.index.enable': 'true' } });
const [{ partition }] = await client.send('indexed', [{ key: 'k', value: 'v' }]);
requests.length = 0;
await send('indexed', [{ key: 'k' }], PREDICTED);
onLostReply = async () => {
  await http('POST', 'indexed/records', { key: 'k', value: null, partition });
  await http('POST', 'indexed/records', { key: 'k', value: 'moved', partition: 1 - partition });
};
assert.deepEqual(await send('indexed', [{ key: 'k' }], [...PREDICTED, 'produceOnce']), [{ partition, offset: 2n }]);
await send('indexed', [{ key: 'other' }], ASKED);
assert.deepEqual(await send('indexed', [{ key: 'k' }], REFUSED).then(([moved]) => moved.partition), 1 - partition);
await send('indexed', [{ key: 'k' }], PREDICTED);
await send('indexed', [{ key: 'unknown' }], ASKED);
client.close();
