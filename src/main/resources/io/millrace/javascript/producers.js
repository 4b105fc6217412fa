/** The producers that a client has for the partitions of one topic, with their sequences. */

const MAX_SEQUENCE = 2 ** 30;

/** An idle producer is replaced before the partition is likely to have evicted it. */
const PRODUCER_IDLE_MS = 300_000;

/** @typedef {{producer: string, sequence: number, usedMs: number}} Producer */

/** @type {(producer: Producer) => boolean} */
const isUsable = ({ sequence, usedMs }) => sequence <= MAX_SEQUENCE && Date.now() - usedMs <= PRODUCER_IDLE_MS;

export class Producers {
  /** @type {Map<number, Producer>} */
  #byPartition = new Map();

  /** @type {Producer | null} The last producer that the broker has issued. It can begin once in each partition. */
  #newest = null;
  /** @type {Set<number>} */
  #begunByNewest = new Set();

  /** The partitions that need no new producer. */
  partitions() {
    return [...this.#byPartition.keys()];
  }

  /** Forgets the producers that are too old. No batch may be under way. */
  expire() {
    for (const [partition, producer] of this.#byPartition) if (!isUsable(producer)) this.forget(partition);
  }

  /**
   * @param {string} producer empty if the broker has issued none
   * @param {number[]} partitions those for which it was asked
   */
  onIssued(producer, partitions) {
    if (!producer) return;
    this.#newest = { producer, sequence: 0, usedMs: Date.now() };
    this.#begunByNewest.clear();
    for (const partition of partitions) this.prepare(partition);
  }

  /**
   * Gives a partition without a producer the newest one, and returns whether it has a usable one then.
   * @param {number} partition
   */
  prepare(partition) {
    if (!this.#byPartition.has(partition) && this.#newest && !this.#begunByNewest.has(partition)) {
      this.#begunByNewest.add(partition);
      this.#byPartition.set(partition, { ...this.#newest });
    }
    return this.has(partition) && isUsable(this.of(partition));
  }

  /** @param {number} partition */
  has(partition) {
    return this.#byPartition.has(partition);
  }

  /** @param {number} partition one that has a producer */
  of(partition) {
    return /** @type {Producer} */ (this.#byPartition.get(partition));
  }

  /**
   * @param {number} partition
   * @param {number} count the records that its producer has written
   */
  advance(partition, count) {
    const producer = this.of(partition);
    producer.sequence += count;
    producer.usedMs = Date.now();
  }

  /** @param {number} partition */
  forget(partition) {
    this.#byPartition.delete(partition);
    this.#begunByNewest.add(partition);
  }
}
