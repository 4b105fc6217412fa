/** The errors of the client. */

export class MillraceError extends Error {
  /**
   * @param {string} name
   * @param {string} message
   */
  constructor(name, message, retriable = false) {
    super(message);
    this.name = name;
    this.retriable = retriable;
  }
}

/** The features that a broker of an older release may lack, by their names in its welcome. */
const FEATURES = {
  filters: 'filters and tables',
  keys: 'latest values and conditional writes',
  messageIds: 'message ids', produceOnce: 'retries of writes',
  produceBatches: 'writes in one round trip',
  keyHistory: 'the history of keys',
  historyBounds: 'time bounds for the history of keys',
  rows: 'lists of rows',
  erasure: 'erasure',
  presence: 'presence',
  schemaVersions: 'the option schemaVersion',
  writerVersions: 'schema versions for writes',
  recordSchemas: 'encode and decode for this client',
};

/** @type {(feature: keyof typeof FEATURES) => MillraceError} */
export const unsupported = (feature) => new MillraceError('UNSUPPORTED_VERSION', `the broker runs a release without ${FEATURES[feature]}; upgrade it`);

/**
 * Throws if the runtime lacks any of these globals, with the remedy.
 * @param {string[]} names
 */
export function requireGlobals(...names) {
  const missing = names.filter((name) => Reflect.get(globalThis, name) === undefined);
  if (missing.length) throw new ReferenceError(`millrace needs globals that this runtime lacks: ${missing.join(', ')}; load polyfills before you import millrace`);
}
