// The partitions of a queue: what their records wait for.
import {html, Table, Text, Warn} from './ui.js';
import {behind} from './answers.js';
import {count} from './format.js';

/** @typedef {Record<string, any>} Json */

/** @param {{partitions: Json[], isHidden?: boolean}} props */
export default function Queue({partitions, isHidden}) {
  if (partitions.length === 0) return html`<p class="empty">${isHidden ? 'You may not see its partitions.' : 'No worker has fetched records yet.'}</p>`;
  /** @type {(label: string, name: string, priority?: string) => [string, string, (p: Json) => string]} */
  const figure = (label, name, priority = '') => [label, `num ${priority}`, (p) => count(p[name])];
  /** @type {(label: string, name: string) => unknown[]} */
  const ifAny = (label, name) => partitions.some((p) => p[name] > 0) ? [figure(label, name, 'p3')] : [];
  return html`<${Table} rows=${partitions} id=${(/** @type {Json} */ p) => `${p.topic} ${p.partition}`} columns=${[
    ['Partition', '', (/** @type {Json} */ p) => html`<${Text} of=${p.topic} /> <b>${p.partition}</b>${p.error && html` <${Warn}><${Text} of=${p.error} /><//>`}`],
    figure('Waiting', 'waiting'),
    ...ifAny('For a key', 'withheld'),
    figure('Locked', 'locked', 'p2'),
    figure('Delayed', 'delayed', 'p2'),
    ...ifAny('Moving', 'moving'),
    figure('Dead', 'deadLetters', 'p2'),
    ['Oldest waiting', 'num wide', behind],
  ]} />`;
}
