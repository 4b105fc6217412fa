/**
 * The writes of a client. The server encodes records by their schema in a request of its own, so that each attempt of a transaction has the same
 * bytes. Later sends wait for that, to keep their order.
 */
import { OBJECT, encodesTransaction, requireKind, sendOptions } from './arguments.js';
import { MillraceError } from './errors.js';
import { toTopicRecords } from './records.js';

/** @typedef {ReturnType<typeof toTopicRecords>} TopicRecords */

export function randomId() {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

const newTransactions = () => ({ transactionalId: randomId(), previousCommitId: '' });

export class Writes {
  #requests;
  #transactions = newTransactions();

  /** @type {Promise<unknown>} */
  #lastCommit = Promise.resolve();

  /**
   * The turn of the last send that waits; null if none does.
   * @type {Promise<unknown> | null}
   */
  #lastTurn = null;

  /**
   * Resolves when all sends so far have ended.
   * @type {Promise<unknown>}
   */
  #sendsEnded = Promise.resolve();

  /** @param {import('./requests.js').Requests} requests */
  constructor(requests) {
    this.#requests = requests;
  }

  /**
   * @param {string} topic
   * @param {object[]} records
   * @param {object} options
   */
  async send(topic, records, options) {
    const { condition, schemaId } = sendOptions(options);
    const given = toTopicRecords(topic, records, schemaId !== null);
    const head = { type: Object.keys(condition).length ? 'produceIf' : 'produceRecords', ...condition };
    const sent = schemaId === null && !this.#lastTurn ? this.#requests.add({ ...head, ...given }) : this.#sendInTurn(head, given, schemaId);
    this.#sendsEnded = Promise.allSettled([this.#sendsEnded, sent]).then(() => {});
    const reply = await sent;
    if (reply.type === 'conditionFailed') {
      throw Object.assign(new MillraceError('APPEND_CONDITION_FAILED', reply.message), { partition: reply.partition, actualOffset: BigInt(reply.actualOffset) });
    }
    const written = [];
    for (const { partition, baseOffset, count, indexes } of reply.results) {
      for (let i = 0; i < count; i++) written[indexes.length ? indexes[i] : i] = { partition, offset: BigInt(baseOffset) + BigInt(i) };
    }
    return written;
  }

  /**
   * @param {object} head the message without its records
   * @param {TopicRecords} given
   * @param {number | null} schemaId
   */
  async #sendInTurn(head, given, schemaId) {
    const sinceMs = performance.now();
    const release = this.#requests.hold(given);
    const turn = Promise.allSettled([schemaId === null ? given : this.#encode(given, schemaId, sinceMs, this.#sendsEnded), this.#lastTurn?.then(() => {})]);
    this.#lastTurn = turn;
    const [encoded] = await turn;
    if (this.#lastTurn === turn) this.#lastTurn = null;
    release();
    if (encoded.status === 'rejected') throw encoded.reason;
    return this.#requests.add({ ...head, ...encoded.value }, sinceMs);
  }

  /**
   * The server refuses to delete some keys unless they are stored, and an earlier send may be about to store one. A refusal counts only behind it.
   * @param {TopicRecords} given
   * @param {number} schemaId
   * @param {number} sinceMs
   * @param {Promise<unknown>} earlierSends
   */
  async #encode(given, schemaId, sinceMs, earlierSends) {
    const ask = () => this.#requests.add({ type: 'encodeRecords', ...given, schemaId }, sinceMs);
    const { records } = await ask().catch((error) => {
      if (error.name !== 'INVALID_RECORD' || !given.records.some(({ value }) => value === null)) throw error;
      return earlierSends.then(ask);
    });
    return { topic: given.topic, records };
  }

  /**
   * @param {Record<string, object[]>} recordsByTopic
   * @param {object} [options]
   */
  async sendTransaction(recordsByTopic, options) {
    const sinceMs = performance.now();
    const isEncoded = encodesTransaction(options);
    requireKind('the records by topic', recordsByTopic, OBJECT);
    const given = Object.entries(recordsByTopic).map(([topic, records]) => toTopicRecords(topic, records, isEncoded));
    const earlierSends = this.#sendsEnded;
    const committed = Promise.all([this.#lastCommit, this.#lastTurn]).then(async () =>
      this.#commit(isEncoded ? await Promise.all(given.map((each) => this.#encode(each, 0, sinceMs, earlierSends))) : given, sinceMs),
    );
    this.#lastCommit = committed.catch(() => {}); // The error is for the caller of this one, not for the next.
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
