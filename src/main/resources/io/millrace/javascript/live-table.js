/** The rows of a topic, kept current through lost connections, resets and changes of the keys. */
import { TEXT, listOf, requireKind, withListsCopied } from './arguments.js';
import { MillraceError } from './errors.js';
import { recoveryOf } from './recovery.js';

const CHANGE_MS = 16;

/** Records that are under way cannot be replaced by later ones, so a table asks for few. */
const TABLE_CREDIT_BYTES = 64 << 10;

/**
 * @typedef {import('./millrace.js').ReceivedRecord} Row
 * @typedef {{rows: Map<string, Row>, reader?: import('./millrace.js').Reader}} Load one subscription of a table
 */

/** @type {(text: string) => string} */
export const quoted = (text) => `'${text.replaceAll("'", "''")}'`;

/**
 * Throws for a subscription that has ended although its client is open, which happens when its topic is deleted.
 * @type {(client: import('./millrace.js').Millrace, topic: string) => void}
 */
export function onStreamEnd(client, topic) {
  if (client.connectionState !== 'closed') throw new MillraceError('UNKNOWN_TOPIC_OR_PARTITION', `there is no topic '${topic}'`, true);
}

/** @type {(partition: number, key: Row['key']) => string} */
const rowId = (partition, key) => `${partition} ${typeof key} ${key}`;

/**
 * A row's key as a list names it: the string that its schema gives, or else as it is stored.
 * @type {(row: Row & { keyJson?: unknown }) => Row['key']}
 */
const listedKey = (row) => (typeof row.keyJson === 'string' ? row.keyJson : row.key);

/** @type {(keys: unknown) => void} */
export const requireKeys = (keys) => void (keys == null || requireKind('keys', keys, listOf('strings', TEXT.fits)));

/** @type {(keys: Set<string> | null, where: string | undefined) => string | undefined} */
const conditionOf = (keys, where) => (keys ? `key IN (${Array.from(keys, quoted)})${where?.trim() ? ` AND (${where})` : ''}` : where);

export class LiveTable extends EventTarget {
  #client;
  #topic;
  #options;
  #recovery;
  #onChange;

  /** @type {Set<string> | null} */
  #keys;

  /** @type {Load | null} */
  #current = null;

  /** @type {Map<string, Row> | null} The last complete rows, while it is loading. */
  #kept = new Map();

  /** @type {readonly Row[] | null} */
  #list = null;

  /** @type {Set<number>} */
  #partitions = new Set();
  #isClosed = false;

  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @type {((error?: Error) => void) | null} Null once ready is settled. */
  #settle = null;

  /** @type {Promise<void>} */
  ready = Promise.resolve();

  /** @type {Error | null} */
  error = null;

  /**
   * @param {import('./millrace.js').Millrace} client
   * @param {string} topic
   * @param {Record<string, any>} options
   * @param {() => void} [onChange] is called for each change, in place of the events
   */
  constructor(client, topic, { keys, ...options }, onChange) {
    super();
    this.#client = client;
    this.#topic = topic;
    this.#options = withListsCopied(options);
    this.#onChange = onChange ?? (() => this.#dispatchSoon());
    this.#recovery = recoveryOf(client, () => this.#load());
    requireKeys(keys);
    this.#keys = keys ? new Set(keys) : null;
    this.#load();
  }

  get isLoading() {
    return this.#kept !== null && !this.error && !this.#isClosed;
  }

  get rows() {
    return (this.#list ??= [...this.#shown().values()]);
  }

  /** @param {string | Uint8Array} key */
  get(key) {
    const ids = Array.from(this.#partitions, (partition) => rowId(partition, typeof key === 'string' ? key : Uint8Array.from(key)));
    const found = ids.flatMap((id) => this.#shown().get(id) ?? []);
    if (found.length < 2) return found[0];
    const partitions = found.map(({ partition }) => partition).sort((one, other) => one - other).join(', ');
    throw new MillraceError('KEY_IN_SEVERAL_PARTITIONS', `the key is in the partitions [${partitions}] of '${this.#topic}', since its writers chose them differently; rows has each`);
  }

  /** @param {string[] | null} keys */
  setKeys(keys) {
    requireKeys(keys);
    const [before, wanted] = [this.#keys, keys ? new Set(keys) : null];
    if (this.#isClosed || (before?.size === wanted?.size && (keys ?? []).every((key) => before?.has(key)))) return;
    this.#keys = wanted;
    const kept = this.#keep();
    for (const [id, row] of kept) if (wanted && !wanted.has(String(listedKey(row)))) kept.delete(id);
    this.error = null;
    this.#load();
    this.#changed();
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#recovery.stop();
    this.#keep();
    this.#stop();
    this.#settle?.(new MillraceError('CLOSED', 'the table was closed before it was complete'));
  }

  [Symbol.dispose]() {
    this.close();
  }

  /** Vue puts no proxy, which lacks the private fields, around an object with a tag. */
  get [Symbol.toStringTag]() {
    return 'Table';
  }

  /** @returns {Map<string, Row>} */
  #shown() {
    return this.#kept ?? this.#current?.rows ?? new Map();
  }

  /** Freezes the rows that are shown. */
  #keep() {
    return (this.#kept ??= new Map(this.#current?.rows));
  }

  #stop() {
    const stopped = this.#current;
    this.#current = null;
    stopped?.reader?.close();
  }

  #beginLoading() {
    this.#keep();
    if (this.#settle) return;
    this.ready = new Promise((resolve, reject) => {
      this.#settle = (error) => {
        this.#settle = null;
        if (error) reject(error);
        else resolve();
      };
    });
    this.ready.catch(() => {}); // The error is also in the member error, so nobody has to await this.
  }

  #load() {
    this.#recovery.cancel();
    this.#beginLoading();
    this.#stop();
    /** @type {Load} */
    const load = (this.#current = { rows: new Map() });
    if (this.#keys?.size === 0) queueMicrotask(() => this.#onCaughtUp(load));
    else this.#read(load).catch((error) => this.#current === load && this.#fail(error));
  }

  /** @param {Load} load */
  async #read(load) {
    const onReset = () => {
      if (this.#current !== load) return;
      this.#beginLoading();
      load.rows = new Map();
      this.#changed();
    };
    const onCaughtUp = () => this.#onCaughtUp(load);
    const where = conditionOf(this.#keys, this.#options.where);
    /** @type {Record<string, any>} */
    const defaults = { onSlow: 'latest', creditBytes: TABLE_CREDIT_BYTES };
    load.reader = this.#client.subscribe({ ...defaults, ...this.#options, topics: [this.#topic], start: 'table', where, onReset, onCaughtUp });
    for await (const record of load.reader) {
      if (record.key === null) continue;
      this.#partitions.add(record.partition);
      if (record.value === null) load.rows.delete(rowId(record.partition, listedKey(record)));
      else load.rows.set(rowId(record.partition, listedKey(record)), record);
      if (!this.#kept) this.#changed();
    }
    onStreamEnd(this.#client, this.#topic);
    if (this.#current === load) this.close();
  }

  /** @param {Load} load */
  #onCaughtUp(load) {
    if (this.#current !== load || !this.#settle) return;
    this.#kept = this.error = null;
    this.#settle();
    this.#changed();
  }

  /** @param {Error} error */
  #fail(error) {
    this.#beginLoading();
    this.#stop();
    // A refused list takes nothing from what the user may see.
    [this.#kept, this.error] = [error.name === 'INVALID_REQUEST' ? this.#kept : new Map(), error];
    this.#settle?.(error);
    this.#changed();
    this.#recovery.onFailure(error);
  }

  #changed() {
    this.#list = null;
    this.#onChange();
  }

  #dispatchSoon() {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.dispatchEvent(new Event('change'));
    }, CHANGE_MS);
  }
}
