/** The two halves of usePresence: the people of a room, and the page's own row in it. */
import { toJson } from './arguments.js';
import { recoveryOf } from './recovery.js';
import { quoted, tableView } from './views.js';

/**
 * @typedef {import('./millrace.js').Millrace} Millrace
 * @typedef {import('./react.js').Person<unknown>} Person
 * @typedef {import('./react.js').PresenceOptions<unknown>} Options
 */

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
 * Keeps a page in a room until stop is called, and enters again after a failure.
 * @type {(client: Millrace, options: Options, onStatus: (error: Error | null) => void) => {update: (data: unknown) => void, stop: () => void}}
 */
export function stayIn(client, { topic, room, subject, data }, onStatus) {
  /** @type {import('./millrace.js').Presence | null} */
  let presence = null;
  let [isEntering, isStopped] = [false, false];
  /** @type {(error: Error | null) => void} */
  const report = (error) => void (isStopped || onStatus(error));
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
  // If this fails, the row ends with the connection.
  const leave = () => presence?.leave().catch(() => {});
  const sync = () => {
    if (presence || isEntering) return void write();
    const first = data;
    isEntering = true;
    client.enter(topic, room, first, { subject, onError }).then((entered) => {
      [presence, isEntering] = [entered, false];
      report(null);
      if (isStopped) leave();
      else if (data !== first) write();
    }, onError);
  };
  const recovery = recoveryOf(client, sync);
  sync();
  return {
    update(next) {
      if (isStopped || toJson(next) === toJson(data)) return;
      data = next;
      sync();
    },
    stop() {
      isStopped = true;
      recovery.stop();
      leave();
    },
  };
}
