/** The hooks of millrace/react. Their types and how to use them: react.d.ts. */
import { useCallback, useEffect, useMemo, useRef, useState, useSyncExternalStore } from 'react';
import { warnIgnored, withListsCopied } from './arguments.js';
import { roomView, stayIn, toPeople } from './rooms.js';
import { outputView, streamView, tableView } from './views.js';

/** @typedef {import('./millrace.js').Millrace} Millrace */

/**
 * Options are compared by value, so a component can write them inline.
 * @template {Record<string, any>} Options
 * @param {(client: Millrace, options: Options) => import('./views.js').View} create
 * @param {Millrace} client
 * @param {Options} options
 */
function useView(create, client, options) {
  const view = useMemo(() => create(client, withListsCopied(options)), [client, JSON.stringify(options)]);
  return useSyncExternalStore(view.subscribe, view.snapshot, view.snapshot);
}

/** @type {(client: Millrace, options: Parameters<typeof streamView>[1]) => object} */
export const useStream = (client, options) => useView(streamView, client, options);

/** @type {(client: Millrace, options: Parameters<typeof outputView>[1]) => object} */
export const useOutput = (client, options) => useView(outputView, client, options);

/**
 * The last rows stay while the table is loaded for other keys or another condition.
 * @type {(client: Millrace, options: Parameters<typeof tableView>[1]) => object}
 */
export function useTable(client, options) {
  const table = useView(tableView, client, options);
  const last = useMemo(() => ({ rows: table.rows }), [client, JSON.stringify({ ...options, keys: undefined, where: undefined })]);
  useEffect(() => void (table.isLoading || (last.rows = table.rows)), [table, last]);
  return useMemo(() => (table.isLoading ? { ...table, rows: last.rows } : table), [table, last]);
}

/** @param {Millrace} client */
export function useConnection(client) {
  const subscribe = useCallback((/** @type {() => void} */ onChange) => {
    client.addEventListener('connectionstatechange', onChange);
    client.connect();
    return () => client.removeEventListener('connectionstatechange', onChange);
  }, [client]);
  return useSyncExternalStore(subscribe, () => client.connectionState, () => 'connecting');
}

/** @type {(client: Millrace, options: import('./react.js').PresenceOptions<unknown>) => object} */
export function usePresence(client, options) {
  warnIgnored('usePresence', options, ['topic', 'room', 'subject', 'data']);
  const { topic, room, subject, data } = options;
  const { rows, isLoading, error } = useView(roomView, client, { topic, room });
  const [ownError, setOwnError] = useState(/** @type {Error | null} */ (null));
  const stay = useRef(/** @type {ReturnType<typeof stayIn> | null} */ (null));
  const isEntered = data !== undefined;
  useEffect(() => {
    setOwnError(null);
    stay.current = isEntered ? stayIn(client, { topic, room, subject, data }, setOwnError) : null;
    return stay.current?.stop;
  }, [client, topic, room, subject, isEntered]);
  useEffect(() => stay.current?.update(data), [data]);
  return { people: useMemo(() => toPeople(rows), [rows]), isLoading, error: error ?? ownError };
}
