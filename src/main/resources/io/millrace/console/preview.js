// The preview of what a change deletes, as the server counts it.
import {html, useAnswer, FOLLOW_MS} from './ui.js';
import {request} from './api.js';
import {bytes, count, plural} from './format.js';

/**
 * @typedef {{topic: string, records: string, localBytes: string, storedBytes: string, compacts: boolean, uncountedPartitions: number, laterRecords?: string}} Loss
 * @typedef {{deletes?: Loss[], warnings?: string[], error?: {message: string}}} Preview
 */

const MAX_NAMED = 5;

/** @param {Loss} loss */
function amounts({topic, records, localBytes, storedBytes, compacts, uncountedPartitions, laterRecords}) {
  const parts = [
    records !== '0' && `about ${plural(Number(records), 'record')}, ${bytes(localBytes)} on the nodes`,
    storedBytes !== '0' && `${bytes(storedBytes)} in the object store`,
    compacts && 'older records of each key by compaction',
    uncountedPartitions > 0 && `an unknown amount in ${plural(uncountedPartitions, 'partition')} that did not respond`,
  ];
  const now = Number(records) - Number(laterRecords);
  const when = laterRecords ? ` Of these records, ${now ? count(now) : 'none'} ${now === 1 ? 'goes' : 'go'} now, and ${count(laterRecords)} later: retention deletes only whole segments.` : '';
  return `Deletes from ${topic || 'a topic that you may not see'}: ${parts.filter(Boolean).join(', ')}.${when}`;
}

/** @param {Loss[]} deletes */
function sentences(deletes) {
  const others = deletes.length > MAX_NAMED ? ` Also deletes from ${plural(deletes.length - MAX_NAMED, 'more topic')}.` : '';
  return deletes.slice(0, MAX_NAMED).map(amounts).join(' ') + others;
}

/**
 * Asks for a preview, and keeps it up to date.
 * @param {string | null} path null asks nothing
 * @param {Record<string, string | null>} [settings] the change; without it, the path is that of a preview
 * @returns {Preview} empty until the answer is there
 */
export function usePreview(path, settings) {
  const ask = () => (settings ? request('PATCH', path, {settings, validateOnly: true}) : request('GET', path)).catch((/** @type {Error} */ error) => ({error}));
  const {answer, stale} = useAnswer(path && `${path} ${JSON.stringify(settings)}`, FOLLOW_MS, ask);
  return (!stale && answer) || {};
}

/** @param {{of: Preview}} props */
export function Deletes({of: {deletes, error, warnings = []}}) {
  const said = error ? error.message : deletes ? sentences(deletes) || 'Deletes nothing now.' : ' ';
  return html`<p class="effect ${error || deletes?.length ? 'warn' : ''}" role="status">${said}${warnings.map((text) => ` Warning: ${text}.`).join('')}</p>`;
}

/**
 * The warning beside a button that removes a setting, if the value behind it keeps less.
 * @param {{path: string, name: string}} props
 */
export function ResetDeletes({path, name}) {
  const {deletes} = usePreview(path, {[name]: null});
  return deletes?.length ? html`<p class="effect warn">Removing this value reduces retention. ${sentences(deletes)}</p>` : null;
}
