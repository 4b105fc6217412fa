/** A client's addresses, at first in random order. The one that was tried last comes last. */

export class Addresses {
  /** @type {URL[]} */
  #order = [];

  /** @param {URL[]} all */
  constructor(all) {
    for (const url of all) this.#order.splice(Math.floor(Math.random() * (this.#order.length + 1)), 0, url);
  }

  get all() {
    return [...this.#order];
  }

  /**
   * All addresses but one. If that is the only one, it may be a proxy's, and lead to other nodes too.
   * @param {URL} url
   */
  besides(url) {
    return this.#order.length > 1 ? this.#order.filter((each) => each !== url) : [url];
  }

  /** @param {URL} url */
  putLast(url) {
    this.#order = [...this.#order.filter((each) => each !== url), url];
  }
}
