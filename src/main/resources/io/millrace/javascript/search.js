/** The search for a node that welcomes the client. At most two handshakes overlap, and only the first that is answered authenticates. */
import { logIn, sendHello } from './login.js';
import { EXPIRED, FINAL_CODES, LOGIN_REFUSED, NODE_FULL } from './socket.js';

const STAGGER_MS = 300;
const MAX_HANDSHAKES = 2;

/**
 * @typedef {import('./socket.js').NodeSocket} NodeSocket
 *
 * @typedef {object} Dialer
 * @property {(url: URL) => NodeSocket} open
 * @property {() => import('./login.js').Identity} identity
 *
 * @typedef {object} Goal
 * @property {URL[]} urls in the order in which they are tried
 * @property {number} [staggerMs] the time after which a slow attempt gets a rival
 * @property {boolean} [takesIsolated] whether an isolated node will do, once the others were tried
 * @property {boolean} [endsAtRefusal] true for credentials that no node has accepted yet
 * @property {boolean} [isSparing] whether a failure ends the search. A page cannot tell a full node's status 503 from a closed port
 * @property {(node: Record<string, any>) => boolean} [isWanted] a test of the node's ids, before the node learns anything about the client
 * @property {(socket: NodeSocket) => void} onFound has to become the socket's owner, or close it
 * @property {(error: Error, code?: number) => void} onFailed gets a refusal if there was one, and else the last failure
 */

export class NodeSearch {
  #dialer;
  #goal;
  #waiting;
  /** @type {Set<NodeSocket>} */
  #running = new Set();
  /** @type {Set<URL>} */
  #isolated = new Set();
  /** @type {[Error, number | undefined] | null} */
  #refusal = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #stagger;

  /**
   * @param {Dialer} dialer
   * @param {Goal} goal
   */
  constructor(dialer, goal) {
    this.#dialer = dialer;
    this.#goal = goal;
    this.#waiting = [...goal.urls];
  }

  /** Starts the next attempt, if there is room for it. */
  advance() {
    clearTimeout(this.#stagger);
    const url = this.#running.size < MAX_HANDSHAKES && this.#waiting.shift();
    if (!url) return;
    if (this.#waiting.length) this.#stagger = setTimeout(() => this.advance(), this.#goal.staggerMs ?? STAGGER_MS);
    /** @type {NodeSocket} */
    let socket;
    try {
      socket = this.#dialer.open(url);
    } catch (error) {
      return void this.#onFailure(/** @type {Error} */ (error), LOGIN_REFUSED); // The page may not use this address, which is as final.
    }
    this.#running.add(socket);
    socket.owner = {
      onOpen: () => (this.#goal.isWanted ? socket.send({ type: 'identify', requestId: '0' }) : sendHello(socket, this.#dialer.identity())),
      onMessage: (message) => this.#receive(socket, message),
      onEnd: (error, code) => {
        this.#running.delete(socket);
        this.#onFailure(error, code);
      },
    };
  }

  cancel() {
    this.#keepOnly(null);
  }

  /** @param {NodeSocket | null} kept the others' addresses wait again, in case this one fails */
  #keepOnly(kept) {
    clearTimeout(this.#stagger);
    for (const socket of this.#running) {
      if (socket === kept) continue;
      socket.close();
      this.#running.delete(socket);
      this.#waiting.push(socket.url);
    }
  }

  /**
   * @param {NodeSocket} socket
   * @param {Record<string, any>} message
   */
  #receive(socket, message) {
    if (message.type === 'identified') {
      if (this.#goal.isWanted?.(message)) sendHello(socket, this.#dialer.identity());
      else socket.end('it leads to no node that needs clients');
    } else if (message.type === 'nodeStatus' && !socket.isServing) {
      this.#onIsolated(socket);
    } else if (message.type === 'authentication' && !message.done) {
      this.#keepOnly(socket);
      logIn(socket, message.mechanisms, this.#dialer.identity());
    } else if (message.type === 'welcome') {
      this.#keepOnly(socket);
      this.#running.clear();
      this.#goal.onFound(socket);
    }
  }

  /** @param {NodeSocket} socket */
  #onIsolated(socket) {
    if (this.#goal.takesIsolated) {
      if (this.#isolated.has(socket.url)) return;
      this.#isolated.add(socket.url);
      this.#waiting.push(socket.url);
    }
    socket.end('the node cannot reach its cluster');
  }

  /**
   * @param {Error} error
   * @param {number} [code]
   */
  #onFailure(error, code) {
    if (FINAL_CODES.includes(code ?? 0)) this.#refusal = [error, code];
    if (!this.#refusal && (code === NODE_FULL || (this.#goal.isSparing && !this.#isolated.size))) this.#waiting = []; // A crowd has to back off.
    const isOver = code === EXPIRED || (this.#refusal && this.#goal.endsAtRefusal) || !(this.#running.size || this.#waiting.length);
    if (!isOver) return void this.advance();
    this.cancel();
    if (this.#refusal && code !== EXPIRED) this.#goal.onFailed(...this.#refusal);
    else this.#goal.onFailed(error, code);
  }
}
