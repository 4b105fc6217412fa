/** The deliveries that a worker's latest streams have received. From these the server learns which locked records never arrived. */
import { randomId } from './transactions.js';

const MAX_LOST_STREAMS = 4;

/** @typedef {{topic: string, partition: number, number: number}} LastDelivery */

export class WorkerReceipts {
  /** @type {{token: string, received: LastDelivery[]}[]} */
  #lost = [];
  /** @type {Map<string, LastDelivery>} */
  #received = new Map();
  #token = '';
  #messages = 0;

  /** Begins the next stream, and returns the type of its subscription with the fields of that type. */
  open() {
    if (this.#token) this.#lost = [...this.#lost, { token: this.#token, received: [...this.#received.values()] }].slice(-MAX_LOST_STREAMS);
    this.#received.clear();
    this.#messages = 0;
    this.#token = globalThis.crypto ? randomId() : '';
    return this.#token ? { type: 'subscribeWorker', token: this.#token, lost: this.#lost } : { type: 'subscribeQueue' };
  }

  /** Forgets a stream that did not open, and so has locked nothing. */
  onRefused() {
    this.#token = '';
  }

  /** @param {{topic: string, partition: number}} message */
  onRecords({ topic, partition }) {
    this.#received.set(`${topic}/${partition}`, { topic, partition, number: ++this.#messages });
  }
}
