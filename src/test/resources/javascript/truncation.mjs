// Readers whose broker loses its last two records: node truncation.mjs MODULE URL. Run by TruncatedPositionsIT.
import assert from 'node:assert/strict';
import { readSync, writeSync } from 'node:fs';

const { Millrace } = await import(process.argv[2]);
const millrace = new Millrace(process.argv[3]);

function open(options) {
  const gaps = [];
  const subscription = millrace.subscribe({ topics: ['events'], onGap: ({ cause, toOffset }) => gaps.push([cause, toOffset]), ...options });
  const records = subscription[Symbol.asyncIterator]();
  const take = async (count) => (count ? (await records.next()).value.value + (await take(count - 1)) : '');
  return { subscription, gaps, take };
}

const readers = [{}, { where: "key = 'ann'" }, { group: 'pages' }].map((options) => open({ start: 'earliest', ...options }));
for (const { take } of readers) assert.equal(await take(3), 'abc');
const { resumeToken } = readers[0].subscription;

// Blocks, so that nobody reconnects before the log has grown back.
writeSync(1, 'read\n');
readSync(0, Buffer.alloc(1));

for (const { take, gaps } of [...readers, open({ resumeToken })]) {
  assert.equal(await take(1), 'x');
  assert.deepEqual(gaps, [['truncation', 1n]]);
}
process.exit(0);
