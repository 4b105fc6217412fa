// Manual commits and flush: node commits.mjs URL. Run by JavaScriptClientIT.
import assert from 'node:assert/strict';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const url = process.argv[2];

/** @type {Record<string, any>[]} */
const sent = [];
let cutsAtCommit = false;
let onCut = () => {};

class Watched extends WebSocket {
  /** @param {string} text */
  send(text) {
    sent.push(JSON.parse(text));
    if (!cutsAtCommit || sent.at(-1).type !== 'commit') return super.send(text);
    cutsAtCommit = false;
    this.addEventListener('close', onCut);
    return this.close(3000);
  }
}

// Each reading of the clock is past the interval of automatic commits while this is set.
let [stepMs, aheadMs] = [0, 0];
const now = performance.now.bind(performance);
performance.now = () => now() + (aheadMs += stepMs);

const millrace = new Millrace(url, { WebSocket: Watched });
const countSent = (/** @type {string} */ type) => sent.filter((message) => message.type === type).length;

/** @param {string} group */
function join(group, options = {}) {
  const reader = millrace.subscribe({ topics: ['rows'], group, start: 'earliest', autoCommit: false, ...options });
  const records = reader[Symbol.asyncIterator]();
  /** The offset of the last of the next records. */
  const read = async (count = 1) => {
    for (let i = 1; i < count; i++) await records.next();
    return (await records.next()).value.offset;
  };
  return { reader, read };
}

/** @param {() => unknown} condition */
async function until(condition) {
  while (!condition()) await fetch(`${url}/health/ready`).then((response) => response.text());
}

await fetch(`${url}/v1/topics/rows`, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"partitions":1}' });
let settled = 0;
for (let i = 0; i < 49; i++) millrace.send('rows', [{ value: `${i}` }]).then(() => settled++);
millrace.sendTransaction({ rows: [{ value: '49' }] }).then(() => settled++);
millrace.sendTransaction({ missing: [{ value: 'x' }] }).catch(() => settled++);
await millrace.flush();
assert.equal(settled, 51, 'flush waits for every write');

let member = join('a');
await member.read();
stepMs = 6_000;
await member.read(49);
stepMs = 0;
member.reader.commitBeforeMove();
member.reader.close();
assert.equal(countSent('commit'), 0, 'neither time, a move nor a close commits');
assert.equal(sent.find(({ type }) => type === 'subscribe').autoCommitIntervalMs, 0);
await assert.rejects(member.reader.commit(), { name: 'CLOSED' });

member = join('a');
assert.equal(await member.read(), 0n, 'a member that stops before its commit gets the records again');
await member.read(9);
const saved = JSON.parse(JSON.stringify(member.reader.positions));
await member.read(10);
assert.deepEqual(await member.reader.commit(saved), [{ topic: 'rows', partition: 0, offset: 10n }]);
assert.deepEqual(await member.reader.commit([]), []);
await assert.rejects(member.reader.commit([{ offset: 1 }]), TypeError);
member.reader.close();

member = join('a');
assert.equal(await member.read(), 10n);
cutsAtCommit = true;
const whileCut = new Promise((resolve) => (onCut = () => resolve(member.reader.positions)));
assert.equal((await member.reader.commit())[0].offset, 11n, 'a commit outlasts its connection');
assert.equal((await whileCut)[0]?.offset, 11n, 'so do the positions');
assert.equal(await member.read(), 11n);
assert.deepEqual(await member.reader.commit(saved), [], 'an old position does not move the group back');
member.reader.close();

await fetch(`${url}/v1/topics/shared`, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"partitions":2}' });
await millrace.send('shared', [0, 1].map((partition) => ({ partition, value: 'x' })));
member = join('b', { topics: ['shared'] });
await member.read(2);
const both = member.reader.positions;
const waiting = assert.rejects(member.read());
assert.equal(await join('b', { topics: ['shared'] }).read(), 0n, 'a revocation does not commit');
assert.equal((await member.reader.commit(both)).length, 1, 'a partition that has moved is left out');
member.reader.close();
await waiting;

member = join('c', { start: undefined });
await until(() => member.reader.positions.length);
const [latest] = await millrace.send('rows', [{ value: '50' }]);
await member.read();
member.reader.close();
member = join('c', { start: undefined });
assert.equal(await member.read(), latest.offset, 'a group that begins at the end keeps that start');
member.reader.close();
await millrace.send('rows', [{ value: '51' }]);
member = join('c', { start: undefined, offsets: [{ topic: 'rows', partition: 0, offset: latest.offset + 1n }] });
assert.equal(await member.read(), latest.offset + 1n, 'a member that has never committed continues at its own offsets');
member.reader.close();

member = join('stopped', { autoCommit: true });
await member.read(3);
await Promise.all([member.reader.stop(), assert.rejects(member.read())]);
assert.equal(await join('stopped').read(), 3n, 'a stop commits the record in hand');

member = join('d', { autoCommit: true, autoCommitIntervalMs: 0 });
await member.read(50);
await assert.rejects(member.reader.commit(), TypeError);
member.reader.close();
assert.equal(await join('d').read(), 49n, 'with an interval of 0, the client still commits');

assert.throws(() => join(undefined), TypeError);
assert.throws(() => join('e', { autoCommitIntervalMs: 100 }), TypeError);
millrace.close();
