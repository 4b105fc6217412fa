/**
 * The sends of a client to one topic. They go in rounds. A round takes the sends that wait, and writes them as batches with a producer and a
 * sequence. It predicts their partitions, or asks the broker. One request carries all batches, and a batch that it has not stored for certain is
 * repeated alone and unchanged, so the log stores it once. Sends with a condition or a message id have rounds of their own, and go as they are.
 */
import { MillraceError } from './errors.js';
import { Placement, keyBytes } from './placement.js';
import { Producers } from './producers.js';
import { bytesOf } from './requests.js';

const ROUND_BYTES = 256 << 10;
const MAX_NEW_PRODUCERS = 3;

/**
 * @typedef {Record<string, any>} Json
 *
 * @typedef {object} Send
 * @property {Json} message produceRecords, produceIf or produceWithId
 * @property {number} sinceMs
 * @property {number} bytes
 * @property {Entry[]} entries
 * @property {Json} reply as if the message had been sent as it is
 * @property {Error} [error]
 * @property {boolean} [isPosted] whether a request has had any of its records
 * @property {(reply: Promise<Json>) => void} resolve
 * @property {() => void} settle
 *
 * @typedef {{send: Send, index: number, record: Json, bytes: number}} Entry
 * @typedef {Map<number, {entries: Entry[], bytes: number}[]>} Batches those of each partition, in order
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
function orderOf(record) {
  const { partition } = record;
  const bytes = keyBytes(record);
  return [...(bytes == null ? [] : [`key ${bytes}`]), ...(partition == null ? [] : [`partition ${partition}`])];
}

/** @type {(sends: Send[]) => void} */
const markPosted = (sends) => sends.forEach((send) => (send.isPosted = true));

/** @type {(entry: Entry) => Json} */
const recordOf = (entry) => entry.record;

/**
 * Adds the offsets of stored records to the replies of their sends.
 * @type {(entries: Entry[], partition: number, baseOffset: string) => void}
 */
function noteStored(entries, partition, baseOffset) {
  let offset = BigInt(baseOffset);
  for (const { send, index } of entries) send.reply.results.push({ partition, baseOffset: offset++, count: 1, indexes: [index] });
}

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
  #producers = new Producers();
  #placement = new Placement();
  #limits = { batchBytes: 0, recordBytes: 0 };

  /** @type {Map<number, Entry[]>} The records of this round that a split has refused, with all later ones of their partition. */
  #refused = new Map();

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
      const bytes = bytesOf(message);
      const release = this.#requests.hold(message, bytes);
      const settle = () => {
        release();
        if (send.error) reject(errorOf(send.error, send));
        else resolve(send.reply);
      };
      /** @type {Send} */
      const send = { message, sinceMs, bytes, entries: [], reply: { results: [] }, resolve, settle };
      const { records } = message;
      for (let index = 0; index < records.length; index++) {
        send.entries.push({ send, index, record: records[index], bytes: records.length > 1 ? bytesOf(records[index]) : bytes });
      }
      if (this.#sends.push(send) === 1) this.#run();
    });
  }

  /** @param {Error} reason */
  cancel(reason) {
    for (const send of this.#sends) send.error ??= reason;
  }

  /** Writes the sends that wait for a reply as they are, and so without retries. A page that is left gets no more replies. */
  sendWaiting() {
    for (const send of this.#sends) {
      if (send.isPosted || send.error) continue;
      send.resolve(this.#request(send.message, send));
      send.error = new Error('sent without a round'); // Its round passes over it, and its caller has the other outcome.
    }
  }

  async #run() {
    while (this.#sends.length) {
      const round = this.#nextRound();
      await (round[0].message.type !== 'produceRecords' ? this.#sendAsTheyAre(round) : this.#sendPredicted(round));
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
      if (send.message.type === 'produceWithId') {
        const own = send.message.records.flatMap(orderOf);
        if (own.some((/** @type {string} */ key) => keys.has(key))) break;
        for (const key of own) keys.add(key);
      }
      round.push(send);
      if (send.entries.some(({ record }) => (record.value ?? record.valueBase64) == null)) break;
    }
    return round;
  }

  /** @type {(message: Json, oldest: Send, isInDoubt?: boolean) => Promise<Json>} */
  #request = (message, oldest, isInDoubt = false) => this.#requests.add(Object.assign(message, { topic: this.#topic }), oldest.sinceMs, { isHeld: true, isInDoubt });

  /** @param {Send[]} round */
  async #sendAsTheyAre(round) {
    const open = round.filter((send) => !send.error);
    markPosted(open);
    await Promise.all(open.map((send) => this.#request(send.message, send).then((reply) => (send.reply = reply), (error) => (send.error = error))));
  }

  /** @param {Send[]} round */
  async #sendPredicted(round) {
    const entries = [];
    for (const send of round) for (const entry of send.entries) entries.push(entry);
    const partitions = this.#placement.predict(entries.map(recordOf), this.#requests.topicsVersion);
    if (!partitions || !(await this.#writeTogether(round, toBatches(entries, partitions, this.#limits), true))) await this.#sendOnce(round);
    while (this.#refused.size) {
      const refused = new Set([...this.#refused.values()].flat());
      this.#refused.clear();
      for (const send of round) send.entries = send.entries.filter((entry) => refused.has(entry));
      await this.#sendOnce(round.filter((send) => send.entries.length));
    }
  }

  /** @param {Send[]} round */
  async #sendOnce(round) {
    const sends = round.filter((send) => !send.error);
    if (!sends.length) return;
    this.#producers.expire();
    const entries = sends.flatMap((send) => send.entries);
    const records = entries.map(recordOf);
    let partitions;
    try {
      partitions = await this.#place(records, sends[0]);
    } catch (/** @type {any} */ error) {
      if (sends.length === 1) sends[0].error = error;
      else for (const send of sends) await this.#sendOnce([send]); // One send's mistake fails no other.
      return;
    }
    this.#placement.onPlaced(records, partitions);
    const byPartition = toBatches(entries, partitions, this.#limits);
    if (await this.#writeTogether(sends, byPartition, false)) return;
    await Promise.all(Array.from(byPartition, async ([partition, batches]) => {
      for (const batch of batches) await this.#write(partition, batch.entries);
    }));
  }

  /**
   * Writes one batch for each partition in one request.
   * @param {Send[]} sends
   * @param {Batches} byPartition
   * @param {boolean} isPredicted whether the broker has to check the partitions of the keys
   * @returns {Promise<boolean>} false if nothing is written, and the sends have to go in another way
   */
  async #writeTogether(sends, byPartition, isPredicted) {
    if (!this.#requests.isConnected || sends.some((send) => send.error)) return false;
    const batches = [];
    for (const [partition, own] of byPartition) {
      if (own.length > 1 || !this.#producers.prepare(partition)) return false;
      const { producer, sequence } = this.#producers.of(partition);
      batches.push({ partition, producer, sequence, records: own[0].entries.map(isPredicted || !this.#placement.hasKeyIndex ? recordOf : ({ record }) => ({ ...record, partition })) });
    }
    markPosted(sends);
    const { topicsVersion } = this.#requests;
    let reply;
    try {
      reply = await this.#request({ type: 'produceBatches', batches }, sends[0]);
      this.#placement.onProduced(reply, topicsVersion);
    } catch (/** @type {any} */ error) {
      if (error.name !== 'UNKNOWN_OUTCOME') return false;
    }
    const retries = [];
    let at = 0;
    for (const [partition, [{ entries }]] of byPartition) {
      const baseOffset = reply?.baseOffsets[at++];
      if (baseOffset >= 0) {
        this.#producers.advance(partition, entries.length);
        noteStored(entries, partition, baseOffset);
      } else {
        retries.push(this.#write(partition, entries, MAX_NEW_PRODUCERS, !reply || reply.unknownPartitions.includes(partition)));
      }
    }
    if (retries.length) await Promise.all(retries);
    return true;
  }

  /**
   * @param {Json[]} records
   * @param {Send} oldest
   * @returns {Promise<number[]>}
   */
  async #place(records, oldest) {
    const placed = await this.#request({ type: 'placeRecords', records: records.map(withoutContent), knownPartitions: this.#producers.partitions() }, oldest);
    this.#producers.onIssued(placed.producer, placed.partitions);
    this.#limits = { batchBytes: placed.batchBytes, recordBytes: placed.recordBytes };
    return placed.partitions;
  }

  /**
   * Writes one batch. After any error but UNKNOWN_OUTCOME and CLOSED it is not stored, so its records may go into another batch.
   * @param {number} partition
   * @param {Entry[]} batch
   * @param {number} producersLeft with 0, it is sent without a producer, and not repeated
   * @param {boolean} isInDoubt whether an earlier request may have stored it
   * @returns {Promise<void>}
   */
  async #write(partition, batch, producersLeft = MAX_NEW_PRODUCERS, isInDoubt = false) {
    if (isInDoubt && batch.some(({ send }) => send.error)) return this.#abandon(partition, batch);
    const entries = batch.filter(({ send }) => !send.error);
    if (!entries.length) return;
    if (this.#refused.has(partition)) return this.#placeLater(partition, entries);
    const sends = [...new Set(entries.map(({ send }) => send))];
    markPosted(sends);
    const records = entries.map(producersLeft ? recordOf : ({ record }) => ({ ...record, partition }));
    try {
      const { results } = await (producersLeft ? this.#produce(partition, records, sends[0], isInDoubt) : this.#request({ type: 'produceRecords', records }, sends[0]));
      let at = 0;
      for (const { baseOffset, count } of results) noteStored(entries.slice(at, (at += count)), partition, baseOffset);
    } catch (/** @type {any} */ error) {
      this.#producers.forget(partition);
      if (error.name === 'STALE_PARTITION_COUNT') return this.#placeLater(partition, entries);
      if (producersLeft && error.name === 'PRODUCER_FENCED') return this.#write(partition, entries, producersLeft - 1);
      for (const send of sends) {
        if (error.name === 'UNKNOWN_OUTCOME') send.error = error;
        else if (sends.length === 1 || !producersLeft) send.error ??= error;
        else await this.#write(partition, entries.filter((entry) => entry.send === send));
      }
    }
  }

  /**
   * @param {number} partition
   * @param {Entry[]} entries
   */
  #placeLater(partition, entries) {
    this.#refused.set(partition, (this.#refused.get(partition) ?? []).concat(entries));
  }

  /**
   * Ends the cancelled sends of a batch that may be stored.
   * @param {number} partition
   * @param {Entry[]} batch
   */
  #abandon(partition, batch) {
    this.#producers.forget(partition);
    for (const { send } of batch) {
      if (send.error?.name !== 'UNKNOWN_OUTCOME') send.error = new MillraceError('UNKNOWN_OUTCOME', `the records may have been written: ${send.error?.message}`);
    }
  }

  /**
   * @param {number} partition
   * @param {Json[]} records
   * @param {Send} oldest
   * @param {boolean} isInDoubt
   */
  async #produce(partition, records, oldest, isInDoubt) {
    if (!this.#producers.has(partition)) await this.#place([{ ...records[0], partition }], oldest);
    const { producer, sequence } = this.#producers.of(partition);
    const reply = await this.#request({ type: 'produceOnce', partition, producer, sequence, records }, oldest, isInDoubt);
    this.#producers.advance(partition, records.length);
    return reply;
  }
}

/** @type {(entries: Entry[], partitions: number[], limits: {batchBytes: number, recordBytes: number}) => Batches} */
function toBatches(entries, partitions, { batchBytes, recordBytes }) {
  const byPartition = new Map();
  entries.forEach((entry, at) => {
    const batches = byPartition.get(partitions[at]) ?? [];
    const bytes = entry.bytes + recordBytes;
    if (!batches.length || batches.at(-1).bytes + bytes > batchBytes) batches.push({ entries: [], bytes: 0 });
    batches.at(-1).entries.push(entry);
    batches.at(-1).bytes += bytes;
    byPartition.set(partitions[at], batches);
  });
  return byPartition;
}
