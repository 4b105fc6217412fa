/** Streams and tables as immutable snapshots, for a user interface. A view reads from the broker only while it is subscribed. */

const RENDER_MS = 16;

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
export const tableView = (client, { topic, decode = 'json', ...query }) => toView({ rows: [], isLoading: true, error: null }, (publish) => {
  const rows = new Map();
  let isLoading = true;
  /** @type {import('./millrace.js').Reader | undefined} */
  let reader;
  // While a table is loaded again, the last complete rows stay.
  const show = () => publish(() => (isLoading ? { isLoading } : { rows: [...rows.values()], isLoading, error: null }));
  const onReset = () => {
    rows.clear();
    isLoading = true;
    show();
  };
  const onCaughtUp = () => {
    isLoading = false;
    show();
  };
  const read = async () => {
    reader = client.subscribe({ ...query, topics: [topic], start: 'table', decode, onReset, onCaughtUp });
    for await (const record of reader) {
      const id = `${record.partition} ${typeof record.key} ${record.key}`;
      if (record.value === null) rows.delete(id);
      else rows.set(id, record);
      if (!isLoading) show();
    }
  };
  let hasFailed = false;
  const start = () => read().catch((error) => {
    hasFailed = true;
    publish(() => ({ rows: [], isLoading: false, error }));
  });
  const retry = () => {
    if (!hasFailed) return;
    hasFailed = false;
    onReset();
    start();
  };
  start();
  client.addEventListener('permissionschange', retry);
  return () => {
    client.removeEventListener('permissionschange', retry);
    reader?.close();
  };
});

/**
 * Follows the last records of a key, and returns the function that stops it. The last argument collects the erasures that arrive while a page is
 * loaded, since that page and the content that is still shown may have their records.
 * @type {(client: Millrace, options: import('./react.js').StreamOptions, publish: Publish, restart: () => void, erased: Erasure[]) => () => void}
 */
function followKey(client, { topic, key, pageSize = 50, decode = 'json', select }, publish, restart, erased) {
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
  const readPage = async () => {
    const known = erased.length;
    try {
      const page = await client.history(topic, key, { before: cursor ?? reader?.startCursor, limit: pageSize, decode, select });
      [records, cursor, hasOlder, error] = [without(page.records.reverse(), erased.slice(known)).concat(records), page.next, page.more, null];
    } catch (failure) {
      error = failure;
    }
    [loading, isLoading] = [null, false];
    if (!isStopped) erased.length = 0;
    show();
  };
  const loadOlder = async () => void (hasOlder && !isStopped && (await (loading ??= readPage())));
  const loadFirst = () => void (cursor ?? loadOlder());
  /** @param {import('./millrace.js').Gap} gap */
  const onGap = ({ cause }) => void (['permissions', 'truncation', 'reset'].includes(cause) && !isStopped && restart());
  /** @param {Erasure} erasure */
  const onErased = (erasure) => {
    marker = erasure;
    records = records.filter((record) => !erasure.covers(record));
    if (erasure.needsReload || loading || isLoading) erased.push(erasure);
    if (erasure.needsReload) restart();
    else show();
  };
  const read = async () => {
    reader = client.subscribe({ topics: [topic], where: `key = '${key.replaceAll("'", "''")}'`, decode, select, onGap, onErased, onCaughtUp: loadFirst });
    for await (const record of reader) {
      // The history has no markers either.
      if (record.partition !== marker?.partition || record.offset !== marker.markerOffset) records.push(record);
      loadFirst();
      show();
    }
  };
  show();
  read().catch((failure) => {
    [records, hasOlder, isLoading, error] = [[], false, false, failure];
    show();
    if (!isStopped) client.addEventListener('permissionschange', restart);
    isStopped = true;
  });
  return () => {
    client.removeEventListener('permissionschange', restart);
    isStopped = true;
    reader?.close();
  };
}

/** @type {(client: Millrace, options: import('./react.js').StreamOptions) => View} */
export const streamView = (client, options) => toView({ records: [], hasOlder: false, isLoading: true, error: null, loadOlder: async () => {} }, (publish) => {
  let stop = () => {};
  /** @type {Erasure[]} */
  const erased = [];
  const restart = () => {
    stop();
    stop = followKey(client, options, publish, restart, erased);
  };
  restart();
  return () => stop();
});
