/** The positions of a reader in its partitions. Each is behind the records that the loop has got. */
import { toCursor } from './history.js';

/**
 * @typedef {import('./millrace.js').Position} Position
 * @typedef {Record<string, any>} OfPartition anything with a topic and a partition
 */

/** @type {(of: OfPartition) => string} */
export const keyOf = ({ topic, partition }) => `${topic}/${partition}`;

export class Positions {
  /** @type {Map<string, Position>} */
  byKey = new Map();

  /**
   * The logs that the positions are in. With these the server detects a truncation.
   * @type {Map<string, {topicId?: string, leaderEpoch: number}>}
   */
  #logs = new Map();

  /**
   * The other entries of a table's token: its identity, and the ends of its snapshots.
   * @type {OfPartition[]}
   */
  tableEntries = [];

  get all() {
    return [...this.byKey.values()];
  }

  /** @param {string} key */
  topicIdOf(key) {
    return this.#logs.get(key)?.topicId;
  }

  /**
   * Tells whether the loop has got past this offset already, before a connection was lost.
   * @param {string} key
   * @param {bigint} offset
   */
  isBehind(key, offset) {
    return offset < (this.byKey.get(key)?.offset ?? -Infinity);
  }

  /**
   * @param {OfPartition} of it may name its log, by topicId and leaderEpoch
   * @param {bigint | string} offset
   */
  move({ topic, partition, topicId, leaderEpoch }, offset, key = keyOf({ topic, partition })) {
    this.byKey.set(key, { topic, partition, offset: BigInt(offset) });
    if (leaderEpoch !== undefined) this.#logs.set(key, { topicId: topicId ?? this.topicIdOf(key), leaderEpoch });
  }

  /**
   * The gap that takes the reader back to this offset; null if it is not past it.
   * @param {OfPartition} of
   * @param {bigint} toOffset
   */
  truncationTo({ topic, partition }, toOffset) {
    const key = keyOf({ topic, partition });
    return this.isBehind(key, toOffset) ? { type: 'gap', topic, partition, fromOffset: this.byKey.get(key)?.offset, toOffset, cause: 'truncation' } : null;
  }

  /** @param {OfPartition} snapshotEnd */
  #precedes(snapshotEnd) {
    return (this.byKey.get(keyOf(snapshotEnd))?.offset ?? Infinity) < BigInt(snapshotEnd.nextOffset);
  }

  get isInSnapshot() {
    return this.tableEntries.some((entry) => this.#precedes(entry));
  }

  /**
   * The resume token; null unless all logs are known.
   * @param {string} clusterId
   */
  toToken(clusterId) {
    /** @type {any[]} */
    const positions = Array.from(this.byKey, ([key, { partition, offset }]) => ({ ...this.#logs.get(key), partition, nextOffset: offset }));
    const entries = this.tableEntries.filter((entry) => !entry.topic || this.#precedes(entry));
    return positions.every(({ topicId }) => topicId) ? toCursor(clusterId, [...positions, ...entries]) : null;
  }
}
