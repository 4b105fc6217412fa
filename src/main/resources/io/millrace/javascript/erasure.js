/** Requests to erase records, and the markers by which a stream learns of an erasure. */
import { BYTES, INT, OBJECT, TEXT, WHOLE, check, requireKind, toJson } from './arguments.js';
import { isUint8Array, savable } from './json.js';
import { toLookup, toPrefix, toRecord } from './records.js';

/**
 * @typedef {Record<string, any>} Fields
 * @typedef {(message: Fields) => Promise<Fields>} Request
 * @typedef {import('./millrace.js').Bytes} Bytes
 */

/** @type {import('./arguments.js').Kind} */
const BOOLEAN = { name: 'a boolean', fits: (value) => typeof value === 'boolean' };

/**
 * The members of the message erase that say what is erased.
 * @type {(topic: string, target: Fields) => Fields}
 */
function toTarget(topic, target) {
  requireKind('topic', topic, TEXT);
  requireKind('the target', target, OBJECT);
  check(target, { key: BYTES, prefix: BYTES, partition: INT, offset: WHOLE });
  const { key, prefix, partition, offset } = target;
  // A member that is undefined by mistake must not widen the erasure from one record to its key.
  const names = Object.keys(target).sort().join();
  if (names === 'key' && key != null) return { ...toLookup(topic, key, false), exact: isUint8Array(key) };
  if (names === 'prefix' && prefix != null) return { type: 'erasePrefix', topic, ...toPrefix(prefix) };
  if (names === 'offset,partition' && (partition ?? -1) >= 0 && (offset ?? -1) >= 0) return { topic, partition: Number(partition), offset: String(offset) };
  throw new TypeError('erase needs either {key}, {prefix}, or the {partition, offset} of one record, and no other member');
}

/** @type {(request: Request, topic: string, target: Fields) => Promise<Fields>} */
export async function erase(request, topic, target) {
  const { erasureId, markers = [] } = await request({ type: 'erase', ...toTarget(topic, target) });
  return { id: erasureId, markers: markers.map((/** @type {Fields} */ { partition, offset }) => savable({ partition, offset: BigInt(offset) })) };
}

/** @type {(request: Request, topic: string, target: Fields) => Promise<Fields>} */
export async function previewErasure(request, topic, target) {
  const message = toTarget(topic, target);
  if (message.type !== 'erasePrefix') throw new TypeError('previewErasure needs {prefix}');
  const { keyCount, recordCount } = await request({ ...message, dryRun: true });
  return { keys: Number(keyCount), records: Number(recordCount) };
}

/** @type {(request: Request, topic: string, erasureId: string, options: Fields) => Promise<Fields>} */
export async function describeErasure(request, topic, erasureId, options) {
  requireKind('topic', topic, TEXT);
  requireKind('the id', erasureId, TEXT);
  requireKind('the options', options, OBJECT);
  check(options, { rewriteNow: BOOLEAN });
  const { complete, waiting = [], copies = [] } = await request({ type: 'describeErasure', topic, erasureId, rewriteNow: options.rewriteNow ?? false });
  return { complete, waiting, copies: copies.map((/** @type {Fields} */ copy) => savable({ ...copy, untilMs: copy.untilMs < 0 ? null : BigInt(copy.untilMs) })) };
}

/** @type {(one: Bytes, other: Bytes) => boolean} */
function isSameKey(one, other) {
  if (!(isUint8Array(one) && isUint8Array(other))) return one === other;
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}

/**
 * The erasure that a marker announces.
 * @type {(position: {topic: string, partition: number, offset: bigint}, marker: Fields) => import('./millrace.js').Erasure}
 */
export function toErasure({ topic, partition, offset: markerOffset }, { erased, timestampMs }) {
  const offset = erased.offset === undefined ? null : BigInt(erased.offset);
  const { key } = toRecord({}, { ...erased, timestampMs }, false);
  /** @param {Fields} record */
  const hasKey = (record) => (erased.keyJson === undefined ? isSameKey(record.key, key) : toJson(record.keyJson) === toJson(erased.keyJson));
  return savable({
    topic, partition, markerOffset, offset, key,
    needsReload: offset === null && key === null,
    covers(record) {
      if (record.topic !== topic || record.partition !== partition || record.offset >= markerOffset) return false;
      return offset === null ? key === null || hasKey(record) : record.offset === offset;
    },
  });
}
