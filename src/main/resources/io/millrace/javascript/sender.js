/**
 * The sends of a client to one topic. They go in rounds. A round takes the sends that wait, asks the broker for their partitions, and
 * writes batches with a producer and a sequence. Requests repeats each batch unchanged, so the log stores it once. Sends with a condition or a
 * message id have rounds of their own, and go as they are.
 */
import { MillraceError } from './errors.js';
import { sizeOf } from './requests.js';

const ROUND_BYTES = 256 << 10;
const MAX_NEW_PRODUCERS = 3;
const MAX_SEQUENCE = 2 ** 30;

/** An idle producer is replaced before the partition is likely to have evicted it. */
const PRODUCER_IDLE_MS = 300_000;

/**
 * @typedef {Record<string, any>} Json
 *
 * @typedef {object} Send
 * @property {Json} message produceRecords, produceIf or produceWithId
 * @property {number} sinceMs
 * @property {number} bytes
 * @property {Json} reply as if the message had been sent as it is
 * @property {Error} [error]
 * @property {() => void} settle
 *
 * @typedef {{send: Send, index: number, record: Json}} Entry
 */

/** @type {(record: Json) => Json} */
const withoutContent = ({ key, keyBase64, value, valueBase64, headers = [], partition, timestampMs }) => ({
  ...{ key, keyBase64, partition, timestampMs },
  value: (value ?? valueBase64) == null ? null : '',
  headers: headers.map((/** @type {Json} */ { name }) => ({ name, value: null })),
});

/**
 * The names of the sequences in which a record keeps its place: that of its key's bytes, and that of the partition that it names.
 * @type {(record: Json) => string[]}
 */
function orderOf({ key, keyBase64, partition }) {
  const bytes = key == null ? keyBase64 && atob(keyBase64) : Array.from(new TextEncoder().encode(key), (byte) => String.fromCharCode(byte)).join('');
  return [...(bytes == null ? [] : [`key ${bytes}`]), ...(partition == null ? [] : [`partition ${partition}`])];
}

/** @type {(send: Send) => Entry[]} */
const entriesOf = (send) => send.message.records.map((/** @type {Json} */ record, /** @type {number} */ index) => ({ send, index, record }));

/**
 * The error of a send. If some of its batches are stored, it must not suggest that nothing is.
 * @type {(error: Error, send: Send) => Error}
 */
function errorOf(error, { reply, message }) {
  if (!reply.results?.length) return error;
  const name = error instanceof MillraceError && error.retriable ? 'UNKNOWN_OUTCOME' : error.name;
  return new MillraceError(name, `${error.message} (${reply.results.length} of ${message.records.length} records are written)`);
}

export class Sender {
  #requests;
  #topic;
  /** @type {Send[]} The sends of the present round, then those that wait. */
  #sends = [];
  /** @type {Map<number, {producer: string, sequence: number, usedMs: number}>} */
  #producers = new Map();

  /**
   * @param {import('./requests.js').Requests} requests
   * @param {string} topic
   */
  constructor(requests, topic) {
    this.#requests = requests;
    this.#topic = topic;
  }

  /**
   * @param {Json} message
   * @param {number} sinceMs
   * @returns {Promise<Json>}
   */
  add(message, sinceMs) {
    return new Promise((resolve, reject) => {
      const { bytes } = sizeOf(message);
      const release = this.#requests.hold(message, bytes);
      const settle = () => {
        release();
        if (send.error) reject(errorOf(send.error, send));
        else resolve(send.reply);
      };
      /** @type {Send} */
      const send = { message, sinceMs, bytes, reply: { results: [] }, settle };
      if (this.#sends.push(send) === 1) this.#run();
    });
  }

  /** @param {Error} reason */
  cancel(reason) {
    for (const send of this.#sends) send.error ??= reason;
  }

  async #run() {
    while (this.#sends.length) {
      const round = this.#nextRound();
      await (round[0].message.type !== 'produceRecords' ? this.#sendAsTheyAre(round) : this.#sendOnce(round));
      for (const send of this.#sends.splice(0, round.length)) send.settle();
    }
  }

  /** A deletion ends a round, since it can change the partition of its key. Sends with ids are retried one by one, so they share no key in a round. */
  #nextRound() {
    /** @type {Send[]} */
    const round = [];
    let bytes = 0;
    const keys = new Set();
    for (const send of this.#sends) {
      bytes += send.bytes;
      if (round.length && (bytes > ROUND_BYTES || send.message.type !== round[0].message.type)) break;
      const own = send.message.type === 'produceWithId' ? send.message.records.flatMap(orderOf) : [];
      if (own.some((/** @type {string} */ key) => keys.has(key))) break;
      for (const key of own) keys.add(key);
      round.push(send);
      if (entriesOf(send).some(({ record }) => withoutContent(record).value === null)) break;
    }
    return round;
  }

  /** @type {(message: Json, oldest: Send) => Promise<Json>} */
  #request = (message, oldest) => this.#requests.add({ ...message, topic: this.#topic }, oldest.sinceMs, { isHeld: true });

  /** @param {Send[]} round */
  async #sendAsTheyAre(round) {
    const open = round.filter((send) => !send.error);
    await Promise.all(open.map((send) => this.#request(send.message, send).then((reply) => (send.reply = reply), (error) => (send.error = error))));
  }

  /** @param {Send[]} round */
  async #sendOnce(round) {
    const sends = round.filter((send) => !send.error);
    if (!sends.length) return;
    for (const [partition, { usedMs, sequence }] of this.#producers) {
      if (Date.now() - usedMs > PRODUCER_IDLE_MS || sequence > MAX_SEQUENCE) this.#producers.delete(partition);
    }
    const entries = sends.flatMap(entriesOf);
    let placed;
    try {
      placed = await this.#place(entries.map(({ record }) => record), sends[0]);
    } catch (/** @type {any} */ error) {
      if (error.name === 'UNSUPPORTED_VERSION') await this.#sendAsTheyAre(sends);
      else if (sends.length === 1) sends[0].error = error;
      else for (const send of sends) await this.#sendOnce([send]); // One send's mistake fails no other.
      return;
    }
    await Promise.all(Array.from(toBatches(entries, placed), async ([partition, batches]) => {
      for (const batch of batches) await this.#write(partition, batch.entries);
    }));
  }

  /**
   * @param {Json[]} records
   * @param {Send} oldest
   */
  async #place(records, oldest) {
    const placed = await this.#request({ type: 'placeRecords', records: records.map(withoutContent), knownPartitions: [...this.#producers.keys()] }, oldest);
    for (const partition of placed.partitions) {
      if (!this.#producers.has(partition)) this.#producers.set(partition, { producer: placed.producer, sequence: 0, usedMs: Date.now() });
    }
    return placed;
  }

  /**
   * Writes one batch. After any error but UNKNOWN_OUTCOME and CLOSED it is not stored, so its records may go into another batch.
   * @param {number} partition
   * @param {Entry[]} batch
   * @param {number} producersLeft with 0, it is sent without a producer, and not repeated
   * @returns {Promise<void>}
   */
  async #write(partition, batch, producersLeft = MAX_NEW_PRODUCERS) {
    const entries = batch.filter(({ send }) => !send.error);
    if (!entries.length) return;
    const sends = [...new Set(entries.map(({ send }) => send))];
    const records = entries.map(({ record }) => ({ ...record, partition }));
    try {
      const { results } = await (producersLeft ? this.#produce(partition, records, sends[0]) : this.#request({ type: 'produceRecords', records }, sends[0]));
      /** @type {bigint[]} */
      const offsets = results.flatMap((/** @type {Json} */ { baseOffset, count }) => Array.from({ length: count }, (_, at) => BigInt(baseOffset) + BigInt(at)));
      entries.forEach(({ send, index }, at) => send.reply.results.push({ partition, baseOffset: offsets[at], count: 1, indexes: [index] }));
    } catch (/** @type {any} */ error) {
      this.#producers.delete(partition);
      if (producersLeft && error.name === 'PRODUCER_FENCED') return this.#write(partition, entries, producersLeft - 1);
      if (producersLeft && error.name === 'UNSUPPORTED_VERSION') return this.#write(partition, entries, 0);
      for (const send of sends) {
        if (error.name === 'UNKNOWN_OUTCOME') send.error = error;
        else if (sends.length === 1 || !producersLeft) send.error ??= error;
        else await this.#write(partition, entries.filter((entry) => entry.send === send));
      }
    }
  }

  /**
   * @param {number} partition
   * @param {Json[]} records
   * @param {Send} oldest
   */
  async #produce(partition, records, oldest) {
    if (!this.#producers.has(partition)) await this.#place(records.slice(0, 1), oldest);
    const { producer, sequence } = /** @type {Json} */ (this.#producers.get(partition));
    const reply = await this.#request({ type: 'produceOnce', partition, producer, sequence, records }, oldest);
    this.#producers.set(partition, { producer, sequence: sequence + records.length, usedMs: Date.now() });
    return reply;
  }
}

/**
 * The batches of each partition, in order.
 * @type {(entries: Entry[], placed: Json) => Map<number, {entries: Entry[], bytes: number}[]>}
 */
function toBatches(entries, { partitions, batchBytes, recordBytes }) {
  const byPartition = new Map();
  entries.forEach((entry, at) => {
    const batches = byPartition.get(partitions[at]) ?? [];
    const bytes = sizeOf(entry.record).bytes + recordBytes;
    if (!batches.length || batches.at(-1).bytes + bytes > batchBytes) batches.push({ entries: [], bytes: 0 });
    batches.at(-1).entries.push(entry);
    batches.at(-1).bytes += bytes;
    byPartition.set(partitions[at], batches);
  });
  return byPartition;
}
