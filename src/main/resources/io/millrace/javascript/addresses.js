/** The choice among a client's addresses, and its moves to nodes that have too few clients. */

const MOVE_PATIENCE_MS = 5_000;
const MOVE_LOOK_MS = 20;

/** After so many attempts in vain, or one that led to the same node, the client stays for a while. */
const MAX_MISSES = 3;
const STAY_MS = 3_600_000;

/**
 * @typedef {object} Mover the client's part in a move
 * @property {(url: URL) => WebSocket} open
 * @property {() => void} prepare called once a node is found
 * @property {() => boolean} isIdle whether a move would lose and repeat nothing now
 * @property {(socket: WebSocket, url: URL) => void} adopt replaces the connection with this open socket
 */

export class Addresses {
  #all;
  /** @type {URL[]} */
  #untried = [];
  #misses = 0;
  #missedMs = 0;
  /** @type {(() => void) | null} */
  #cancel = null;

  /** @param {URL[]} all */
  constructor(all) {
    this.#all = all;
  }

  /** An address at random. Each has its turn before any has a second one. */
  next() {
    if (!this.#untried.length) this.#untried = [...this.#all];
    return this.#untried.splice(Math.floor(Math.random() * this.#untried.length), 1)[0];
  }

  /** @param {URL} url */
  onConnected(url) {
    this.#untried = this.#all.filter((each) => each !== url);
    this.#misses = 0;
  }

  cancelMove() {
    this.#cancel?.();
  }

  /**
   * Opens a second socket, and moves to it only if it leads to one of these nodes. So a failed attempt disturbs nothing.
   * @param {number[]} nodeIds
   * @param {{clusterId: string, nodeId: number}} present
   * @param {Mover} mover
   */
  move(nodeIds, present, mover) {
    if (performance.now() - this.#missedMs >= STAY_MS) this.#misses = 0;
    if (this.#cancel || this.#misses >= Math.max(MAX_MISSES, this.#all.length)) return;
    this.#misses++;
    this.#missedMs = performance.now();
    const url = this.next();
    /** @type {WebSocket} */
    let socket;
    try {
      socket = mover.open(url);
    } catch {
      return; // The page may not use this address, which counts as a miss.
    }
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let look;
    const release = () => {
      clearTimeout(limit);
      clearTimeout(look);
      this.#cancel = socket.onopen = socket.onmessage = socket.onclose = null;
      socket.onerror = () => {};
    };
    const cancel = () => {
      release();
      socket.close();
    };
    const limit = setTimeout(cancel, MOVE_PATIENCE_MS);
    const adoptWhenIdle = () => {
      if (!mover.isIdle()) return void (look = setTimeout(adoptWhenIdle, MOVE_LOOK_MS));
      release();
      mover.adopt(socket, url);
    };
    this.#cancel = socket.onerror = socket.onclose = cancel;
    socket.onopen = () => socket.send('{"type":"identify","requestId":"0"}');
    socket.onmessage = ({ data }) => {
      const { clusterId, nodeId } = JSON.parse(data);
      if (clusterId === present.clusterId && nodeId === present.nodeId) this.#misses = Infinity;
      if (clusterId !== present.clusterId || !nodeIds.includes(nodeId)) return void cancel();
      this.#misses = 0;
      socket.onmessage = cancel;
      mover.prepare();
      adoptWhenIdle();
    };
  }
}
