/** The commits that a group member waits for: those of `autoCommit: false`, and the last one of a stop. */
import { MillraceError } from './errors.js';

const COMMIT_RETRY_MS = 100;

/** A member that gets no partition back after a reconnection is not told so. Its commits wait this long for one. */
const ASSIGNMENT_WAIT_MS = 5_000;

/** The errors of an attempt that a rebalance or a reconnection has overtaken. */
const OVERTAKEN = ['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID', 'UNKNOWN_STREAM', 'UNKNOWN_OUTCOME'];

/**
 * @typedef {import('./millrace.js').Position} Position
 * @typedef {Record<string, any>} Message
 *
 * @typedef {object} Member
 * @property {(message: Message, traits: object) => Promise<Message>} request
 * @property {(position: Position) => boolean} mayCommit whether the member has the partition, and has read up to there
 * @property {(reply: Message) => void} onCommitted
 * @property {number} timeoutMs
 */

export class ManualCommits {
  #member;
  #readyAtMs = Infinity;
  #isEnded = false;

  /** @type {Promise<unknown>} */
  #last = Promise.resolve();

  /** @param {Member} member */
  constructor(member) {
    this.#member = member;
  }

  onSubscribed() {
    this.#readyAtMs = performance.now() + ASSIGNMENT_WAIT_MS;
  }

  onAssigned() {
    this.#readyAtMs = 0;
  }

  onDisconnected() {
    this.#readyAtMs = Infinity;
  }

  end() {
    this.#isEnded = true;
  }

  /**
   * Commits after all earlier calls, so that no retry undoes a later commit.
   * @param {Position[]} positions
   * @returns {Promise<Position[]>} those that are committed
   */
  commit(positions) {
    const deadlineMs = performance.now() + this.#member.timeoutMs;
    const committed = this.#last.then(() => this.#retry(positions, deadlineMs));
    this.#last = committed.catch(() => {}); // The error is for the caller of this one, not for the next.
    return committed;
  }

  /** @type {(positions: Position[], deadlineMs: number) => Promise<Position[]>} */
  async #retry(positions, deadlineMs) {
    for (;;) {
      try {
        return await this.#attempt(positions);
      } catch (error) {
        const isRetriable = error instanceof MillraceError && (error.retriable || OVERTAKEN.includes(error.name));
        if (!isRetriable || performance.now() >= deadlineMs) throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, COMMIT_RETRY_MS));
    }
  }

  /** @type {(positions: Position[]) => Promise<Position[]>} */
  async #attempt(positions) {
    if (this.#isEnded) throw new MillraceError('CLOSED', 'the subscription has ended: await commit before you leave its loop');
    if (positions.length && performance.now() < this.#readyAtMs) throw new MillraceError('CONNECTION_LOST', 'the member has not joined its group again', true);
    const offsets = positions.filter(this.#member.mayCommit);
    if (!offsets.length) return []; // Without any, the broker would commit all that it has sent.
    const reply = await this.#member.request({ type: 'commit', offsets }, { changes: 'the commit' });
    this.#member.onCommitted(reply);
    const refused = reply.offsets.find((/** @type {Message} */ each) => each.errorCode);
    if (refused) throw new MillraceError('COMMIT_FAILED', `${refused.topic}-${refused.partition} is not committed: ${refused.errorMessage}`);
    return offsets;
  }
}
