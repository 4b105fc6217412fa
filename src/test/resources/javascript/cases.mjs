// The cases that HTTP and both clients share, in one JavaScript client: node cases.mjs URL FILE. The broker has the topics "written" and "given".
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const [url, file] = process.argv.slice(2);
const losses = [];
const millrace = new Millrace(url, { timeoutMs: 20_000, onDisconnected: (error) => losses.push(error.message) });

const CALLS = {
  send: ({ topic = 'written', records, options }) => millrace.send(topic, records, options),
  transaction: ({ topic = 'written', records, options }) => millrace.sendTransaction({ [topic]: records }, options),
  latest: ({ topic = 'given', key, options }) => millrace.latest(topic, key, options),
  async read({ topic = 'given', options }) {
    const reader = millrace.subscribe({ topics: [topic], start: 'earliest', onCaughtUp: () => reader.close(), ...options });
    for await (const record of reader) return record;
    return null;
  },
};

async function run(one) {
  await millrace.send('written', [{ key: 'k', value: 'old' }]);
  const outcome = CALLS[one.call](one);
  if ('refused' in one) await assert.rejects(outcome, ({ message }) => message.toLowerCase().includes(one.refused.toLowerCase()));
  else if (one.conflict) await assert.rejects(outcome, { name: 'APPEND_CONDITION_FAILED' });
  else if ('first' in one) assert.equal((await outcome)?.value ?? null, one.first);
  else await outcome;
  assert.equal((await millrace.latest('written', 'k'))?.value ?? null, 'then' in one ? one.then : 'old');
  assert.deepEqual(losses.splice(0), []);
}

for (const one of JSON.parse(await readFile(file, 'utf8'))) {
  await run(one).catch((error) => {
    console.log(`${one.call}, ${one.name}: ${error.message}`);
    process.exitCode = 1;
  });
}
millrace.close();
