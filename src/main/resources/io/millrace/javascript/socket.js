/** One WebSocket to a node, with its handshake and its heartbeat. */
import { toJson } from './arguments.js';
import { overHttp1 } from './dispatcher.js';
import { MillraceError } from './errors.js';
import { Heartbeat, startBeats } from './heartbeat.js';
import { parseExactly } from './records.js';

/** The close code by which the broker knows that the client will not reconnect. */
export const LEAVING = 1000;
export const NODE_FULL = 4008;
export const LOGIN_REFUSED = 4013;
export const EXPIRED = 4014;

/** Close codes after which the same would fail again: wrong messages, no common version, a refused log-in. */
export const FINAL_CODES = [4000, 4001, 4002, 4003, LOGIN_REFUSED];

/**
 * @typedef {object} SocketOwner first whoever does the handshake, and then the client
 * @property {() => void} [onOpen]
 * @property {(message: Record<string, any>) => void} onMessage
 * @property {(error: Error, code?: number) => void} onEnd
 * @property {() => void} [onBeat]
 * @property {() => boolean} [isOnlyReading]
 */

export class NodeSocket {
  #socket;
  #stopBeats;
  #heartbeat = new Heartbeat();
  #isThrottled = false;

  /** @type {Error | null} The broker's reason for the close that follows. */
  #error = null;

  /** @type {Error | undefined} The runtime's reason why it cannot connect. */
  #cause;

  /** @type {SocketOwner | null} */
  owner = null;
  /** @type {Record<string, any> | null} */
  welcome = null;

  /** False while the node says that it cannot reach its cluster. */
  isServing = true;

  /** @type {string | null} The last ticket or token that was sent. */
  ticket = null;

  /** The time for which the broker has accepted it. */
  expiresInMs = 0;

  /**
   * @param {typeof WebSocket} Socket
   * @param {URL} url
   */
  constructor(Socket, url) {
    const socket = overHttp1(() => new Socket(url, ['millrace.json.v1']), (cause) => (this.#cause ??= cause));
    this.url = url;
    this.#socket = socket;
    this.#stopBeats = startBeats(() => this.#beat());
    socket.onopen = () => {
      this.#cause = undefined;
      socket.onerror = () => {}; // close follows, with its code
      this.owner?.onOpen?.();
    };
    socket.onmessage = ({ data }) => this.#receive(parseExactly(data));
    // Chromium reports by this alone that a Content Security Policy has blocked it.
    socket.onerror = (/** @type {Event & {error?: Error, message?: string}} */ event) => {
      if (event?.message) this.#cause ??= event.error ?? new Error(event.message);
      this.end('cannot connect');
    };
    socket.onclose = ({ code, reason }) => this.end(reason || (this.welcome ? `closed with ${code}` : 'cannot connect'), { code });
  }

  /** Whether a ping is overdue, and waits behind neither an upload nor a throttled request. */
  get isSilent() {
    return this.#heartbeat.isOverdue && !this.#socket.bufferedAmount && !this.#isThrottled;
  }

  /** @param {string} text */
  write(text) {
    if (this.#socket.readyState === 1) this.#socket.send(text);
  }

  /** @param {object} message */
  send(message) {
    this.write(toJson(message));
  }

  /** Closes for a page that is left. If the browser brings the page back, the owner hears of the end. */
  leave() {
    this.#socket.close(LEAVING);
  }

  /**
   * Closes, and tells the owner nothing more.
   * @param {number} [ownCode]
   */
  close(ownCode) {
    this.#stopBeats();
    this.owner = this.#socket.onclose = this.#socket.onmessage = this.#socket.onopen = null;
    this.#socket.onerror = () => {};
    this.#socket.close(ownCode);
  }

  /**
   * Closes, and tells the owner why.
   * @param {string | Error} reason
   * @param {{code?: number, ownCode?: number}} codes the close code to report, and the one to send
   */
  end(reason, { code, ownCode } = {}) {
    const [owner, cause] = [this.owner, this.#cause];
    this.close(ownCode);
    // Node's error for a host with several addresses has only a code.
    const detail = cause ? `: ${cause.message || Reflect.get(cause, 'code')}` : '';
    owner?.onEnd(this.#error ?? (typeof reason === 'string' ? new MillraceError('CONNECTION_LOST', `${this.url}: ${reason}${detail}`, true, cause) : reason), code);
  }

  #beat() {
    const isPingDue = this.#heartbeat.beat(this.owner?.isOnlyReading?.() ?? true);
    if (this.#heartbeat.isDead) return void this.end('no answer');
    if (isPingDue && this.welcome) this.send({ type: 'ping' });
    this.owner?.onBeat?.();
  }

  /** @param {Record<string, any>} message */
  #receive(message) {
    const { type } = message;
    this.#heartbeat.onMessage();
    if (type === 'welcome') this.welcome = message;
    else if (type === 'nodeStatus') this.isServing = message.serving;
    else if (type === 'authentication' && message.done) this.expiresInMs = Number(message.expiresInMs);
    else if (type === 'throttle' || type === 'pong') this.#isThrottled = type === 'throttle';
    if (type === 'error' && message.requestId == null && message.streamId == null) this.#error = new MillraceError(message.name, message.message, message.retriable);
    else this.owner?.onMessage(message);
  }
}
