/** The presence rows of a client. The broker deletes them with the connection, so each new connection writes them again. */
import { OBJECT, TEXT, check, requireKind, toJson } from './arguments.js';
import { MillraceError } from './errors.js';
import { backoffDelayMs } from './requests.js';
import { randomId } from './transactions.js';

const REWRITE_MS = 500;
const REWRITE_MAX_MS = 5_000;

/** @typedef {(message: Record<string, unknown>) => Promise<unknown>} PresenceRequest */

/** @type {(error: any) => boolean} */
const isTemporary = (error) => error.retriable || error.name === 'UNKNOWN_OUTCOME';

/** @type {(error: Error) => boolean} Whether the broker may still hold a row after this failure to leave. */
const mayKeepRow = (error) => isTemporary(error) && !['CONNECTION_LOST', 'UNKNOWN_TOPIC_OR_PARTITION'].includes(error.name);

/** @type {(data: unknown) => string} */
function toPresenceValue(data) {
  const text = toJson(data);
  if (text === undefined) throw new TypeError(`the data is ${typeof data}, expected a JSON value`);
  return text;
}

/** One row. It has one request at a time, and the changes that wait meanwhile become one. */
class PresenceRow {
  #send;
  #onEnd;
  #leaveLater;
  #failures = 0;
  /** @type {string | null} */
  #wanted = null;
  /** @type {string | null} The last value that the broker has not refused. */
  #valid = null;
  /** @type {Promise<unknown>} */
  #last = Promise.resolve();
  /** @type {Promise<void> | null} */
  #waiting = null;
  /** @type {Error | null} */
  #ended = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {(value: string | null) => Promise<unknown>} send
   * @param {(error: Error | null) => void} onEnd
   * @param {(attempt: () => void, delayMs: number) => void} leaveLater a timer that outlasts the row, but not its client
   */
  constructor(send, onEnd, leaveLater) {
    this.#send = send;
    this.#onEnd = onEnd;
    this.#leaveLater = leaveLater;
  }

  requireOpen() {
    if (this.#ended) throw this.#ended;
  }

  /** @param {string} value */
  async update(value) {
    this.requireOpen();
    this.#wanted = value;
    await this.#sync();
  }

  async leave() {
    this.end(null);
    // After a refusal the broker has no such row, or is about to delete it.
    await this.#sync().catch((error) => {
      if (isTemporary(error) && error.name !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
    });
  }

  rewrite() {
    if (!this.#ended && this.#valid !== null) this.#sync().catch(() => {}); // A failure has scheduled the next attempt, or ended the row.
  }

  /** @param {Error | null} error */
  end(error) {
    if (this.#ended) return;
    this.#ended = error ?? new MillraceError('CLOSED', 'the room was left');
    this.#wanted = null;
    clearTimeout(this.#timer);
    this.#onEnd(error);
  }

  #sync() {
    const write = () => this.#write();
    return (this.#waiting ??= this.#last = this.#last.then(write, write));
  }

  async #write() {
    const value = this.#wanted;
    this.#waiting = null;
    clearTimeout(this.#timer);
    try {
      await this.#send(value);
      [this.#valid, this.#failures] = [value, 0];
    } catch (error) {
      this.#onFailure(value, /** @type {Error} */ (error));
      throw error;
    }
  }

  /** @type {(value: string | null, error: Error) => void} */
  #onFailure(value, error) {
    if (!isTemporary(error)) {
      if (value === this.#valid) this.end(error);
      else if (value === this.#wanted) this.#wanted = this.#valid;
    }
    const delayMs = backoffDelayMs(REWRITE_MS, REWRITE_MAX_MS, ++this.#failures);
    // Also after a refused update, which may have taken the place of a rewrite.
    if (!this.#ended) this.#timer = setTimeout(() => this.rewrite(), delayMs);
    else if (value === null && mayKeepRow(error)) this.#leaveLater(() => this.#sync().catch(() => {}), delayMs); // A failure comes here again.
  }
}

export class PresenceRows {
  #request;
  /** @type {Map<string, PresenceRow>} */
  #byInstance = new Map();

  /** @type {Set<ReturnType<typeof setTimeout>>} The timers of the rows whose leave has failed. */
  #leaves = new Set();

  /** @type {(attempt: () => void, delayMs: number) => void} */
  #leaveLater = (attempt, delayMs) => {
    const timer = setTimeout(() => this.#leaves.delete(timer) && attempt(), delayMs);
    this.#leaves.add(timer);
  };

  /** @param {PresenceRequest} request */
  constructor(request) {
    this.#request = request;
  }

  /** @returns {boolean} */
  get isEmpty() {
    return this.#byInstance.size === 0;
  }

  /** @type {(topic: string, room: string, data: unknown, options: import('./millrace.js').EnterOptions) => Promise<import('./millrace.js').Presence>} */
  async enter(topic, room, data, options) {
    requireKind('topic', topic, TEXT);
    requireKind('room', room, TEXT);
    requireKind('the options', options, OBJECT);
    check(options, { subject: TEXT, onError: { name: 'a function', fits: (value) => typeof value === 'function' } });
    const first = toPresenceValue(data);
    const instance = randomId().slice(0, 16);
    const { subject } = options;
    const onError = options.onError ?? ((error) => console.error('millrace: a presence row has ended:', error));
    let hasEntered = false;
    const row = new PresenceRow((value) => this.#request({ type: 'setPresence', topic, room, instance, subject, value }), (error) => {
      this.#byInstance.delete(instance);
      if (hasEntered && error && error.name !== 'CLOSED') queueMicrotask(() => onError(error));
    }, this.#leaveLater);
    this.#byInstance.set(instance, row);
    try {
      await row.update(first);
      row.requireOpen();
    } catch (error) {
      // An unanswered attempt may have been written. If this fails too, it is repeated, or the row ends with the connection.
      if (isTemporary(error)) row.leave().catch(() => {});
      else row.end(null);
      throw error;
    }
    hasEntered = true;
    return { update: async (next) => row.update(toPresenceValue(next)), leave: () => row.leave() };
  }

  rewriteAll() {
    this.#byInstance.forEach((row) => row.rewrite());
  }

  /** @param {{instance: string}} message */
  onLost({ instance }) {
    this.#byInstance.get(instance)?.rewrite();
  }

  /** @param {Error} reason */
  endAll(reason) {
    this.#byInstance.forEach((row) => row.end(reason));
    this.#leaves.forEach((timer) => clearTimeout(timer));
    this.#leaves.clear();
  }
}
