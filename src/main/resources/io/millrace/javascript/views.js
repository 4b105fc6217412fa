/** Streams and tables as immutable snapshots, for a user interface. A view reads from the broker only while it is subscribed. */
import { warnIgnored } from './arguments.js';
import { MillraceError } from './errors.js';
import { gapLogger } from './gaps.js';
import { LiveTable, onStreamEnd, quoted } from './live-table.js';
import { recoveryOf } from './recovery.js';

const RENDER_MS = 16;
const MAX_PAGE_RECORDS = 1_000;

/**
 * @typedef {import('./millrace.js').Millrace} Millrace
 * @typedef {import('./millrace.js').ReceivedRecord} ReceivedRecord
 * @typedef {import('./millrace.js').Erasure} Erasure
 * @typedef {Record<string, any>} Members
 * @typedef {{subscribe: (onChange: () => void) => () => void, snapshot: () => Members}} View
 * @typedef {(changes: (shown: Members) => Members) => void} Publish
 */

/**
 * A view whose changes are published together, at most once a frame.
 * @type {(empty: Members, start: (publish: Publish) => () => void) => View}
 */
function toView(empty, start) {
  let snapshot = empty;
  return {
    snapshot: () => snapshot,
    subscribe(onChange) {
      /** @type {ReturnType<typeof setTimeout> | undefined} */
      let timer;
      /** @type {Parameters<Publish>[0]} */
      let latest = () => snapshot;
      let isStopped = false;
      const stop = start((changes) => {
        latest = changes;
        timer ??= setTimeout(() => {
          timer = undefined;
          if (isStopped) return;
          snapshot = { ...snapshot, ...latest(snapshot) };
          onChange();
        }, RENDER_MS);
      });
      return () => {
        isStopped = true;
        stop();
      };
    },
  };
}

/** @type {(client: Millrace, options: import('./react.js').TableOptions) => View} */
export const tableView = (client, { topic, schemaVersion, decode = schemaVersion ? 'schema' : 'json', ...query }) => toView({ rows: [], isLoading: true, error: null }, (publish) => {
  try {
    const table = new LiveTable(client, topic, { ...query, decode, schemaVersion }, () => publish(() => ({ rows: table.rows, isLoading: table.isLoading, error: table.error })));
    return () => table.close();
  } catch (error) {
    publish(() => ({ rows: [], isLoading: false, error }));
    return () => {};
  }
});

const NO_OUTPUT = { text: '', state: 'waiting', value: null, error: null };

/** @type {(client: Millrace, options: {topic: string, key: string, waitMs?: number}) => View} */
export const outputView = (client, { topic, key, ...options }) => toView(NO_OUTPUT, (publish) => {
  /** @type {import('./millrace.js').OutputReader | undefined} */
  let reader;
  const recovery = recoveryOf(client, read);
  async function read() {
    /** @type {Members} */
    let shown = NO_OUTPUT;
    let decoder = new TextDecoder();
    const show = (/** @type {Members} */ changes) => {
      shown = { ...shown, ...changes };
      publish(() => shown);
    };
    const onRestart = () => {
      decoder = new TextDecoder();
      show({ text: '' });
    };
    try {
      reader = client.output(topic, key, { ...options, onRestart });
      for await (const piece of reader) show({ state: 'open', text: shown.text + (typeof piece === 'string' ? piece : decoder.decode(piece, { stream: true })) });
      const end = await reader.ended;
      show(end.state === 'expired' ? { ...end, text: '' } : end);
    } catch (error) {
      show({ ...NO_OUTPUT, error });
      recovery.onFailure(error);
    }
  }
  read();
  return () => {
    recovery.stop();
    reader?.close();
  };
});

/**
 * Follows the last records of a key, and returns the function that stops it. The last argument collects the erasures that arrive while a page is
 * loaded, since that page and the content that is still shown may have their records.
 * @type {(client: Millrace, options: import('./react.js').StreamOptions, publish: Publish, restart: () => void, onFailure: (error: unknown) => void, erased: Erasure[]) => () => void}
 */
function followKey(client, { topic, key, start = 'last', pageSize = 50, schemaVersion, decode = schemaVersion ? 'schema' : 'json', select }, publish, restart, onFailure, erased) {
  /** @type {ReceivedRecord[]} */
  let records = [];
  /** @type {import('./millrace.js').Reader | undefined} */
  let reader;
  /** @type {string | undefined} */
  let cursor;
  /** @type {Promise<void> | null} */
  let loading = null;
  /** @type {unknown} */
  let error = null;
  /** @type {Erasure | undefined} */
  let marker;
  let [hasOlder, isLoading, isStopped] = [true, true, false];
  /** @type {(some: ReceivedRecord[], erasures: Erasure[]) => ReceivedRecord[]} */
  const without = (some, erasures) => some.filter((record) => !erasures.some((erasure) => erasure.covers(record)));
  const show = () => void (isStopped || publish((shown) => (isLoading ? { isLoading, records: erased.length ? without(shown.records, erased) : shown.records } : { records: [...records], hasOlder, isLoading, error, loadOlder })));
  const isWhole = start === 'earliest';
  /** @param {unknown} failure */
  const fail = (failure) => {
    if (isStopped) return;
    [records, hasOlder, isLoading, error] = [[], false, false, failure];
    show();
    isStopped = true;
    reader?.close();
    onFailure(failure);
  };
  const readPage = async () => {
    const known = erased.length;
    try {
      do {
        const page = await client.history(topic, key, { before: cursor ?? reader?.startCursor, limit: isWhole ? MAX_PAGE_RECORDS : pageSize, decode, select, schemaVersion: reader?.schemaVersion ?? schemaVersion });
        if (isStopped) return;
        [records, cursor, hasOlder, error] = [without(page.records.reverse(), erased.slice(known)).concat(records), page.next, page.more, null];
      } while (isWhole && hasOlder);
    } catch (failure) {
      if (isWhole) return void fail(failure); // Its end alone would pass for the whole.
      if (isLoading && failure instanceof MillraceError && failure.retriable) return void fail(failure);
      error = failure;
    }
    [loading, isLoading] = [null, false];
    if (!isStopped) erased.length = 0;
    show();
  };
  const loadOlder = async () => void (hasOlder && !isStopped && (await (loading ??= readPage())));
  const loadFirst = () => void (cursor ?? loadOlder());
  const logGap = gapLogger();
  /** @param {import('./millrace.js').Gap} gap */
  const onGap = (gap) => {
    if (!['permissions', 'truncation', 'reset', 'deleted'].includes(gap.cause)) logGap(gap);
    else if (!isStopped) restart();
  };
  /** @param {Erasure} erasure */
  const onErased = (erasure) => {
    marker = erasure;
    records = records.filter((record) => !erasure.covers(record));
    if (erasure.needsReload || loading || isLoading) erased.push(erasure);
    if (erasure.needsReload) restart();
    else show();
  };
  const read = async () => {
    if (!isWhole && start !== 'last') throw new TypeError(`start is ${start}, expected "earliest" or "last"`);
    reader = client.subscribe({ topics: [topic], where: `key = ${quoted(key)}`, decode, select, schemaVersion, onGap, onErased, onCaughtUp: loadFirst });
    for await (const record of reader) {
      // The history has no markers either.
      if (record.partition !== marker?.partition || record.offset !== marker.markerOffset) records.push(record);
      loadFirst();
      show();
    }
    onStreamEnd(client, topic);
  };
  show();
  read().catch(fail);
  return () => {
    isStopped = true;
    reader?.close();
  };
}

/** @type {(client: Millrace, options: import('./react.js').StreamOptions) => View} */
export const streamView = (client, options) => toView({ records: [], hasOlder: false, isLoading: true, error: null, loadOlder: async () => {} }, (publish) => {
  warnIgnored('useStream', options, ['topic', 'key', 'start', 'pageSize', 'decode', 'select', 'schemaVersion']);
  let stop = () => {};
  /** @type {Erasure[]} */
  const erased = [];
  const restart = () => {
    stop();
    stop = followKey(client, options, publish, restart, recovery.onFailure, erased);
  };
  const recovery = recoveryOf(client, restart);
  restart();
  return () => {
    recovery.stop();
    stop();
  };
});
