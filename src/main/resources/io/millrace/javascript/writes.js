/**
 * The writes of a client. The server encodes records by their schema in a request of its own, so that each attempt of a transaction has the same
 * bytes. Later sends to the topic wait for that, to keep their order.
 */
import { OBJECT, requireKind, sendOptions, transactionEncodings } from './arguments.js';
import { MillraceError } from './errors.js';
import { savable } from './json.js';
import { ForwardedPartitions } from './placement.js';
import { toTopicRecords } from './records.js';
import { TopicWrites, allEnded } from './topics.js';
import { Transactions } from './transactions.js';

/**
 * @typedef {ReturnType<typeof toTopicRecords>} TopicRecords
 * @typedef {import('./arguments.js').Encoding} Encoding
 * @typedef {import('./topics.js').Earlier} Earlier
 */

/** @type {(given: TopicRecords) => boolean} */
const deletes = (given) => given.records.some(({ value }) => value === null);

export class Writes {
  #requests;
  #forwarded;
  #transactions;

  /** @type {Error | null} The reason of the last cancel. */
  #cancellation = null;

  /** @type {Promise<void>} The end of all transactions so far. */
  #lastCommit = Promise.resolve();

  /** @type {Map<string, TopicWrites>} */
  #topics = new Map();

  /** @param {import('./requests.js').Requests} requests */
  constructor(requests) {
    this.#requests = requests;
    this.#transactions = new Transactions(requests);
    this.#forwarded = new ForwardedPartitions(requests);
  }

  /** @param {string} topic */
  #of(topic) {
    const writes = this.#topics.get(topic) ?? new TopicWrites(this.#requests, topic);
    this.#topics.set(topic, writes);
    return writes;
  }

  /** @param {Record<string, any>} message */
  #submit(message, sinceMs = performance.now()) {
    if (!message.records.length || this.#requests.isPageLeft) return this.#requests.add(message, sinceMs);
    return this.#of(message.topic).sender.add(message, sinceMs);
  }

  /**
   * @param {string} topic
   * @param {object[]} records
   * @param {object} options
   */
  async send(topic, records, options) {
    const { condition, encoding, messageId } = sendOptions(options);
    const given = toTopicRecords(topic, records, encoding !== null);
    const type = messageId !== undefined ? 'produceWithId' : Object.keys(condition).length ? 'produceIf' : 'produceRecords';
    const head = Object.assign({ type, messageId }, condition);
    const writes = this.#of(topic);
    if (writes.isStalled) this.#requests.requireRoomForOthers(topic);
    const fit = this.#forwarded.fitting(records, given, performance.now());
    const sent = !encoding && !fit && !writes.lastTurn ? this.#submit(Object.assign(head, given)) : this.#sendInTurn(head, given, encoding, fit);
    writes.note(sent, deletes(given));
    const reply = await sent;
    if (reply.type === 'conditionFailed') {
      throw savable(Object.assign(new MillraceError('APPEND_CONDITION_FAILED', reply.message), { partition: reply.partition, actualOffset: BigInt(reply.actualOffset) }));
    }
    const written = [];
    for (const { partition, baseOffset, count, indexes } of reply.results) {
      for (let i = 0; i < count; i++) written[indexes.length ? indexes[i] : i] = savable({ partition, offset: BigInt(baseOffset) + BigInt(i) });
    }
    if (messageId !== undefined) for (const position of written) Object.assign(position, { duplicate: reply.duplicate });
    return written;
  }

  /**
   * Fails the calls that have not ended.
   * @param {Error} reason
   */
  cancel(reason) {
    this.#cancellation = reason;
    this.#topics.forEach(({ sender }) => sender.cancel(reason));
    this.#requests.failAll(reason);
  }

  onPageLeft() {
    this.#topics.forEach(({ sender }) => sender.sendWaiting());
  }

  onBeat() {
    this.#topics.forEach((writes) => writes.onBeat());
  }

  onDisconnected() {
    this.#topics.forEach((writes) => writes.onDisconnected());
  }

  async flush() {
    await allEnded([this.#lastCommit, ...Array.from(this.#topics.values(), (each) => each.earlier().writes)]);
    await new Promise((resolve) => setTimeout(resolve, 0)); // The callers of those writes hear of them first.
  }

  /**
   * @param {object} head the message without its records
   * @param {TopicRecords} given
   * @param {Encoding | null} encoding
   * @param {(() => Promise<void>) | null} fit
   */
  async #sendInTurn(head, given, encoding, fit) {
    const sinceMs = performance.now();
    const release = this.#requests.hold(given);
    const cancellation = this.#cancellation;
    const writes = this.#of(given.topic);
    const earlier = encoding && writes.earlier();
    const encode = () => (encoding && earlier ? this.#encode(given, encoding, sinceMs, earlier) : given);
    const turn = Promise.allSettled([fit ? fit().then(encode) : encode(), writes.lastTurn?.then(() => {})]);
    writes.lastTurn = turn;
    const [encoded] = await turn;
    if (writes.lastTurn === turn) writes.lastTurn = null;
    release();
    if (encoded.status === 'rejected') throw encoded.reason;
    if (cancellation !== this.#cancellation) throw this.#cancellation;
    return this.#submit({ ...head, ...encoded.value }, sinceMs);
  }

  /**
   * The server gives a key the form in which it is stored, so earlier deletions end first. It refuses to delete some keys unless they are stored,
   * and an earlier write may be about to store one. A refusal counts only behind it.
   * @param {TopicRecords} given
   * @param {Encoding} encoding
   * @param {number} sinceMs
   * @param {Earlier} earlier
   */
  async #encode(given, { schemaId, schemaVersion }, sinceMs, earlier) {
    if (earlier.deletions) await earlier.deletions;
    const ask = () => this.#requests.add({ type: 'encodeRecords', ...given, schemaId }, sinceMs, { schemaVersion });
    const { records } = await ask().catch((error) => {
      if (error.name !== 'INVALID_RECORD' || !deletes(given)) throw error;
      return earlier.writes.then(ask);
    });
    return { topic: given.topic, records };
  }

  /**
   * @param {Record<string, object[]>} recordsByTopic
   * @param {object} [options]
   */
  async sendTransaction(recordsByTopic, options) {
    const sinceMs = performance.now();
    requireKind('the records by topic', recordsByTopic, OBJECT);
    const encodings = transactionEncodings(Object.keys(recordsByTopic), options);
    const given = Object.entries(recordsByTopic).map(([topic, records], at) => toTopicRecords(topic, records, encodings[at] !== null));
    const fits = Object.values(recordsByTopic).flatMap((records, at) => this.#forwarded.fitting(records, given[at], sinceMs) ?? []);
    const earlier = given.map(({ topic }) => this.#of(topic).earlier());
    const cancellation = this.#cancellation;
    const requireWanted = () => {
      if (cancellation !== this.#cancellation) throw this.#cancellation;
    };
    const ready = Promise.all(earlier.map(({ sends }) => sends)).then(async () => {
      requireWanted();
      if (fits.length) await Promise.all(fits.map((fit) => fit()));
      return Promise.all(encodings.map((each, at) => (each ? this.#encode(given[at], each, sinceMs, earlier[at]) : given[at])));
    });
    const committed = this.#transactions.add(ready, sinceMs, requireWanted);
    this.#lastCommit = allEnded([this.#lastCommit, committed]);
    for (const each of given) this.#of(each.topic).noteTransaction(committed, deletes(each), this.#lastCommit);
    return committed;
  }
}
