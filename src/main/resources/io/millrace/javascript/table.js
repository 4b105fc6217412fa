/** The part of a reader that keeps a table true. If the table may have rows that are deleted, it begins afresh. */
import { MillraceError } from './errors.js';

export class Table {
  #options;

  /** @type {Map<string, string>} by the topic's name */
  #topicIds = new Map();

  /** True while the reader waits for the end of its stream, to begin afresh. */
  isRestarting = false;

  /** True from a restart until the loop has called onReset. */
  isReset = false;

  /** @param {Record<string, any>} options the reader's, from which a restart removes the start position */
  constructor(options) {
    this.#options = options;
  }

  /**
   * The reason why the table may have rows that are deleted, if this message shows one. A damaged batch would be met again.
   * @param {Record<string, any>} message
   * @returns {string | false}
   */
  doubt(message) {
    if (message.type === 'gap') return message.cause !== 'damaged' && message.cause;
    if (message.type !== 'subscribed') return false;
    /** @type {{topic: string, topicId: string}[]} */
    const positions = message.positions;
    const isReplaced = positions.some(({ topic, topicId }) => (this.#topicIds.get(topic) ?? topicId) !== topicId);
    this.#topicIds = new Map(positions.map(({ topic, topicId }) => [topic, topicId]));
    return isReplaced && 'deleted';
  }

  /**
   * Begins a restart, or returns the error for an application that cannot be told of one.
   * @param {string} cause
   */
  restart(cause) {
    if (!this.#options.onReset) {
      return new MillraceError('OFFSET_OUT_OF_RANGE', `the table may have missed deletions (${cause}): forget its rows and subscribe again, or set onReset`);
    }
    this.#topicIds.clear();
    Object.assign(this.#options, { offsets: [], resumeToken: null });
    this.isRestarting = this.isReset = true;
    return null;
  }

  /** Calls onReset if there was a restart. */
  reportReset() {
    if (this.isReset) this.#options.onReset();
    this.isReset = false;
  }
}
