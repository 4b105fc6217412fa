/** The two halves of usePresence: the people of a room, and the page's own row in it. */
import { toJson } from './arguments.js';
import { quoted } from './live-table.js';
import { recoveryOf } from './recovery.js';
import { tableView } from './views.js';

/** The time for which a row outlasts its component, so that the next route can take it over. */
const HANDOVER_MS = 1_000;

/** The shortest time between two updates. Each one renders the page again, which may change the data again. */
const UPDATE_MS = 250;

/**
 * @typedef {import('./millrace.js').Millrace} Millrace
 * @typedef {import('./react.js').Person<unknown>} Person
 * @typedef {import('./react.js').PresenceOptions<unknown>} Options
 * @typedef {(error: Error | null) => void} OnStatus
 * @typedef {{update: (data: unknown) => void, stop: () => void}} Stay
 * @typedef {Stay & {reportTo: (onStatus: OnStatus) => void}} KeptRow
 */

/** @type {Set<{client: Millrace, name: string, row: KeptRow}>} The rows of components that have just unmounted. */
const spareRows = new Set();

/** @type {(client: Millrace, options: Options) => import('./views.js').View} */
export const roomView = (client, { topic, room }) => tableView(client, { topic, where: `key STARTS WITH ${quoted(`${room}/@`)}` });

/** @type {(rows: import('./react.js').Table<unknown>['rows']) => Person[]} */
export function toPeople(rows) {
  /** @type {Map<string, Person>} */
  const people = new Map();
  for (const { headers, valueJson: data } of [...rows].sort((one, other) => Number(one.offset - other.offset))) {
    const [subject, issuer] = ['presence.subject', 'presence.issuer'].map((wanted) => String(headers.find(({ name }) => name === wanted)?.value ?? ''));
    const id = JSON.stringify([subject, issuer]);
    people.set(id, { id, subject, issuer, data, tabs: [...(people.get(id)?.tabs ?? []), data] });
  }
  return [...people.values()].sort((one, other) => (one.id < other.id ? -1 : 1));
}

/**
 * Keeps a page in a room until shortly after stop is called.
 * @type {(client: Millrace, options: Options, onStatus: OnStatus) => Stay}
 */
export function stayIn(client, options, onStatus) {
  const name = JSON.stringify([options.topic, options.room, options.subject]);
  const spare = [...spareRows].find((each) => each.client === client && each.name === name);
  if (spare) spareRows.delete(spare);
  const row = spare?.row ?? keepRow(client, options);
  row.reportTo(onStatus);
  row.update(options.data);
  return {
    update: row.update,
    stop() {
      const own = { client, name, row };
      row.reportTo(() => {});
      spareRows.add(own);
      setTimeout(() => spareRows.delete(own) && row.stop(), HANDOVER_MS);
    },
  };
}

/**
 * A copy of a row's data, whose parts the page may change in place. Data that is not JSON stays, for the client to refuse.
 * @type {(data: unknown) => unknown}
 */
function dataAtCall(data) {
  const text = toJson(data);
  return text === undefined ? data : JSON.parse(text);
}

/**
 * Keeps a row until stop is called, and enters again after a failure.
 * @type {(client: Millrace, options: Options) => KeptRow}
 */
function keepRow(client, { topic, room, subject, data: given }) {
  let data = dataAtCall(given);
  /** @type {import('./millrace.js').Presence | null} */
  let presence = null;
  let [isEntering, isPaused, isStopped] = [false, false, false];
  /** @type {Error | null} */
  let status = null;
  /** @type {OnStatus} */
  let onStatus = () => {};
  /** @type {OnStatus} A lost connection is not an error of the room: the next one writes the row. */
  const report = (error) => onStatus((status = error?.name === 'CONNECTION_LOST' ? null : error));
  /** @type {(error: Error) => void} */
  const onError = (error) => {
    [presence, isEntering] = [null, false];
    report(error);
    recovery.onFailure(error);
  };
  const write = () => presence?.update(data).then(() => report(null), (error) => {
    report(error);
    recovery.onFailure(error);
  });
  // If this fails, the client tries again, or the row ends with the connection.
  const leave = () => presence?.leave().catch(() => {});
  const sync = () => {
    if (presence || isEntering) return void write();
    const first = data;
    isEntering = true;
    client.enter(topic, room, first, { subject, onError }).then((entered) => {
      [presence, isEntering] = [entered, false];
      if (isStopped) leave();
      else if (data !== first) write();
      report(null);
    }, onError);
  };
  const syncAndPause = () => {
    const written = data;
    isPaused = true;
    sync();
    setTimeout(() => {
      isPaused = false;
      if (!isStopped && data !== written) syncAndPause();
    }, UPDATE_MS);
  };
  const recovery = recoveryOf(client, sync);
  sync();
  return {
    reportTo(listener) {
      onStatus = listener;
      if (status) listener(status);
    },
    update(next) {
      if (isStopped || toJson(next) === toJson(data)) return;
      data = dataAtCall(next);
      if (!isPaused) syncAndPause();
    },
    stop() {
      isStopped = true;
      recovery.stop();
      leave();
    },
  };
}
