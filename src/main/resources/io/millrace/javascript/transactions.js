/**
 * The transactions of a client, which commit in the order of their calls. Those that wait together go as one. If that fails for certain, each
 * half is tried by itself, so an error reaches only the transaction that has caused it.
 */
import { MillraceError, requireGlobals } from './errors.js';
import { sizeOf } from './requests.js';

/**
 * @typedef {ReturnType<typeof import('./records.js').toTopicRecords>} TopicRecords
 * @typedef {object} Waiting
 * @property {TopicRecords[] | null} topics null until it is ready
 * @property {number} sinceMs
 * @property {() => void} requireWanted throws if the call was cancelled
 * @property {() => void} resolve
 * @property {(error: unknown) => void} reject
 */

/** The size of a request up to which further transactions join it. */
const SHARED_BYTES = 256 * 1024;

export function randomId() {
  requireGlobals('crypto');
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** An ACL can name the prefix of the id. */
const newSession = () => ({ transactionalId: `millrace-${randomId()}`, previousCommitId: '' });

/** @type {(group: Waiting[]) => TopicRecords[]} */
function recordsOfGroup(group) {
  const byTopic = Map.groupBy(group.flatMap(({ topics }) => topics ?? []), ({ topic }) => topic);
  return Array.from(byTopic, ([topic, parts]) => ({ topic, records: parts.flatMap(({ records }) => records) }));
}

export class Transactions {
  #requests;
  #session = newSession();
  #isCommitting = false;

  /** @type {Set<Waiting>} */
  #waiting = new Set();

  /** @param {import('./requests.js').Requests} requests */
  constructor(requests) {
    this.#requests = requests;
  }

  /**
   * @param {Promise<TopicRecords[]>} ready
   * @param {number} sinceMs
   * @param {() => void} requireWanted
   * @returns {Promise<void>}
   */
  add(ready, sinceMs, requireWanted) {
    return new Promise((resolve, reject) => {
      /** @type {Waiting} */
      const waiting = { topics: null, sinceMs, requireWanted, resolve, reject };
      this.#waiting.add(waiting);
      const refuse = (/** @type {unknown} */ error) => {
        this.#waiting.delete(waiting);
        reject(error);
      };
      void ready.then((topics) => void (waiting.topics = topics), refuse).then(() => this.#commitAll());
    });
  }

  async #commitAll() {
    if (this.#isCommitting) return;
    this.#isCommitting = true;
    for (let group = this.#takeGroup(); group.length; group = this.#takeGroup()) await this.#settle(group);
    this.#isCommitting = false;
  }

  /** The oldest transaction, and those behind it that need no other topic. So none waits for a topic that only a later one has. */
  #takeGroup() {
    /** @type {Waiting[]} */
    const group = [];
    let bytes = 0;
    for (const next of this.#waiting) {
      if (!next.topics) break;
      const first = group[0]?.topics;
      bytes += sizeOf({ topics: next.topics }).bytes;
      const isShared = (/** @type {TopicRecords} */ { topic, records }) => records.length && first?.some((each) => each.topic === topic && each.records.length);
      if (first && (bytes > SHARED_BYTES || !next.topics.length || !next.topics.every(isShared))) break;
      group.push(next);
      this.#waiting.delete(next);
    }
    return group;
  }

  /** @param {Waiting[]} group */
  async #settle(group) {
    try {
      for (const each of group) each.requireWanted();
      await this.#commit(recordsOfGroup(group), group[0].sinceMs);
      for (const each of group) each.resolve();
    } catch (error) {
      if (group.length === 1 || !(error instanceof MillraceError) || error.name === 'UNKNOWN_OUTCOME') {
        for (const each of group) each.reject(error);
        return;
      }
      await this.#settle(group.slice(0, group.length >> 1));
      await this.#settle(group.slice(group.length >> 1));
    }
  }

  /**
   * Each request names the last one that was committed, so that a late copy of a request cannot write anything.
   * @param {TopicRecords[]} topics
   * @param {number} sinceMs
   * @returns {Promise<void>}
   */
  async #commit(topics, sinceMs) {
    const commitId = randomId();
    try {
      await this.#requests.add({ type: 'produceTransaction', topics, ...this.#session, commitId }, sinceMs);
      this.#session.previousCommitId = commitId;
    } catch (error) {
      const name = error instanceof MillraceError && error.name;
      // The server forgets ids that are not used for days; it has written nothing then.
      const isForgotten = name === 'PRODUCER_FENCED' && this.#session.previousCommitId !== '';
      if (isForgotten || name === 'UNKNOWN_OUTCOME') this.#session = newSession();
      if (!isForgotten) throw error;
      await this.#commit(topics, sinceMs);
    }
  }
}
