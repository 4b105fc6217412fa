/**
 * The checks of the arguments of calls. They throw a TypeError for a member that would be ignored, and for one that the server would take for a
 * broken message, which it answers by closing the connection of all calls.
 */
import { isUint8Array } from './json.js';

/** @typedef {Record<string, any>} Members an argument that is not checked yet */
/** @typedef {{name: string, fits: (value: any) => boolean}} Kind the values that a member can have */

const BUFFER_BYTES = 32 << 20;
const MAX_BLOCK_MS = 60_000;
const MAX_REPLY_MS = 60_000;
const HOUR_MS = 3_600_000;

/** @type {Kind} */
export const TEXT = { name: 'a string of whole characters', fits: (value) => typeof value === 'string' && !/\p{Surrogate}/u.test(value) };
/** @type {(bits: number) => Kind} */
const wholeOf = (bits) => ({
  name: `a whole number of ${bits} bits`,
  fits: (value) => typeof value !== 'object' && /^-?\d{1,19}$/.test(value) && BigInt.asIntN(bits, BigInt(String(value))) === BigInt(String(value)),
});
export const WHOLE = wholeOf(64);
export const INT = wholeOf(32);
/** @type {Kind} */
const AMOUNT = { name: 'a number from 0', fits: (value) => Number(value) >= 0 };
/** @type {Kind} */
const CODING = { name: '"schema" or "none"', fits: (value) => value === 'schema' || value === 'none' };
/** @type {Kind} */
const DECODING = { name: '"schema", "json" or "none"', fits: (value) => value === 'json' || CODING.fits(value) };
/** @type {(type: string) => Kind} */
const ofType = (type) => ({ name: `a ${type}`, fits: (value) => typeof value === type });
/** @type {(name: string, fits: Kind['fits']) => Kind} */
export const listOf = (name, fits) => ({ name: `an array of ${name}`, fits: (value) => Array.isArray(value) && [...value].every(fits) });
/** @type {(kind: Kind, names: string) => Record<string, Kind>} */
const allOf = (kind, names) => Object.fromEntries(names.split(' ').map((name) => [name, kind]));

export const CONDITIONS = allOf(WHOLE, 'ifKeyOffset ifEndOffset');
const OF_STREAMS = { topics: listOf('strings', TEXT.fits), group: TEXT, decode: DECODING, ...allOf(WHOLE, 'creditRecords creditBytes') };
const OF_QUEUES = { ...OF_STREAMS, fromEarliest: ofType('boolean'), onError: ofType('function') };
/** @type {(least: number) => Kind} */
const intFrom = (least) => ({ name: `a whole number from ${least} to 2147483647`, fits: (value) => typeof value === 'number' && INT.fits(value) && value >= least });
const OF_JOBS = { ...OF_QUEUES, ...allOf(intFrom(1), 'concurrency jobTimeoutMs'), ...allOf(intFrom(0), 'backoffMs backoffMaxMs') };
/** @type {Kind} */
const VERSION = { name: '"latest" or a whole number from 1', fits: (value) => value === 'latest' || intFrom(1).fits(value) };
const OF_READS = { decode: DECODING, schemaVersion: VERSION };
const OF_SUBSCRIPTIONS = {
  ...OF_STREAMS,
  ...OF_READS,
  partitions: listOf('whole numbers', INT.fits),
  offsets: listOf('positions', (each) => TEXT.fits(each?.topic) && INT.fits(each.partition) && WHOLE.fits(each.offset)),
  ...allOf(TEXT, 'pattern start where select resumeToken onSlow onOutOfRange memberId instanceId assignor'),
  ...allOf(WHOLE, 'timestampMs lastRecords'),
  ...allOf(INT, 'memberEpoch autoCommitIntervalMs maxPollIntervalMs rebalanceTimeoutMs'),
  autoCommit: ofType('boolean'),
  ...allOf(ofType('function'), 'onGap onCaughtUp onReset onErased'),
};
const OF_LOOKUPS = { partition: INT, select: TEXT, ...OF_READS };
/** @type {Kind} */
const DIRECTION = { name: '"backward" or "forward"', fits: (value) => value === 'backward' || value === 'forward' };
const OF_HISTORY = { ...allOf(TEXT, 'before after select'), ...allOf(WHOLE, 'fromMs toMs'), direction: DIRECTION, limit: intFrom(1), ...OF_READS };
/** @type {Kind} */
export const BYTES = { name: 'a Uint8Array or a string of whole characters', fits: (value) => isUint8Array(value) || TEXT.fits(value) };
const OF_ROWS = { prefix: BYTES, ...allOf(TEXT, 'after select'), limit: intFrom(1), ...OF_READS };

/** The starts that use each kind of position; the first is meant if none is given. */
const STARTS = { offsets: ['continue', 'offsets', 'table'], timestampMs: ['timestamp'], lastRecords: ['last'], resumeToken: ['resume', 'table'] };

/**
 * The JSON of a message, with strings for bigints. A replacer makes JSON.stringify several times slower, so it is used only after a failure.
 * @type {(message: unknown) => string}
 */
export function toJson(message) {
  try {
    return JSON.stringify(message);
  } catch {
    return JSON.stringify(message, (name, value) => (typeof value === 'bigint' ? String(value) : value));
  }
}

/** @type {(name: string, value: unknown, kind: Kind) => void} */
export function requireKind(name, value, kind) {
  if (kind.fits(value)) return;
  throw new TypeError(`${name} is ${typeof value === 'function' ? 'a function' : toJson(value)?.slice(0, 200)}, expected ${kind.name}`);
}

/** @type {Kind} */
export const OBJECT = { name: 'an object', fits: (value) => Object.prototype.toString.call(value) === '[object Object]' };

/**
 * Throws for a member that is unknown or of the wrong kind. Handlers of the application's own events pass.
 * @type {(members: Members, kinds: Record<string, Kind>) => void}
 */
export function check(members, kinds) {
  for (const [name, value] of Object.entries(members)) {
    if (value == null) continue;
    if (Object.hasOwn(kinds, name)) requireKind(name, value, kinds[name]);
    else if (typeof value === 'function' && /^on[A-Z]/.test(name)) refuseIgnored({ [name]: value }, Object.keys(kinds), []);
    else throw new TypeError(`${name} is unknown, expected one of ${Object.keys(kinds).join(', ')}`);
  }
}

/** @type {(name: string) => string} */
const folded = (name) => name.toLowerCase().replace(/[-_]/g, '');

/**
 * Whether two names differ only by one letter that is wrong, missing, added or swapped with the next.
 * @type {(one: string, other: string) => boolean}
 */
function isTypo(one, other) {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  const [a, b] = [one.slice(at), other.slice(at)];
  return a.slice(1) === b.slice(1) || a.slice(1) === b || a === b.slice(1) || a === b[1] + b[0] + b.slice(2);
}

/**
 * Throws for a member that would be ignored although it is a known one misspelt, or one that belongs elsewhere. Other extras pass.
 * @type {(members: Members, known: string[], misplaced: string[]) => void}
 */
export function refuseIgnored(members, known, misplaced) {
  for (const name of Object.keys(members)) {
    if (members[name] === undefined || known.includes(name)) continue;
    /** @param {string} meant */
    const isMeant = (meant) => folded(meant) === folded(name) || (members[meant] === undefined && isTypo(folded(meant), folded(name)));
    if (known.some(isMeant) || misplaced.some(isMeant)) throw new TypeError(`${name} has no effect here, expected one of ${known.join(', ')}`);
  }
}

/** @type {(paths?: string | string[]) => string | undefined} */
const joined = (paths) => (Array.isArray(paths) ? paths.join(',') : paths);

/**
 * The decoding of a read. A schema version implies one by schema.
 * @type {(options: Members) => string | undefined}
 */
const decodingOf = ({ decode, schemaVersion }) => decode ?? (schemaVersion == null ? undefined : 'schema');

const OF_CLIENTS = 'lazyConnect ticket reuseTicket token user password clientId onDisconnected maxBlockMs timeoutMs bufferBytes WebSocket'.split(' ');
const MAX_WARNINGS = 100;

/** @type {Set<string>} */
const givenWarnings = new Set();

/**
 * Warns once about each option that a call accepts and ignores. Values are left out, since they may be secrets.
 * @type {(call: string, options: Members, known: string[]) => void}
 */
export function warnIgnored(call, options, known) {
  for (const name of Object.keys(options)) {
    if (options[name] == null || known.includes(name)) continue;
    const advice = name === 'subject' ? 'give it to enter or usePresence, or put it into the ticket' : `expected one of ${known.join(', ')}`;
    const warning = `millrace: ${call} ignores the option ${toJson(name)}; ${advice}`;
    if (givenWarnings.has(warning) || givenWarnings.size >= MAX_WARNINGS) continue;
    givenWarnings.add(warning);
    console.warn(warning);
  }
}

/**
 * The options of a client, with their defaults. Extras pass with a warning, since applications hand over their whole configuration.
 * @type {(options: Members) => Members}
 */
export function clientOptions(options) {
  const { clientId, reuseTicket, bufferBytes, maxBlockMs, timeoutMs } = options;
  check({ clientId, reuseTicket, bufferBytes, maxBlockMs, timeoutMs }, { clientId: TEXT, reuseTicket: ofType('boolean'), ...allOf(AMOUNT, 'bufferBytes maxBlockMs timeoutMs') });
  const ofCalls = ['encode', 'decode', 'where', 'select', 'offsets'].find((name) => options[name] != null);
  if (ofCalls) throw new TypeError(`${ofCalls} has no effect on a client; give it to each call`);
  warnIgnored('new Millrace', options, OF_CLIENTS);
  const blockMs = Number(maxBlockMs ?? MAX_BLOCK_MS);
  return {
    ...options,
    clientId: clientId ?? 'millrace.js',
    bufferBytes: bufferBytes ?? BUFFER_BYTES,
    maxBlockMs: blockMs,
    timeoutMs: Number(timeoutMs ?? Math.max(blockMs, MAX_BLOCK_MS) + MAX_REPLY_MS),
  };
}

/**
 * The start of a subscription, which its position implies if it names none.
 * @type {(options: Members) => string | undefined}
 */
function startOf(options) {
  let { start } = options;
  for (const [name, starts] of Object.entries(STARTS)) {
    if (options[name] == null || options[name].length === 0) continue;
    start ??= starts[0];
    if (!starts.includes(start)) throw new TypeError(`${name} has no effect with start ${start}; it needs start ${starts.join(' or ')}`);
  }
  return start;
}

/** @type {(position: Members) => Members} */
const onlyPosition = ({ topic, partition, offset }) => ({ topic, partition, offset });

/** @type {(given: Members) => Members} */
export function subscriptionOptions(given) {
  requireKind('the subscription', given, OBJECT);
  const options = { ...given, select: joined(given.select) };
  check(options, OF_SUBSCRIPTIONS);
  if (given.autoCommit === false) {
    if (!given.group || Number(given.autoCommitIntervalMs)) throw new TypeError('autoCommit: false needs a group, and no autoCommitIntervalMs');
    Object.assign(options, { autoCommitIntervalMs: 0 });
  }
  const credit = { creditRecords: given.creditRecords ?? 1000, creditBytes: given.creditBytes ?? 1 << 20 };
  const offsets = given.offsets?.map(onlyPosition);
  const isInSnapshot = given.offsets?.some((/** @type {Members} */ each) => each.isInSnapshot) || null;
  return withoutNulls({ ...options, ...credit, decode: decodingOf(given), start: startOf(given), offsets, isInSnapshot });
}

/** @type {(topic: unknown, given: Members) => Members} */
export function tableOptions(topic, given) {
  requireKind('topic', topic, TEXT);
  requireKind('the options', given, OBJECT);
  const options = { ...given, select: joined(given.select) };
  check(options, { keys: listOf('strings', TEXT.fits), ...allOf(TEXT, 'where select'), ...OF_READS, creditBytes: WHOLE });
  return withoutNulls(options);
}

/** @type {(given: Members[]) => import('./millrace.js').Position[]} */
export function committedPositions(given) {
  requireKind('the positions', given, OF_SUBSCRIPTIONS.offsets);
  return given.map(({ topic, partition, offset }) => ({ topic, partition: Number(partition), offset: BigInt(offset) }));
}

/** @type {(options: Members) => Members} */
export function queueOptions(options) {
  requireKind('the subscription', options, OBJECT);
  check(options, OF_QUEUES);
  requireKind('group', options.group, TEXT);
  requireKind('topics', options.topics, OF_QUEUES.topics);
  return withoutNulls(options);
}

/** @type {(error: unknown, job?: Members) => void} */
const logError = (error, job) => console.error(job ? `millrace: job ${job.topic}-${job.partition}@${job.offset}, attempt ${job.deliveryCount}:` : 'millrace:', error);

/**
 * The options of a worker with a handler, with their defaults.
 * @type {(options: Members) => {subscription: Members, settings: Members}}
 */
export function jobOptions(options) {
  requireKind('the subscription', options, OBJECT);
  check(options, OF_JOBS);
  if (options.creditRecords != null) throw new TypeError('creditRecords has no effect with a handler; set concurrency');
  const { concurrency = 1, jobTimeoutMs = HOUR_MS, backoffMs = 1_000, backoffMaxMs = Math.max(backoffMs, HOUR_MS), onError = logError, ...rest } = withoutNulls(options);
  const subscription = queueOptions({ creditBytes: concurrency * 2 ** 20, ...rest, creditRecords: concurrency, onError });
  return { subscription, settings: { concurrency, jobTimeoutMs, backoffMs, backoffMaxMs, onError } };
}

/** @type {<Given extends Members>(members: Given) => Given} */
export const withListsCopied = (members) => /** @type {any} */ (Object.fromEntries(Object.entries(members).map(([name, value]) => [name, Array.isArray(value) ? [...value] : value])));

/**
 * The members that have a value, with copies of their lists. The server refuses a name that it does not know even if it is null.
 * @type {(members: Members) => Members}
 */
const withoutNulls = (members) => Object.fromEntries(Object.entries(withListsCopied(members)).filter(([, value]) => value != null));

/** @type {(given: Members) => Members} */
export function lookupOptions(given) {
  requireKind('the options', given, OBJECT);
  refuseIgnored(given, Object.keys(OF_LOOKUPS), ['where', 'filter', 'fields', 'encode', 'encoding', ...Object.keys(CONDITIONS)]);
  warnIgnored('latest', given, Object.keys(OF_LOOKUPS));
  const options = { partition: given.partition, select: joined(given.select), decode: decodingOf(given), schemaVersion: given.schemaVersion };
  check(options, OF_LOOKUPS);
  return options;
}

/**
 * The options of history, as members of the message getHistory or getHistoryBetween.
 * @type {(given: Members) => Members}
 */
export function historyOptions(given) {
  requireKind('the options', given, OBJECT);
  const select = joined(given.select);
  check({ ...given, select }, OF_HISTORY);
  const { before, after, fromMs, toMs, limit, schemaVersion } = given;
  // Taken for no cursor, it would repeat the records of the subscription.
  if (before === null || after === null) throw new TypeError('the cursor is null; a subscription has its startCursor from its first record or onCaughtUp on');
  const forward = given.direction ? given.direction === 'forward' : 'after' in given && before === undefined;
  if ((forward ? before : after) !== undefined) throw new TypeError('before reads backward and after reads forward; give only one direction');
  return withoutNulls({ forward, cursor: before ?? after, fromMs, toMs, limit, select, schemaVersion, decode: decodingOf(given) === 'schema' });
}

/** @type {Kind} */
const MESSAGE_ID = { name: 'a string of 1 to 255 characters', fits: (id) => TEXT.fits(id) && id.length > 0 && id.length <= 255 };

/**
 * The options of rows but the prefix, as members of the message listRows.
 * @type {(given: Members) => Members}
 */
export function rowOptions(given) {
  requireKind('the options', given, OBJECT);
  const select = joined(given.select);
  check({ ...given, select }, OF_ROWS);
  return withoutNulls({ cursor: given.after, limit: given.limit, select, schemaVersion: given.schemaVersion, decode: decodingOf(given) === 'schema' });
}

/** @typedef {{schemaId: number, schemaVersion?: number}} Encoding the schema of a write; the topic's latest, unless it has an id above 0 or a version */

const PLAIN_SEND = Object.freeze({ condition: Object.freeze({}), encoding: null });

/**
 * The options of send. The encoding is null for records that are written as they are.
 * @type {(options: Members) => {condition: Members, encoding: Encoding | null, messageId?: string}}
 */
export function sendOptions(options) {
  requireKind('the condition', options, OBJECT);
  if (Object.getPrototypeOf(options) === Object.prototype && !Object.keys(options).length) return PLAIN_SEND;
  check(options, { ...CONDITIONS, messageId: MESSAGE_ID, encode: CODING, schemaVersion: intFrom(1), schemaId: { name: 'the id of a schema', fits: (id) => INT.fits(id) && id > 0 } });
  const { encode, schemaId, schemaVersion, messageId, ...condition } = options;
  if ('messageId' in options) requireKind('messageId', messageId, MESSAGE_ID);
  // An offset that is undefined by mistake must not make the write unconditional.
  for (const [name, offset] of Object.entries(condition)) requireKind(name, offset, WHOLE);
  return { condition, messageId, encoding: encodingOf({ encode, schemaId, schemaVersion }) };
}

/** @type {(options: Members) => Encoding | null} */
function encodingOf({ encode, schemaId, schemaVersion }) {
  if (schemaId != null && schemaVersion != null) throw new TypeError('schemaId and schemaVersion both name the schema; give one of them');
  if ((schemaId ?? schemaVersion) == null) return encode === 'schema' ? { schemaId: 0 } : null;
  if (encode === 'none') throw new TypeError(`${schemaId == null ? 'schemaVersion' : 'schemaId'} has no effect with encode none`);
  return { schemaId: schemaId ?? 0, schemaVersion };
}

/**
 * The encoding of each topic of a transaction. An index passes for the options, as forEach and map give one.
 * @type {(topics: string[], options?: Members) => (Encoding | null)[]}
 */
export function transactionEncodings(topics, options) {
  const other = Object.keys(options ?? {}).find((name) => name !== 'encode' && name !== 'schemaVersions');
  if (other) throw new TypeError(`${other} has no effect: a transaction takes no condition, and no option but encode and schemaVersions`);
  const { encode, schemaVersions } = options ?? {};
  check({ encode, schemaVersions }, { encode: CODING, schemaVersions: OBJECT });
  const versions = new Map(Object.entries(schemaVersions ?? {}));
  for (const [topic, version] of versions) {
    if (!topics.includes(topic)) throw new TypeError(`schemaVersions names ${topic}, which is not a topic of the transaction`);
    requireKind(`the schema version of ${topic}`, version, intFrom(1));
  }
  return topics.map((topic) => encodingOf({ encode, schemaVersion: versions.get(topic) }));
}

/**
 * Throws for an argument after the last one of a call, such as a condition behind the options.
 * @type {(surplus: unknown) => void}
 */
export function refuseSurplus(surplus) {
  const [name] = OBJECT.fits(surplus) ? Object.keys(Object(surplus)) : [];
  if (name) throw new TypeError(`${name} has no effect in an argument of its own; put all options into one object`);
}
