/** The one loop over a reader or a queue's worker. */

/**
 * The method that gives a loop its iterator. A generator's own return and throw wait behind a pending next, so these close its source first.
 * @template Item
 * @param {AsyncGenerator<Item, void>} generator
 * @param {() => void} close ends a pending next
 * @param {() => boolean} isClosed
 * @returns {() => AsyncGenerator<Item, void>}
 */
export function singleLoop(generator, close, isClosed) {
  for (const name of /** @type {const} */ (['return', 'throw'])) {
    const stop = generator[name].bind(generator);
    generator[name] = (/** @type {any} */ outcome) => {
      close();
      return stop(outcome);
    };
  }
  let isTaken = false;
  return () => {
    if (isTaken && !isClosed()) throw new TypeError('another loop reads these records already; call subscribe or work once for each loop');
    isTaken = true;
    return generator;
  };
}
