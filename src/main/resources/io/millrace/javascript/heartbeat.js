/** The pings of a socket, and the verdict on its silence. A client that only listens has no other way to learn that the broker's machine is gone. */

const BEAT_MS = 1_000;

// These count beats.
const PING_BEATS = 3;
const READER_PING_BEATS = 4;
const DEAD_BEATS = 12;
const MIN_PATIENCE_BEATS = 2;

/**
 * Calls a function at each beat, and returns the function that stops that.
 * In a hidden tab, Chrome runs an interval only once a minute from its fifth call on (https://developer.chrome.com/blog/timer-throttling-in-chrome-88).
 * The tab would then stay with a silent node until its presence has ended. So a message event starts the interval again after each beat.
 * @param {() => void} onBeat
 */
export function startBeats(onBeat) {
  let isStopped = false;
  let timer = setInterval(beat, BEAT_MS);
  function beat() {
    if (globalThis.document?.hidden && globalThis.MessageChannel) {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => {
        port1.close();
        clearInterval(timer);
        if (!isStopped) timer = setInterval(beat, BEAT_MS);
      };
      port2.postMessage(null);
    }
    onBeat();
  }
  return () => {
    isStopped = true;
    clearInterval(timer);
  };
}

export class Heartbeat {
  #beatMs = performance.now();
  #sinceMessage = 0;
  #sincePing = 0;
  #patience = MIN_PATIENCE_BEATS;

  /** The beats in a row that have had messages. When such a flow stops, the ping does not wait. */
  #flowBeats = 0;

  /** @type {number | null} The beats for which a ping, or at first the handshake, has had no answer. */
  #waited = 0;

  /** Any message shows that the broker lives. A slow link gets twice the time that its last answer took. */
  onMessage() {
    if (this.#waited !== null) this.#patience = MIN_PATIENCE_BEATS + 2 * this.#waited;
    this.#waited = null;
    this.#sinceMessage = 0;
  }

  /**
   * Counts a beat, and returns whether to ping.
   * @param {boolean} isOnlyReading other clients ping even while messages arrive, since that resumes a worker's suspended deliveries
   */
  beat(isOnlyReading) {
    // A hidden tab's timers are rare, and it must still ping. But a stall of this program is not the broker's silence.
    const beats = Math.min(PING_BEATS, Math.max(1, Math.floor((performance.now() - this.#beatMs) / BEAT_MS)));
    this.#beatMs = performance.now();
    const hasFlowStopped = this.#sinceMessage > 0 && this.#flowBeats >= PING_BEATS;
    this.#flowBeats = this.#sinceMessage > 0 ? 0 : this.#flowBeats + 1;
    this.#sinceMessage += beats;
    this.#sincePing += beats;
    if (this.#waited !== null) this.#waited++;
    const ofReader = this.#sinceMessage >= PING_BEATS ? READER_PING_BEATS : DEAD_BEATS;
    if (!hasFlowStopped && this.#sincePing < (isOnlyReading ? ofReader : PING_BEATS)) return false;
    this.#sincePing = 0;
    this.#waited ??= 0;
    return true;
  }

  get isOverdue() {
    return (this.#waited ?? 0) >= this.#patience;
  }

  get isDead() {
    return this.#sinceMessage >= DEAD_BEATS;
  }
}
