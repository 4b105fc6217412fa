/**
 * The client's prediction of the partitions of a topic's records, which saves asking the broker before each write. The broker refuses a
 * request with a wrong prediction.
 */

const MAX_KNOWN_KEYS = 1_000;
const MAX_KNOWN_KEY_LENGTH = 256;
const KNOWN_KEY_MS = 300_000;
const KNOWN_COUNT_MS = 1_000;
const MURMUR_SEED = 0x9747b28c;
const MURMUR_MULTIPLIER = 0x5bd1e995;

/**
 * @typedef {Record<string, any>} PlainRecord
 * @typedef {{count: number, hasRows: boolean}} Target the partition count of a topic, and whether it is compacted or indexed
 */

/**
 * The bytes of a record's key, each as one character; null without a key.
 * @type {(record: PlainRecord) => string | null}
 */
export function keyBytes({ key, keyBase64 }) {
  if (key == null) return keyBase64 == null ? null : atob(keyBase64);
  return /[\u0080-\uffff]/.test(key) ? Array.from(new TextEncoder().encode(key), (byte) => String.fromCharCode(byte)).join('') : key;
}

/**
 * The hash of the broker's KeyHash, without its sign.
 * @type {(bytes: string) => number}
 */
function hashOfKey(bytes) {
  let hash = MURMUR_SEED ^ bytes.length;
  for (let at = 0; at < bytes.length; at += 4) {
    const length = Math.min(4, bytes.length - at);
    let word = 0;
    for (let i = 0; i < length; i++) word |= bytes.charCodeAt(at + i) << (8 * i);
    if (length < 4) {
      hash = Math.imul(hash ^ word, MURMUR_MULTIPLIER);
    } else {
      word = Math.imul(word, MURMUR_MULTIPLIER);
      hash = Math.imul(hash, MURMUR_MULTIPLIER) ^ Math.imul(word ^ (word >>> 24), MURMUR_MULTIPLIER);
    }
  }
  hash = Math.imul(hash ^ (hash >>> 13), MURMUR_MULTIPLIER);
  return (hash ^ (hash >>> 15)) & 0x7fffffff;
}

export class Placement {
  #topicsVersion = -1;
  #partitionCount = 0;
  #looksUpKeys = true;

  /** The counter that spreads rounds without keys over the partitions. */
  #turn = Math.floor(Math.random() * 2 ** 30);

  /**
   * The partitions that the broker has chosen, by key. A topic with a key index can hold a key outside the partition of its hash. A retry is not
   * checked, so predicting an unknown key there could store it in two partitions.
   * @type {Map<string, {partition: number, placedMs: number}>}
   */
  #knownKeys = new Map();

  /** True once the broker has said that it looks keys up. Such a topic does not split. */
  get hasKeyIndex() {
    return this.#partitionCount > 0 && this.#looksUpKeys;
  }

  /**
   * The partition of each record; null if the broker has to choose.
   * @param {PlainRecord[]} records
   * @param {number} topicsVersion
   * @returns {number[] | null}
   */
  predict(records, topicsVersion) {
    if (topicsVersion !== this.#topicsVersion) return null;
    this.#turn++;
    const partitions = records.map((record) => this.#partitionOf(record));
    return partitions.every((partition) => partition >= 0 && partition < this.#partitionCount) ? partitions : null;
  }

  /** @param {PlainRecord} record */
  #partitionOf(record) {
    if (record.partition != null) return Number(record.partition);
    const key = this.#partitionCount > 1 ? keyBytes(record) : null;
    if (key === null) return this.#turn % this.#partitionCount;
    if (!this.#looksUpKeys) return hashOfKey(key) % this.#partitionCount;
    // A deletion must be refused if its key is in several partitions.
    const known = record.value === null ? null : this.#knownKeys.get(key);
    return known && Date.now() - known.placedMs < KNOWN_KEY_MS ? known.partition : -1;
  }

  /**
   * @param {PlainRecord[]} records
   * @param {number[]} partitions the broker's choice for each
   */
  onPlaced(records, partitions) {
    if (!this.#looksUpKeys) return;
    records.forEach((record, at) => {
      const key = keyBytes(record);
      if (key === null || key.length > MAX_KNOWN_KEY_LENGTH) return;
      this.#knownKeys.delete(key);
      if (record.partition == null && record.value !== null) this.#knownKeys.set(key, { partition: partitions[at], placedMs: Date.now() });
      if (this.#knownKeys.size > MAX_KNOWN_KEYS) this.#knownKeys.delete(/** @type {string} */ (this.#knownKeys.keys().next().value));
    });
  }

  /**
   * @param {Record<string, any>} reply batchesProduced
   * @param {number} topicsVersion from before its request
   */
  onProduced({ partitionCount, looksUpKeys }, topicsVersion) {
    this.#topicsVersion = topicsVersion;
    this.#partitionCount = partitionCount;
    this.#looksUpKeys = looksUpKeys;
    if (!looksUpKeys && this.#knownKeys.size) this.#knownKeys.clear();
  }
}

/**
 * The partitions of consumed records that are sent on. Such a record keeps its number where the target has it, and is otherwise placed like a new
 * one. A split of its source can give it any number. A key in another topic of rows is always placed like a new one, since it has to meet its row.
 */
export class ForwardedPartitions {
  #requests;

  /** @type {Map<string, {target: Promise<Target>, askedMs: number}>} By topic. */
  #targets = new Map();

  /** @param {import('./requests.js').Requests} requests */
  constructor(requests) {
    this.#requests = requests;
  }

  /**
   * The step that removes the numbers which do not fit the target; null if no record needs it.
   * @param {Record<string, any>[]} originals the records as the application gave them
   * @param {{topic: string, records: PlainRecord[]}} given the same in the form that is sent
   * @param {number} sinceMs
   * @returns {(() => Promise<void>) | null}
   */
  fitting(originals, { topic, records }, sinceMs) {
    /** @param {number} at */
    const hasForeignKey = (at) => (records[at].key ?? records[at].keyBase64) != null && originals[at].topic !== topic;
    const forwarded = [...records.keys()].filter((at) => originals[at].offset !== undefined && (records[at].partition ?? -1) >= (hasForeignKey(at) ? 0 : 1));
    if (!forwarded.length) return null;
    const keyed = new Set(forwarded.filter(hasForeignKey));
    return async () => {
      const { count, hasRows } = await this.#describe(topic, sinceMs);
      for (const at of forwarded) if (records[at].partition >= count || (hasRows && keyed.has(at))) delete records[at].partition;
    };
  }

  /**
   * The count is 0 if the broker does not describe the topic. The write then creates it, or is told why it cannot.
   * @param {string} topic
   * @param {number} sinceMs
   */
  #describe(topic, sinceMs) {
    const askedMs = performance.now();
    const known = this.#targets.get(topic);
    if (known && askedMs - known.askedMs < KNOWN_COUNT_MS) return known.target;
    const target = this.#requests.add({ type: 'getMetadata', topics: [topic] }, sinceMs).then(({ topics: [{ partitions = [], settings = {} }] }) => ({
      count: partitions.length,
      hasRows: settings['key.index.enable'] === 'true' || /compact/.test(settings['cleanup.policy']),
    }));
    const forget = () => this.#targets.delete(topic);
    target.then(({ count }) => count || forget(), forget);
    this.#targets.set(topic, { target, askedMs });
    return target;
  }
}
