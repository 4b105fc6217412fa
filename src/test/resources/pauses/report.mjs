// The verdict on a journal of scripts/faults.sh --pauses, from standard input. Prints each kind's longest pause for each fault, and what went wrong.
// Exits with 0 if everything held, 4 while a call or a record is outstanding, and 1 otherwise. scripts/lib/speed.sh judges the long pauses.
//
// A line has the time in ms, and one of these events. A client is LANGUAGE/KIND/TEAM[/KEY]. Other events only help to explain a pause.
//   begin FAULT LIMIT URL_LIMIT JOB_LIMIT    end FAULT        the span of a fault, with its limits in seconds
//   call CLIENT ID [TOPIC KEY]               done CLIENT ID   a send or another request; the pause is its duration
//   got CLIENT ID PARTITION                  a delivery; the pause is the time since the partition's last one, and a job's the time since its send
//   ready LANGUAGE/TEAM                      close TEAM       error CLIENT TEXT
//   gap CLIENT CAUSE                         an error during a fault; a new group may report the records before its start
import { readFileSync } from 'node:fs';
import { isTolerable } from '../../../../scripts/lib/speed.mjs';

const PARTITIONS = 3;
const SHOWN_PROBLEMS = 40;

/** The span in which a node is both silent and fenced. Only new clients are judged in it. */
const FENCED = 'start_while_fenced';

/**
 * @typedef {{client: string, fromMs: number, toMs?: number}} Pause
 * @typedef {{name: string, fromMs: number, toMs: number, limits: number[], longest: Map<string, Pause>}} Span
 */

/** @type {Span[]} */
const spans = [];
/** @type {Map<string, Pause & {topic?: string, key?: string, index: number}>} */
const calls = new Map();
/** @type {Map<string, {ms: number, id: string, partition: string}[]>} */
const deliveries = new Map();
/** @type {Map<string, number>} */
const closedMs = new Map();
/** @type {Map<string, number>} */
const repeats = new Map();
/** @type {string[][]} */
const [wrong, outstanding] = [[], []];
/** @type {{what: string, seconds: number, limit: number}[]} */
const late = [];

const clock = (ms) => new Date(ms).toISOString().slice(11, 23);
const kindOf = (client) => client.split('/', 2).join(' ');
const secondsOf = ({ fromMs, toMs }) => (toMs - fromMs) / 1000;
const isWithin = (span, ms) => span.fromMs <= ms && ms < span.toMs;

/** @param {string} line */
function take(line) {
  const [time, event, name, ...rest] = line.split(' ');
  const ms = Number(time);
  if (event === 'begin') spans.push({ name, fromMs: ms, toMs: Infinity, limits: rest.map(Number), longest: new Map() });
  else if (event === 'end') spans.findLast((span) => span.name === name).toMs = ms;
  else if (event === 'close') closedMs.set(name, ms);
  else if (event === 'call') calls.set(rest[0], { client: name, fromMs: ms, topic: rest[1], key: rest[2], index: calls.size });
  else if (event === 'done' && calls.has(rest[0])) calls.get(rest[0]).toMs = ms;
  else if (event === 'error' || (event === 'gap' && spans.some((span) => isWithin(span, ms)))) wrong.push(`${clock(ms)} ${name}: ${event} ${rest.join(' ')}`);
  else if (event === 'got') (deliveries.get(name) ?? deliveries.set(name, []).get(name)).push({ ms, id: rest[0], partition: rest[1] });
}

/** @type {(pause: Pause, kind?: string) => void} */
function count(pause, kind = kindOf(pause.client)) {
  const first = spans.find((span) => pause.fromMs < span.toMs && pause.toMs > span.fromMs);
  for (const span of spans) {
    const counts = span.name === FENCED ? kind.includes(' new-') && isWithin(span, pause.fromMs) : span === first;
    if (counts && (!span.longest.has(kind) || secondsOf(pause) > secondsOf(span.longest.get(kind)))) span.longest.set(kind, pause);
  }
}

/**
 * Checks that a reader got each record that was sent during its faults, once and in its producer's order. Groups and queues may repeat records.
 * @param {string} client
 */
function judgeReader(client) {
  const [, kind, team, key] = client.split('/');
  const got = deliveries.get(client);
  const [seen, lastMs, lastIndex] = [new Set(), new Map(), new Map()];
  for (const { ms, id, partition } of got) {
    if (seen.has(id)) {
      if (kind === 'group' || kind === 'queue') repeats.set(kindOf(client), (repeats.get(kindOf(client)) ?? 0) + 1);
      else wrong.push(`${clock(ms)} ${client} got ${id} twice`);
      continue;
    }
    seen.add(id);
    if (lastMs.has(partition)) count({ client: `${client}, partition ${partition}`, fromMs: lastMs.get(partition), toMs: ms });
    lastMs.set(partition, ms);
    const sent = calls.get(id);
    if (!sent) continue; // The input may be the end of a journal.
    const source = `${sent.client} ${sent.key}`;
    if (kind === 'queue') count({ client: `${client}, job ${id} of partition ${partition}`, fromMs: sent.fromMs, toMs: ms }, `${kindOf(client)}'s job`);
    else if (sent.index < lastIndex.get(source)) wrong.push(`${clock(ms)} ${client} got ${id} out of order`);
    lastIndex.set(source, sent.index);
  }
  const own = spans.filter((span) => got[0].ms <= span.fromMs && span.toMs <= (closedMs.get(team) ?? Infinity));
  const isDue = (sent) => sent.topic === (kind === 'queue' ? 'jobs' : 'gates') && sent.key === (key ?? sent.key) && own.some((span) => isWithin(span, sent.fromMs));
  const missing = [...calls.keys()].filter((id) => !seen.has(id) && calls.get(id).toMs && isDue(calls.get(id)));
  if (missing.length) outstanding.push(`${client} lacks ${missing.length} records, first ${missing[0]} of ${clock(calls.get(missing[0]).fromMs)}`);
  if (own.length && lastMs.size !== (key ? 1 : PARTITIONS)) wrong.push(`${client} read ${lastMs.size} partitions`);
}

/** @type {(span: Span, kind: string) => string} */
function judgePause({ name, fromMs, limits: [usual, ofUrl, ofJob], longest }, kind) {
  const pause = longest.get(kind);
  if (!pause) return '';
  const limit = kind.includes('queue') ? ofJob : kind.includes('URL') ? ofUrl : usual;
  const seconds = secondsOf(pause).toFixed(1);
  if (Number(seconds) <= limit) return seconds;
  const what = `${name}, the pause of ${pause.client} from ${clock(pause.fromMs)}, second ${((pause.fromMs - fromMs) / 1000).toFixed(1)} of the fault`;
  late.push({ what, seconds: Number(seconds), limit });
  return `**${seconds}**`;
}

readFileSync(0, 'utf8').split('\n').slice(0, -1).forEach(take);
if (!spans.length || !deliveries.size) wrong.push('the journal has no fault, or no delivery');
for (const [id, call] of calls) {
  if (call.toMs) count(call);
  else if (spans.some((span) => call.fromMs < span.toMs)) outstanding.push(`${call.client} has no result for ${id} of ${clock(call.fromMs)}`);
}
for (const client of deliveries.keys()) judgeReader(client);

console.log(`| longest pause, s | ${spans.map(({ name }) => name).join(' | ')} |\n|---${'|---'.repeat(spans.length)}|`);
for (const kind of new Set(spans.flatMap(({ longest }) => [...longest.keys()]).sort())) console.log(`| ${kind} | ${spans.map((span) => judgePause(span, kind)).join(' | ')} |`);
console.log(`\n${calls.size} calls and ${deliveries.size} readers. Repeated records: ${[...repeats].map((each) => each.join(' ')).join(', ') || 'none'}.`);
for (const [label, problems] of Object.entries({ WRONG: wrong, OUTSTANDING: outstanding })) {
  for (const problem of problems.slice(0, SHOWN_PROBLEMS)) console.log(`${label}: ${problem}`);
}
late.sort((one, other) => one.what.localeCompare(other.what));
const tooLate = late.filter(({ what, seconds, limit }) => !isTolerable(what, seconds, 'at-most', limit, 's'));
console.log(`${wrong.length} wrong, ${outstanding.length} outstanding, ${late.length} late`);
process.exitCode = outstanding.length && !wrong.length ? 4 : Math.sign(wrong.length + tooLate.length);
