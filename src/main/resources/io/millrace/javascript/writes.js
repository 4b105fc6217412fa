/**
 * The writes of a client. The server encodes records by their schema in a request of its own, so that each attempt of a transaction has the same
 * bytes. Later sends wait for that, to keep their order.
 */
import { OBJECT, requireKind, sendOptions, transactionEncodings } from './arguments.js';
import { MillraceError, requireGlobals } from './errors.js';
import { savable } from './json.js';
import { ForwardedPartitions } from './placement.js';
import { toTopicRecords } from './records.js';
import { Sender } from './sender.js';

/**
 * @typedef {ReturnType<typeof toTopicRecords>} TopicRecords
 * @typedef {import('./arguments.js').Encoding} Encoding
 * @typedef {{writes: Promise<void>, deletions: Promise<void> | null}} Earlier
 */

export function randomId() {
  requireGlobals('crypto');
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** An ACL can name the prefix of the id. */
const newTransactions = () => ({ transactionalId: `millrace-${randomId()}`, previousCommitId: '' });

/** @type {(given: TopicRecords) => boolean} */
const deletes = (given) => given.records.some(({ value }) => value === null);

/** @type {(calls: unknown[]) => Promise<void>} */
const allEnded = (calls) => Promise.allSettled(calls).then(() => {});

export class Writes {
  #requests;
  #forwarded;
  #transactions = newTransactions();

  /** @type {Error | null} The reason of the last cancel. */
  #cancellation = null;

  /** @type {Promise<unknown>} */
  #lastCommit = Promise.resolve();

  /**
   * The turn of the last send that waits; null if none does.
   * @type {Promise<unknown> | null}
   */
  #lastTurn = null;

  /**
   * The ends of the writes before the recent ones, and of all deletions; null if those have ended.
   * @type {Earlier}
   */
  #ends = { writes: Promise.resolve(), deletions: null };

  /** @type {Set<Promise<unknown>>} The unfinished writes for which no later call waits yet. */
  #recent = new Set();

  /** @type {Map<string, Sender>} By topic. */
  #senders = new Map();

  /** @param {import('./requests.js').Requests} requests */
  constructor(requests) {
    this.#requests = requests;
    this.#forwarded = new ForwardedPartitions(requests);
  }

  /** @param {Record<string, any>} message */
  #submit(message, sinceMs = performance.now()) {
    if (!message.records.length) return this.#requests.add(message, sinceMs);
    const sender = this.#senders.get(message.topic) ?? new Sender(this.#requests, message.topic);
    this.#senders.set(message.topic, sender);
    return sender.add(message, sinceMs);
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
    const fit = this.#forwarded.fitting(records, given, performance.now());
    const sent = !encoding && !fit && !this.#lastTurn ? this.#submit(Object.assign(head, given)) : this.#sendInTurn(head, given, encoding, fit);
    this.#note(sent, [given]);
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
    this.#senders.forEach((sender) => sender.cancel(reason));
    this.#requests.failAll(reason);
  }

  /**
   * @param {Promise<unknown>} write
   * @param {TopicRecords[]} topics
   */
  #note(write, topics) {
    const forget = () => this.#recent.delete(write);
    this.#recent.add(write);
    write.then(forget, forget);
    if (!topics.some(deletes)) return;
    const deletions = allEnded([this.#ends.deletions, write]).then(() => {
      if (this.#ends.deletions === deletions) this.#ends = { ...this.#ends, deletions: null };
    });
    this.#ends = { ...this.#ends, deletions };
  }

  async flush() {
    await this.#earlier().writes;
    await new Promise((resolve) => setTimeout(resolve, 0)); // The callers of those writes hear of them first.
  }

  /** The ends of all writes so far. */
  #earlier() {
    this.#ends = { ...this.#ends, writes: allEnded([this.#ends.writes, ...this.#recent]) };
    this.#recent.clear();
    return this.#ends;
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
    const earlier = encoding && this.#earlier();
    const encode = () => (encoding && earlier ? this.#encode(given, encoding, sinceMs, earlier) : given);
    const turn = Promise.allSettled([fit ? fit().then(encode) : encode(), this.#lastTurn?.then(() => {})]);
    this.#lastTurn = turn;
    const [encoded] = await turn;
    if (this.#lastTurn === turn) this.#lastTurn = null;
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
    const earlier = this.#earlier();
    const committed = Promise.all([this.#lastCommit, earlier.writes]).then(async () => {
      if (fits.length) await Promise.all(fits.map((fit) => fit()));
      return this.#commit(await Promise.all(encodings.map((each, at) => (each ? this.#encode(given[at], each, sinceMs, earlier) : given[at]))), sinceMs);
    });
    this.#lastCommit = committed.catch(() => {}); // The error is for the caller of this one, not for the next.
    this.#note(committed, given);
    return committed;
  }

  /**
   * Commits one transaction at a time. Each names the last one that was committed, so that a late copy of a request cannot write anything.
   * @param {TopicRecords[]} topics
   * @param {number} sinceMs
   * @returns {Promise<void>}
   */
  async #commit(topics, sinceMs) {
    const commitId = randomId();
    try {
      await this.#requests.add({ type: 'produceTransaction', topics, ...this.#transactions, commitId }, sinceMs);
      this.#transactions.previousCommitId = commitId;
    } catch (error) {
      const name = error instanceof MillraceError && error.name;
      // The server forgets ids that are not used for days; it has written nothing then.
      const isForgotten = name === 'PRODUCER_FENCED' && this.#transactions.previousCommitId !== '';
      if (isForgotten || name === 'UNKNOWN_OUTCOME') this.#transactions = newTransactions();
      if (!isForgotten) throw error;
      await this.#commit(topics, sinceMs);
    }
  }
}
