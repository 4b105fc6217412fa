// What the two loads of socket-io.sh share: the records, their count on arrival, and the writer for Socket.IO.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMicros } from '../browsers/processes.mjs';

const require = createRequire(import.meta.url);
export const { io } = require('socket.io-client');
export const { WebSocket: WebSocketTransport } = require('engine.io-client');
export const VALUE_BYTES = 256;
const WRITE_INTERVAL_MS = 5;

/** The time without an arrival after which the missing records count as lost. */
const SILENCE_MS = 5_000;

/** @typedef {(records: {key: string, value: string}[]) => unknown} Send */

/** @type {(url: string) => Promise<Send>} */
export async function connectWriter(url) {
  const socket = io(url, { transports: ['websocket'], reconnection: false, forceNew: true });
  for (const event of ['connect_error', 'disconnect']) {
    socket.on(event, (cause) => {
      throw new Error(`the writer has no connection: ${cause}`);
    });
  }
  await once(socket, 'connect');
  return (records) => socket.emit('records', records);
}

/**
 * Returns a function that gives the CPU seconds of each process since now.
 * @param {(string | number)[]} pids
 */
export function startCpuClock(pids) {
  const before = pids.map(cpuMicros);
  return () => pids.map((pid, at) => (cpuMicros(pid) - before[at]) / 1e6);
}

/** Numbered records that take the keys in turn. Each carries the time at which it was due. */
export class Traffic {
  /** @type {number[]} */
  latenciesMs = [];
  lastArrivalMs = 0;
  #sent = 0;
  #repeated = 0;
  #reordered = 0;
  #arrived = new Set();
  #newestByKey;
  #send;

  /**
   * @param {number} keys
   * @param {Send} send
   */
  constructor(keys, send) {
    this.#newestByKey = new Int32Array(keys);
    this.#send = send;
  }

  /**
   * @param {number} rate in a second
   * @param {number} seconds
   * @param {AbortSignal} [signal] ends the writing early
   */
  async write(rate, seconds, signal) {
    const beganMs = performance.now();
    for (let written = 0; written < Math.floor(rate * seconds) && !signal?.aborted; await sleep(WRITE_INTERVAL_MS)) {
      const due = Math.floor(rate * Math.min(seconds, (performance.now() - beganMs) / 1000));
      const records = [];
      for (; written < due; written++, this.#sent++) {
        const value = `${this.#sent} ${(beganMs + ((written + 1) * 1000) / rate).toFixed(2)} `.padEnd(VALUE_BYTES, 'x');
        records.push({ key: `k${this.#sent % this.#newestByKey.length}`, value });
      }
      if (records.length) this.#send(records);
    }
  }

  /**
   * @param {number} key
   * @param {string} value
   */
  receive(key, value) {
    const [number, dueMs] = value.split(' ', 2).map(Number);
    if (number % this.#newestByKey.length !== key) throw new Error(`key ${key} got record ${number}, which has another key`);
    if (this.#arrived.has(number)) {
      this.#repeated++;
      return;
    }
    this.#arrived.add(number);
    if (number < this.#newestByKey[key]) this.#reordered++;
    else this.#newestByKey[key] = number;
    this.lastArrivalMs = performance.now();
    this.latenciesMs.push(this.lastArrivalMs - dueMs);
  }

  /** Waits until every record has arrived, or none arrives any more. */
  async drain() {
    const beganMs = performance.now();
    while (this.#arrived.size < this.#sent && performance.now() - Math.max(beganMs, this.lastArrivalMs) < SILENCE_MS) await sleep(20);
  }

  toString() {
    return `of ${this.#sent} records, ${this.#sent - this.#arrived.size} were lost, ${this.#repeated} repeated and ${this.#reordered} out of order`;
  }
}
