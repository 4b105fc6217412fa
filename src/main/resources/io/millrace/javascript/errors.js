/** The errors of the client. */

export class MillraceError extends Error {
  /**
   * @param {string} name
   * @param {string} message
   * @param {unknown} [cause]
   */
  constructor(name, message, retriable = false, cause = undefined) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = name;
    this.retriable = retriable;
  }
}

/**
 * Throws if the runtime lacks any of these globals, with the remedy.
 * @param {string[]} names
 */
export function requireGlobals(...names) {
  const missing = names.filter((name) => Reflect.get(globalThis, name) === undefined);
  if (missing.length) throw new ReferenceError(`millrace needs globals that this runtime lacks: ${missing.join(', ')}; load polyfills before you import millrace`);
}
