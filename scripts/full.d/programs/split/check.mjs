// The verdict on the files of a run: check.mjs FOLDER WHAT [LAG_MS]
//   arrived  says nothing, and succeeds once every reader has every acknowledged record
//   loss     nothing is lost, invented or repeated, and every writer has used new partitions
//   order    also, each key is in order
//   all      also, the readers that should lag did, splits paused nobody for long, and all members of the groups got work
import { isTolerable } from '../../../lib/speed.mjs';
import { lines, named } from './folder.mjs';

const MAX_PAUSE_MS = 2000;
const MEMBERS = 4;
const BUSY_MS = 4000;

/** Their acknowledgements say nothing of when a record reached the topic, so its first delivery counts. */
const INDIRECT_WRITERS = ['command', 'transform'];

const [what, lagMs] = process.argv.slice(3);
const events = lines('events').map(([atMs, name, partitions]) => ({ atMs: Number(atMs), name, partitions: Number(partitions) }));
const writers = named('.writer');
const sent = new Map(writers.flatMap((writer) => lines(`${writer}.sent`).map(([key, number, sentMs, doneMs, outcome]) => [
  `${key} ${number}`, { writer, key, sentMs: Number(sentMs), doneMs: Number(doneMs), isAcknowledged: outcome === 'acknowledged' },
])));
const readers = named('.reader').map((name) => ({
  name,
  keys: lines(`${name}.reader`)[0].filter(Boolean),
  records: lines(`${name}.read`).map(([atMs, member, partition, offset, key, number, sentMs]) => (
    { atMs: Number(atMs), member, partition: Number(partition), offset: Number(offset), key, number: Number(number), sentMs: Number(sentMs), id: `${key} ${number}` }
  )),
}));
const delivered = readers.flatMap(({ records }) => records);

/** The first delivery of each record, to any reader. */
const firsts = new Map(delivered.toSorted((a, b) => b.atMs - a.atMs).map((record) => [record.id, record]));

/** @typedef {typeof readers[0]} Reader */

/** @type {(numbers: number[]) => number} */
const largest = (numbers) => numbers.reduce((a, b) => Math.max(a, b), -Infinity);

/** @type {(isMet: boolean, violation: string) => void} */
function demand(isMet, violation) {
  if (isMet) return;
  console.log(`VIOLATION ${violation}`);
  process.exitCode = 1;
}

/** @type {(kind: string, name: string, items: unknown[]) => void} */
const demandNone = (kind, name, items) => demand(!items.length, `${kind}: ${name} has ${items.length}, first ${JSON.stringify(items[0])}`);

/**
 * The records that a reader lacks. One with an unknown outcome must reach all readers or none.
 * @param {Reader} reader
 */
function missed({ keys, records }) {
  const seen = new Set(records.map(({ id }) => id));
  const isDue = ([id, { key, isAcknowledged }]) => (isAcknowledged || firsts.has(id)) && (!keys.length || keys.includes(key));
  return [...sent].filter(isDue).map(([id]) => id).filter((id) => !seen.has(id));
}

/**
 * The records that came before their key's previous one. That holds for a group's repetitions too.
 * @param {Reader} reader
 */
function early({ records }) {
  const last = new Map();
  return records.filter(({ key, number }) => {
    const isEarly = number > (last.get(key) ?? -1) + 1;
    last.set(key, number);
    return isEarly;
  });
}

/** @param {Reader} reader */
function checkDeliveries(reader) {
  const { name, records } = reader;
  const seen = new Set();
  const repeated = records.filter(({ id }) => seen.has(id) || !seen.add(id));
  const commits = lines(`${name}.commits`).map((fields) => fields.map(Number));
  const isCommitted = (record) => commits.some(([atMs, partition, offset]) => atMs < record.atMs && partition === record.partition && offset > record.offset);
  const isGroup = name.includes('-group');
  const disordered = early(reader);
  console.log(`${name}: ${seen.size} records, ${repeated.length} repeated, ${disordered.length} too early`);
  demand(!isGroup || commits.length > 0, `commits: none of ${name} was seen`);
  demandNone('lost', name, missed(reader));
  demandNone('never sent', name, records.filter(({ id, sentMs }) => sent.get(id)?.sentMs !== sentMs));
  demandNone('stored twice', name, records.filter(({ id, partition, offset }) => firsts.get(id).partition !== partition || firsts.get(id).offset !== offset));
  demandNone('repeated', name, isGroup ? repeated.filter(isCommitted) : repeated);
  if (what !== 'loss') demandNone('order', name, disordered);
}

/** @param {string} writer */
function checkWrites(writer) {
  const own = [...sent].filter(([, record]) => record.writer === writer);
  const unknown = own.filter(([, { isAcknowledged }]) => !isAcknowledged).map(([, record]) => record);
  const partitions = new Set(own.flatMap(([id]) => firsts.get(id)?.partition ?? []));
  console.log(`${writer} wrote ${own.length} records to ${partitions.size} partitions, ${unknown.length} with an unknown outcome`);
  // After added partitions, a producer moves only when it refreshes its metadata.
  if (events.some(({ name }) => name === 'split')) demand(largest([...partitions]) >= events.at(-1).partitions / 2, `unused: ${writer} wrote to no new partition`);
  const fault = phases('fault')[0];
  demandNone('failed without a fault', writer, unknown.filter(({ sentMs, doneMs }) => !fault || doneMs < fault.fromMs || sentMs > fault.toMs));
}

/**
 * The times from each event of this name until the run had settled.
 * @param {string} name
 */
function phases(name) {
  return events.flatMap((event, at) => (event.name !== name ? [] : {
    partitions: event.partitions, fromMs: event.atMs, toMs: events.slice(at).find((next) => next.name === 'settled')?.atMs ?? Infinity,
  }));
}

/**
 * A writer's pause is the longest wait for an acknowledgement. A reader's is the longest time from a send to its delivery.
 * @param {ReturnType<typeof phases>[0]} phase
 * @param {boolean} hasFault
 */
function checkPauses({ partitions, fromMs, toMs }, hasFault) {
  const longest = (/** @type {number[][]} */ waits) => largest(waits.filter(([from, to]) => to >= fromMs && from <= toMs).map(([from, to]) => to - from));
  const ofWriter = (writer) => [...sent].filter(([, each]) => each.writer === writer)
    .map(([id, { sentMs, doneMs }]) => [sentMs, INDIRECT_WRITERS.includes(writer) ? firsts.get(id)?.atMs : doneMs]);
  const caughtUp = readers.filter(({ name }) => !/-(lagging|resumed|afterwards)$/.test(name));
  for (const [kind, pauses] of Object.entries({
    writers: writers.map((writer) => [writer, longest(ofWriter(writer))]),
    readers: caughtUp.map(({ name, records }) => [name, longest(records.map(({ sentMs, atMs }) => [sentMs, atMs]))]),
  })) {
    const title = `the ${kind} in the split to ${partitions}${hasFault ? ' with the fault' : ''}`;
    console.log(`longest pauses of ${title}, in ms: ${pauses.map((pause) => pause.join(' ')).join(', ')}`);
    const passes = ([name, ms]) => ms >= 0 && isTolerable(`the pause of ${name}, among ${title}`, ms, 'at-most', MAX_PAUSE_MS, 'ms');
    if (!hasFault) demandNone('pause', title, pauses.filter((pause) => !passes(pause)));
  }
}

/** @param {Reader} reader */
function checkLag({ name, records }) {
  const stopMs = events.find((event) => event.name === 'stop').atMs;
  const lagged = records.filter(({ atMs }) => atMs < stopMs);
  const partitions = new Set(lagged.map(({ partition }) => partition));
  const oldestMs = largest(lagged.map(({ atMs, sentMs }) => atMs - sentMs));
  console.log(`under load, ${name} read ${lagged.length} records of ${partitions.size} partitions, up to ${oldestMs} ms late`);
  demand(partitions.size > 1, `lag: ${name} passed no split while it lagged`);
  demand(oldestMs >= Number(lagMs), `lag: ${name} never lagged by ${lagMs} ms`);
}

/** @param {Reader} reader */
function checkMembers({ name, records }) {
  for (const { atMs: endMs, partitions } of events.filter((event) => event.name === 'settled' && event.partitions >= MEMBERS)) {
    const recent = records.filter(({ atMs }) => atMs > endMs - BUSY_MS && atMs <= endMs);
    const counts = Array.from({ length: MEMBERS }, (_, at) => recent.filter(({ member }) => Number(member) === at).length);
    console.log(`with ${partitions} partitions, the members of ${name} got ${counts.join(', ')} records in ${BUSY_MS} ms`);
    demand(!counts.includes(0), `idle: a member of ${name} got nothing with ${partitions} partitions`);
  }
}

if (what === 'arrived') process.exit(readers.some((reader) => missed(reader).length) ? 1 : 0);
writers.forEach(checkWrites);
readers.forEach(checkDeliveries);
if (what === 'all') {
  readers.filter(({ name }) => name.endsWith('-lagging')).forEach(checkLag);
  readers.filter(({ name }) => name.endsWith('-group')).forEach(checkMembers);
  for (const phase of phases('split')) checkPauses(phase, false);
  for (const phase of phases('fault')) checkPauses(phase, true);
}
