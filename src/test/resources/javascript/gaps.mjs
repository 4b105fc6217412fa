// The warnings of a loop whose topic is deleted: node gaps.mjs URL. Run by JavaScriptClientIT.
import assert from 'node:assert/strict';
import { gapLogger } from '../../../main/resources/io/millrace/javascript/gaps.js';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const url = process.argv[2];
const millrace = new Millrace(url);

/** @type {string[]} */
const warnings = [];
console.warn = (text) => warnings.push(text);

/** @type {(topic: string, options: object) => Promise<string>} */
async function warningsOfDeletion(topic, options) {
  await fetch(`${url}/v1/topics/${topic}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"partitions":1}' });
  await millrace.send(topic, [{ value: 'only' }]);
  const closed = millrace.subscribe({ topics: [topic], start: 'earliest' });
  for await (const { value } of closed) if (value === 'only') closed.close();
  assert.deepEqual(warnings, []);

  for await (const record of millrace.subscribe({ topics: [topic], start: 'earliest', ...options })) {
    await fetch(`${url}/v1/topics/${record.topic}`, { method: 'DELETE' });
  }
  return warnings.splice(0).join('\n');
}

assert.match(await warningsOfDeletion('a', {}), /^millrace: a-0 was deleted .* at offset 1\n.*ended the subscription to a: .*deleted.*$/);
assert.match(await warningsOfDeletion('b', { onGap: () => {} }), /^.*ended the subscription to b: .*$/);
millrace.close();

const log = gapLogger();
for (const cause of ['compaction', 'retention', 'compaction']) log({ topic: 't', partition: 0, fromOffset: 3n, toOffset: 7n, cause });
log({ topic: 't', partition: 0, fromOffset: 7n, toOffset: 3n, cause: 'truncation' });
assert.deepEqual(warnings, [
  'millrace: the subscription skips offsets 3 to 6 of t-0 (compaction); further gaps of this cause are not logged',
  'millrace: the subscription skips offsets 3 to 6 of t-0 (retention)',
  'millrace: the subscription goes back from offset 7 to 3 of t-0 (truncation)',
]);
