/** The moves of a connected client to another node. It keeps its socket until the next one is welcomed, so a failed attempt disturbs nothing. */
import { backoffDelayMs } from './requests.js';
import { NodeSearch } from './search.js';

const MOVE_PATIENCE_MS = 3_000;
const MOVE_LOOK_MS = 20;

/** After so many hints in vain, or one that led to the same node, the client stays for a while. */
const MAX_MISSES = 3;
const STAY_MS = 3_600_000;

const SEARCH_MS = 1_000;
const SEARCH_MAX_MS = 10_000;

/** After leaving a silent node, the client waits out the next silence. The cause may be a large message on a slow link. */
const TRUST_MS = 20_000;

/**
 * @typedef {import('./socket.js').NodeSocket} NodeSocket
 *
 * @typedef {object} Mover the client's part in a move
 * @property {() => void} prepare called once a node that needs clients is found
 * @property {() => boolean} isIdle whether a move would lose and repeat nothing now
 * @property {() => boolean} canRepeat whether all unanswered requests can be sent again
 * @property {(socket: NodeSocket, loss?: string) => void} adopt replaces the connection, which counts as lost if there is a reason
 */

/** @type {(node: Record<string, any> | null, socket: NodeSocket) => boolean} */
const isNodeOf = (node, { welcome }) => node?.clusterId === welcome?.clusterId && node?.nodeId === welcome?.nodeId;

export class Moves {
  #addresses;
  #dialer;
  #mover;
  #misses = 0;
  #missedMs = 0;
  #searches = 0;
  #nextSearchMs = 0;
  #trustedUntilMs = 0;

  /** @type {{isFailover: boolean, cancel: () => void} | null} */
  #underWay = null;

  /**
   * @param {import('./addresses.js').Addresses} addresses
   * @param {import('./search.js').Dialer} dialer
   * @param {Mover} mover
   */
  constructor(addresses, dialer, mover) {
    this.#addresses = addresses;
    this.#dialer = dialer;
    this.#mover = mover;
  }

  onConnected() {
    this.#misses = this.#searches = this.#nextSearchMs = 0;
  }

  cancel() {
    this.#underWay?.cancel();
    this.#underWay = null;
  }

  /**
   * Tries one address, and moves if it leads to one of these nodes.
   * @param {number[]} nodeIds
   * @param {NodeSocket} present
   */
  onHint(nodeIds, present) {
    if (performance.now() - this.#missedMs >= STAY_MS) this.#misses = 0;
    if (this.#underWay || this.#misses >= Math.max(MAX_MISSES, this.#addresses.all.length)) return;
    this.#misses++;
    this.#missedMs = performance.now();
    this.#search(false, {
      urls: this.#addresses.besides(present.url).slice(0, 1),
      isWanted: (node) => {
        if (isNodeOf(node, present)) this.#misses = Infinity;
        return node.clusterId === present.welcome?.clusterId && nodeIds.includes(node.nodeId);
      },
      onFound: (socket) => {
        this.#misses = 0;
        socket.owner = { onMessage: ({ type }) => type === 'pong' || this.cancel(), onEnd: () => this.cancel() };
        this.#mover.prepare();
        this.#adoptWhenIdle(socket, performance.now() + MOVE_PATIENCE_MS);
      },
      onFailed: () => this.cancel(),
    });
  }

  /**
   * @param {NodeSocket} socket
   * @param {number} deadlineMs
   */
  #adoptWhenIdle(socket, deadlineMs) {
    this.#underWay = null;
    if (performance.now() > deadlineMs) return void socket.close();
    if (this.#mover.isIdle()) return void this.#mover.adopt(socket);
    const look = setTimeout(() => this.#adoptWhenIdle(socket, deadlineMs), MOVE_LOOK_MS);
    const cancel = () => {
      clearTimeout(look);
      socket.close();
    };
    this.#underWay = { isFailover: false, cancel };
  }

  /**
   * Looks for another node for as long as the present one is isolated or silent.
   * @param {NodeSocket} present
   */
  check(present) {
    if (!this.#reasonToLeave(present)) {
      this.#searches = 0;
      if (this.#underWay?.isFailover) this.cancel();
    } else if (!this.#underWay?.isFailover && performance.now() >= this.#nextSearchMs) {
      this.#failOver(present);
    }
  }

  /** @param {NodeSocket} present */
  #reasonToLeave(present) {
    if (!present.isServing) return 'the node cannot reach its cluster';
    return present.isSilent && performance.now() >= this.#trustedUntilMs && this.#mover.canRepeat() ? 'no answer' : null;
  }

  /** @param {NodeSocket} present */
  #failOver(present) {
    const stay = () => {
      this.cancel();
      this.#nextSearchMs = performance.now() + backoffDelayMs(SEARCH_MS, SEARCH_MAX_MS, ++this.#searches);
    };
    const others = this.#addresses.besides(present.url);
    this.#search(true, {
      // If a silent node answers a new socket first, it is only busy, or the link is slow.
      urls: present.isServing ? [present.url, ...others] : others,
      onFound: (socket) => {
        stay();
        const reason = this.#reasonToLeave(present);
        if (!reason || isNodeOf(socket.welcome, present)) return void socket.close();
        if (present.isServing) this.#trustedUntilMs = performance.now() + TRUST_MS;
        this.#mover.adopt(socket, reason);
      },
      onFailed: stay,
    });
  }

  /**
   * @param {boolean} isFailover
   * @param {import('./search.js').Goal} goal
   */
  #search(isFailover, goal) {
    this.cancel();
    const search = new NodeSearch(this.#dialer, goal);
    this.#underWay = { isFailover, cancel: () => search.cancel() };
    search.advance();
  }
}
