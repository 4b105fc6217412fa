// A page opens a room and scrolls back: node history.mjs MODULE URL. Run by KeyHistoryIT.
import assert from 'node:assert/strict';

const { Millrace } = await import(process.argv[2]);
const millrace = new Millrace(process.argv[3]);
const values = ({ records }) => records.map(({ value }) => Number(value));

await millrace.send('chat', Array.from({ length: 900 }, (_, i) => ({ key: i % 100 ? `other${i % 7}` : 'room', value: `${i / 100}` })));
const room = millrace.subscribe({ topics: ['chat'], where: "key = 'room'", lastRecords: 3 });
await assert.rejects(millrace.history('chat', 'room', { before: room.startCursor }), /the cursor is null/);
const shown = [];
for await (const record of room) if (shown.push(record) === 3) break;
assert.deepEqual(values({ records: shown }), [6, 7, 8]);

const first = await millrace.history('chat', 'room', { before: room.startCursor, limit: 4 });
const second = await millrace.history('chat', 'room', { before: first.next, limit: 2 });
assert.deepEqual([values(first), first.more, values(second), second.more], [[5, 4, 3, 2], true, [1, 0], false]);
assert.deepEqual((await millrace.history('chat', 'room', { after: first.previous })).records, shown);
const decoded = await millrace.history('chat', 'room', { direction: 'forward', limit: 2, decode: 'schema' });
assert.deepEqual(decoded.records.map(({ key, valueJson }) => [key, valueJson]), [['room', 0], ['room', 1]]);

const nowMs = Date.now();
await millrace.send('chat', [0, 1, 2, 3].map((i) => ({ key: 'timed', value: `${i}`, timestampMs: nowMs + i })));
assert.deepEqual(values(await millrace.history('chat', 'timed', { fromMs: nowMs + 1, toMs: BigInt(nowMs + 3) })), [2, 1]);
await assert.rejects(millrace.history('chat', 'timed', { fromMs: new Date() }), TypeError);

await assert.rejects(millrace.history('chat', 'room', { before: 'nonsense' }), { name: 'INVALID_RESUME_TOKEN' });
await assert.rejects(millrace.history('chat', 'room', { before: first.next, after: first.next }), TypeError);
millrace.close();
