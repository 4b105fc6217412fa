/** The unfinished writes of a client to one topic. A write waits only for earlier ones of its own topics. */
import { Sender } from './sender.js';

/** A topic is stalled when none of its writes has succeeded for so many heartbeats of a connection, which are at least three seconds. */
const STALL_BEATS = 4;

/** @typedef {{writes: Promise<void>, sends: Promise<void>, deletions: Promise<void> | null}} Earlier */

/** @type {(calls: unknown[]) => Promise<void>} */
export const allEnded = (calls) => Promise.allSettled(calls).then(() => {});

export class TopicWrites {
  #topic;
  sender;

  /**
   * The turn of the last send that waits; null if none does.
   * @type {Promise<unknown> | null}
   */
  lastTurn = null;

  /**
   * The ends of the sends before the recent ones, and of all deletions; null if those have ended.
   * @type {Omit<Earlier, 'writes'>}
   */
  #ends = { sends: Promise.resolve(), deletions: null };

  /** The end of all transactions so far. */
  #transactionsEnd = Promise.resolve();

  /** @type {Set<Promise<unknown>>} The unfinished sends for which no later call waits yet. */
  #recent = new Set();
  #unfinished = 0;
  #waitedBeats = 0;

  /**
   * @param {import('./requests.js').Requests} requests
   * @param {string} topic
   */
  constructor(requests, topic) {
    this.#topic = topic;
    this.sender = new Sender(requests, topic);
  }

  /**
   * @param {Promise<unknown>} write
   * @param {boolean} isDeletion
   */
  note(write, isDeletion) {
    /** @param {boolean} hasSucceeded */
    const forget = (hasSucceeded) => {
      this.#recent.delete(write);
      if (--this.#unfinished === 0 || hasSucceeded) this.#waitedBeats = 0;
    };
    this.#recent.add(write);
    this.#unfinished++;
    write.then(() => forget(true), () => forget(false));
    if (!isDeletion) return;
    const deletions = allEnded([this.#ends.deletions, write]).then(() => {
      if (this.#ends.deletions === deletions) this.#ends = { ...this.#ends, deletions: null };
    });
    this.#ends = { ...this.#ends, deletions };
  }

  /**
   * @param {Promise<unknown>} commit
   * @param {boolean} isDeletion
   * @param {Promise<void>} end of this transaction and all before it
   */
  noteTransaction(commit, isDeletion, end) {
    this.note(commit, isDeletion);
    this.#recent.delete(commit);
    this.#transactionsEnd = end;
  }

  /**
   * The ends of all writes so far.
   * @returns {Earlier}
   */
  earlier() {
    if (this.#recent.size) this.#ends = { ...this.#ends, sends: allEnded([this.#ends.sends, ...this.#recent]) };
    this.#recent.clear();
    return { ...this.#ends, writes: allEnded([this.#ends.sends, this.#transactionsEnd]) };
  }

  get isStalled() {
    return this.#waitedBeats >= STALL_BEATS;
  }

  onBeat() {
    if (this.#unfinished && ++this.#waitedBeats === STALL_BEATS) {
      console.warn(`millrace: no write to topic '${this.#topic}' has succeeded for ${STALL_BEATS - 1} s, and ${this.#unfinished} wait; if this lasts, run millrace why`);
    }
  }

  /** A lost connection is not the topic's trouble. */
  onDisconnected() {
    this.#waitedBeats = 0;
  }
}
