/** The requests of a client that wait for a connection or a reply, with their limits on memory and time. */
import { toJson } from './arguments.js';
import { MillraceError, requireGlobals } from './errors.js';

const RESEND_MS = 100;

/** The default of request.timeout.ms, for which the server retries a write that names no timeout. */
const SERVER_TIMEOUT_MS = 30_000;

/** The part of a call's time that the server gets, so that the cause of a failure arrives before the call ends. */
const SERVER_SHARE = 0.9;
const MAX_TIMER_MS = 2 ** 31 - 1;

/** The most entries that the server takes in all lists of one message together. */
const MAX_ITEMS = 65_536;

/**
 * The kinds of requests. One that changes nothing is sent again on the next connection. An idempotent one is also sent again after a retriable error.
 * @type {Record<string, {changes?: string, isIdempotent?: boolean, hasTimeout?: boolean, isRepeatedBySender?: boolean, feature?: string}>}
 */
const REQUESTS = {
  produceRecords: { changes: 'the records', hasTimeout: true },
  placeRecords: { isIdempotent: true },
  produceOnce: { changes: 'the records', isIdempotent: true },
  produceBatches: { changes: 'the records', isRepeatedBySender: true },
  produceIf: { changes: 'the records', hasTimeout: true },
  produceWithId: { changes: 'the records', hasTimeout: true, isIdempotent: true },
  produceTransaction: { changes: 'the transaction', isIdempotent: true },
  acknowledge: { changes: 'the acknowledgement', isIdempotent: true },
  acknowledgeFailure: { changes: 'the acknowledgement', isIdempotent: true },
  erase: { changes: 'the erasure' },
  erasePrefix: { changes: 'the erasure', feature: 'prefixErasure' },
  openOutput: { isIdempotent: true, feature: 'outputs' },
  writeOutput: { isIdempotent: true, feature: 'outputs' },
  cancelOutput: { isIdempotent: true, feature: 'outputs' },
  setPresence: { isIdempotent: true },
  encodeRecords: { isIdempotent: true },
};

/**
 * @typedef {Record<string, any>} Message
 * @typedef {{maxFrameBytes: number, features: string[]}} Welcome
 * @typedef {{bytes: number, items: number}} Size
 *
 * @typedef {object} Traits the rules of a request of a stream, beside those of its kind
 * @property {boolean} [isIdempotent]
 * @property {string} [changes] empty if it changes nothing
 * @property {boolean} [isHeld] true if hold has counted its records already
 * @property {boolean} [isInDoubt] true if it repeats a request that may have had its effect
 * @property {number | 'latest'} [schemaVersion] as which a lookup reads values, or encodeRecords writes them
 * @property {() => boolean} [isReady] whether the server has its stream; if not, it waits for resume
 *
 * @typedef {object} Pending
 * @property {string} requestId
 * @property {typeof REQUESTS[string] & Traits} kind
 * @property {string} text
 * @property {Size} size
 * @property {number} sinceMs when the application made its call
 * @property {boolean} [isUnanswered] whether an attempt is under way
 * @property {boolean} [isInDoubt] whether an earlier attempt may have had its effect
 * @property {Error} [refusal] the answer to the last attempt
 * @property {ReturnType<typeof setTimeout>} [resend]
 * @property {ReturnType<typeof setTimeout>} [expiry]
 * @property {(reply: Message) => void} resolve
 * @property {(error: Error) => void} reject
 */

// The first module to use a global checks all those without which no client works.
requireGlobals('TextEncoder', 'EventTarget', 'Event', 'URL', 'performance');

const utf8 = new TextEncoder();

/** @type {(part: unknown) => number} */
function countItems(part) {
  if (typeof part !== 'object' || part === null) return 0;
  return Object.values(part).reduce((sum, each) => sum + countItems(each), Array.isArray(part) ? part.length : 0);
}

/** @type {(message: Message, text?: string) => number} */
export const bytesOf = (message, text = toJson(message)) => (/[\u0080-\uffff]/.test(text) ? utf8.encode(text).length : text.length);

/**
 * The entries of a message are counted only if it can have too many. Each takes two characters or more.
 * @type {(message: Message, text?: string) => Size}
 */
export const sizeOf = (message, text = toJson(message)) => ({ bytes: bytesOf(message, text), items: text.length > 2 * MAX_ITEMS ? countItems(message) : 0 });

/**
 * The error for a message that the server would answer by closing the connection; null if it is small enough.
 * @type {(size: Size, welcome: Welcome) => MillraceError | null}
 */
export function tooLarge({ bytes, items }, { maxFrameBytes }) {
  if (bytes > maxFrameBytes) return new MillraceError('FRAME_TOO_LARGE', `the call has ${bytes} bytes as JSON, the server takes ${maxFrameBytes}`);
  return items > MAX_ITEMS ? new MillraceError('FRAME_TOO_LARGE', `the call has ${items} records, headers or other entries, the server takes ${MAX_ITEMS}`) : null;
}

/**
 * The error for a message that the server does not know, and would answer by closing the connection; null if it knows it.
 * @type {(feature: string | undefined, welcome: Welcome) => MillraceError | null}
 */
export const unsupported = (feature, { features }) => (!feature || features.includes(feature) ? null : new MillraceError('UNSUPPORTED_VERSION', `the broker runs an older release, which lacks the feature ${feature}; upgrade all brokers first`));

/**
 * The wait after so many failures in a row. It doubles from the first to the longest, and is drawn from the upper half.
 * @type {(firstMs: number, longestMs: number, failures: number) => number}
 */
export const backoffDelayMs = (firstMs, longestMs, failures) => Math.ceil(Math.min(longestMs, firstMs * 2 ** (failures - 1)) * (0.5 + Math.random() / 2));

/**
 * The message that precedes a subscription or lookup with a schema version.
 * @type {(version: number | 'latest') => Message}
 */
export const useSchemaVersion = (version) => ({ type: 'useSchemaVersion', version: version === 'latest' ? -1 : version });

/**
 * The text of a request, with the server's timeout if the call has less time than its default.
 * @type {(request: Pending, leftMs: number, welcome: Welcome) => string}
 */
function timed({ kind, text, size }, leftMs, { maxFrameBytes }) {
  const timeoutMs = Math.ceil(SERVER_SHARE * leftMs);
  if (!kind.hasTimeout || timeoutMs >= SERVER_TIMEOUT_MS) return text;
  const member = `,"timeoutMs":${timeoutMs}`;
  return size.bytes + member.length > maxFrameBytes ? text : `${text.slice(0, -1)}${member}}`;
}

export class Requests {
  #limits;
  #write;
  #onUse;
  #lastId = 0;
  #bytes = 0;
  /** @type {Map<string, Pending>} */
  #pending = new Map();
  /** @type {Welcome | null} */
  #welcome = null;
  /** @type {Error | null} */
  #closed = null;

  /** A number that grows whenever topics may have changed since earlier replies: at placementChanged, and with each connection. */
  topicsVersion = 0;

  /** True from the event pagehide until the end of the connection. No reply comes then. */
  isPageLeft = false;

  /** The time since which there is no connection, and the reason. */
  #lostMs = 0;
  /** @type {Error} */
  #loss = new MillraceError('CONNECTION_LOST', 'no broker has answered yet', true);

  /**
   * @param {{bufferBytes: number, maxBlockMs: number, timeoutMs: number}} limits
   * @param {(text: string) => void} write
   * @param {() => void} onUse called before each request
   */
  constructor(limits, write, onUse) {
    this.#onUse = onUse;
    this.#limits = limits;
    this.#write = write;
  }

  /**
   * Sends a request as soon as there is a connection, and resolves with its reply.
   * @param {Message} message
   * @param {number} sinceMs the start of its time limits
   * @param {Traits} traits
   * @returns {Promise<Message>}
   */
  add(message, sinceMs = performance.now(), traits = {}) {
    return new Promise((resolve, reject) => {
      const requestId = String(++this.#lastId);
      const text = `${toJson(message).slice(0, -1)},"requestId":"${requestId}"}`;
      const kind = Object.assign({}, REQUESTS[message.type], traits);
      const request = { requestId, kind, text, size: sizeOf(message, text), sinceMs, isInDoubt: traits.isInDoubt, resolve, reject };
      if (request.isInDoubt && this.#closed && this.#closed.name !== 'CLOSED') return this.#fail(request, this.#closed);
      this.#reserve(traits.isHeld ? 0 : request.size.bytes);
      this.#pending.set(requestId, request);
      this.#post(request);
    });
  }

  /**
   * As add, for a lookup that may have a schemaVersion.
   * @param {Message} lookup
   */
  read({ schemaVersion, ...message }) {
    return this.add(message, performance.now(), { schemaVersion });
  }

  /**
   * Counts a message for bufferBytes while it waits for its turn. The returned function ends that.
   * @param {Message} message
   */
  hold(message, bytes = bytesOf(message)) {
    this.#reserve(bytes);
    return () => void (this.#bytes -= bytes);
  }

  /** @param {number} bytes */
  #reserve(bytes) {
    this.#onUse();
    if (this.#closed) throw this.#closed;
    const { bufferBytes } = this.#limits;
    if (bytes > bufferBytes) throw new MillraceError('BUFFER_EXHAUSTED', `the call has ${bytes} bytes as JSON, and bufferBytes is ${bufferBytes}; split it`);
    if (this.#bytes + bytes > bufferBytes) {
      throw new MillraceError('BUFFER_EXHAUSTED', `${this.#bytes} bytes of other records wait to be written, and bufferBytes is ${bufferBytes}`, true);
    }
    this.#bytes += bytes;
  }

  /**
   * Throws if a stalled topic would take the half of bufferBytes that is left to the others.
   * @param {string} topic
   */
  requireRoomForOthers(topic) {
    const { bufferBytes } = this.#limits;
    if (this.#bytes < bufferBytes / 2) return;
    throw new MillraceError('BUFFER_EXHAUSTED', `the writes to topic '${topic}' are stalled, and half of bufferBytes, ${bufferBytes}, is left to other topics`, true);
  }

  /** @param {Welcome} welcome */
  onWelcome(welcome) {
    this.#welcome = welcome;
    this.topicsVersion++;
    for (const request of this.#pending.values()) if (!request.isUnanswered) this.#post(request);
  }

  get isConnected() {
    return this.#welcome !== null;
  }

  get isIdle() {
    return this.#pending.size === 0;
  }

  /** Whether no write would end with an unknown outcome if the connection were lost now. */
  get canRepeat() {
    return [...this.#pending.values()].every(({ kind }) => !kind.changes || kind.isIdempotent || kind.isRepeatedBySender);
  }

  /** Sends the requests that have waited for their stream. */
  resume() {
    for (const request of this.#pending.values()) if (request.kind.isReady && !request.isUnanswered) this.#post(request);
  }

  /** A server that stops answers the requests that it has. New ones wait for the next connection. */
  onGoingAway(cause = 'the broker is stopping') {
    this.#onLoss(new MillraceError('CONNECTION_LOST', cause, true));
  }

  /** @param {Error} error */
  #onLoss(error) {
    if (this.#welcome) this.#lostMs = performance.now();
    this.#welcome = null;
    this.isPageLeft = false;
    this.#loss = error;
  }

  /** @param {Error} error */
  onDisconnected(error) {
    this.#onLoss(error);
    for (const request of this.#pending.values()) {
      const { changes, isIdempotent } = request.kind;
      request.isInDoubt ||= request.isUnanswered && Boolean(changes);
      request.isUnanswered = false;
      if (request.isInDoubt ? !isIdempotent : this.#limits.maxBlockMs === 0) this.#fail(request, error);
      else this.#post(request);
    }
  }

  /**
   * Takes a message of the server, and returns whether it was the reply to a request.
   * @param {Message} reply
   */
  onReply(reply) {
    const request = this.#pending.get(reply.requestId);
    if (!request) return false;
    request.isUnanswered = false;
    if (reply.type === 'error') this.#onRefusal(request, new MillraceError(reply.name, reply.message, reply.retriable));
    else this.#remove(request).resolve(reply);
    return true;
  }

  /**
   * @param {Pending} request
   * @param {MillraceError} error
   */
  #onRefusal(request, error) {
    if (error.name === 'UNKNOWN_STREAM' && request.kind.isReady?.() === false) return;
    if (error.name === 'CREDENTIAL_EXPIRED') return this.#post(request); // It began under the last ticket, and had no effect.
    // A broker that stops refuses new requests whole. An error that names a partition may follow a partial write.
    if (error.name === 'SHUTTING_DOWN' && !this.#welcome && !error.message.startsWith('partition ')) return this.#post(request);
    const isUnknown = error.name === 'UNKNOWN_OUTCOME';
    if (!request.kind.isIdempotent || !(error.retriable || isUnknown) || error.name === 'UNKNOWN_TOPIC_OR_PARTITION') return this.#fail(request, error);
    request.isInDoubt ||= isUnknown;
    request.refusal = error;
    request.resend = setTimeout(() => this.#post(request), RESEND_MS);
  }

  /** @param {Error} reason */
  failAll(reason) {
    for (const request of this.#pending.values()) this.#fail(request, reason);
  }

  /** @param {Error} reason */
  close(reason) {
    this.#closed = reason;
    for (const request of this.#pending.values()) {
      if (reason.name === 'CLOSED') this.#remove(request).reject(reason);
      else this.#fail(request, reason);
    }
  }

  /**
   * Sends a request if there is a connection, and sets the time at which it fails. With maxBlockMs 0 it waits for one attempt to connect.
   * @param {Pending} request
   */
  #post(request) {
    clearTimeout(request.resend);
    clearTimeout(request.expiry);
    const welcome = this.#welcome;
    const { maxBlockMs, timeoutMs } = this.#limits;
    const blockedUntilMs = welcome || maxBlockMs === 0 ? Infinity : Math.max(request.sinceMs, this.#lostMs) + maxBlockMs;
    const leftMs = Math.min(request.sinceMs + timeoutMs, blockedUntilMs) - performance.now();
    if (leftMs <= 0) return this.#expire(request);
    request.expiry = setTimeout(() => this.#expire(request), Math.min(Math.ceil(leftMs), MAX_TIMER_MS));
    if (!welcome || request.kind.isReady?.() === false) return;
    const { schemaVersion } = request.kind;
    const error = unsupported(request.kind.feature, welcome) ?? tooLarge(request.size, welcome);
    if (error) return this.#fail(request, error);
    request.isUnanswered = true;
    if (schemaVersion) this.#write(toJson({ ...useSchemaVersion(schemaVersion), requestId: request.requestId }));
    this.#write(timed(request, leftMs, welcome));
  }

  /** @param {Pending} request */
  #expire(request) {
    const late = new MillraceError('REQUEST_TIMED_OUT', `there was no reply within timeoutMs, ${this.#limits.timeoutMs} ms`, true);
    this.#fail(request, this.#welcome ? request.refusal ?? late : this.#loss);
  }

  /**
   * Ends a request with an error. If any attempt may have had its effect, a later failure does not prove that nothing is written.
   * @param {Pending} request
   * @param {Error} error
   */
  #fail(request, error) {
    const { changes } = request.kind;
    const isUnknown = changes && (request.isInDoubt || request.isUnanswered) && !['MESSAGE_ID_REUSED', 'STALE_PARTITION_COUNT'].includes(error?.name);
    this.#remove(request).reject(isUnknown ? new MillraceError('UNKNOWN_OUTCOME', `${changes} may have been written: ${error?.message}`, false, error?.cause) : error);
  }

  /** @param {Pending} request */
  #remove(request) {
    clearTimeout(request.resend);
    clearTimeout(request.expiry);
    this.#pending.delete(request.requestId);
    if (!request.kind.isHeld) this.#bytes -= request.size.bytes;
    return request;
  }
}
