// The preview of what a change deletes, as the server counts it, and the confirmation that it is held to.
import {html, useAnswer, useRef, useState, Confirm, FOLLOW_MS, isOutdated} from './ui.js';
import {call, request} from './api.js';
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
  const when = laterRecords ? ` Of these records, ${now ? count(now) : 'none'} ${now === 1 ? 'goes' : 'go'} at the next retention check, and ${count(laterRecords)} later: retention deletes only whole segments.` : '';
  return `Deletes from ${topic || 'a topic that you may not see'}: ${parts.filter(Boolean).join(', ')}.${when}`;
}

/** @param {Loss[]} deletes */
function sentences(deletes) {
  const others = deletes.length > MAX_NAMED ? ` Also deletes from ${plural(deletes.length - MAX_NAMED, 'more topic')}.` : '';
  return deletes.slice(0, MAX_NAMED).map(amounts).join(' ') + others;
}

/**
 * Asks for the preview of settings, and keeps it up to date.
 * @param {string | null} path null asks nothing
 * @param {Record<string, string | null>} settings the change
 * @returns {Preview} empty until the answer is there
 */
export function usePreview(path, settings) {
  const ask = () => request('PATCH', path, {settings, validateOnly: true}).catch((/** @type {Error} */ error) => ({error}));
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
 * @param {{of: Preview}} props
 */
export function ResetDeletes({of: {deletes, error}}) {
  if (error) return html`<p class="soft">It cannot be removed: ${error.message}</p>`;
  return deletes?.length ? html`<p class="effect warn">Removing this value reduces retention. ${sentences(deletes)}</p>` : null;
}

/**
 * @typedef {{topic: string, topicId: string, partition: number, from: string, to: string, finished: string, unfinished: string, delayed: string,
 *   dead: string, exact: boolean}} Seen
 * @typedef {{partitions: Seen[], topics: Loss[], warnings: string[]}} ChangePreview
 */

/**
 * Whether a topic is the same in two previews, and has got records between them.
 * @param {Seen[]} before
 * @param {Seen[]} now
 */
const isWritten = (before, now) => now[0].topicId === before[0].topicId && now.some((p, i) => BigInt(p.to) > BigInt(before[i]?.to ?? 0));

/**
 * Confirms a deletion, which the server holds to the preview that is shown. That stays as it is from the first typed letter on.
 * @param {{action: string, name: string, title: string, label: string, show: (preview: ChangePreview | undefined, evenIfWritten: boolean) => unknown,
 *   done: () => void, close: () => void}} props
 */
export function ConfirmDeletion({action, name, title, label, show, done, close}) {
  const ask = () => call('previewChange', {action, name});
  const held = useRef(/** @type {ChangePreview | undefined} */ (undefined));
  const [isTyping, setTyping] = useState(false);
  const [{evenIfWritten}, setRenewed] = useState({evenIfWritten: false}); // a new object, so that each new preview is shown at once
  const {answer, error} = useAnswer(!held.current && action, FOLLOW_MS, ask);
  if (isTyping) held.current ??= answer;
  const preview = held.current ?? answer;
  const run = async () => {
    try {
      await call('confirmChange', {action, name, partitions: preview.partitions, evenIfWritten});
    } catch (/** @type {any} */ problem) {
      if (!isOutdated(problem)) throw problem;
      held.current = await ask();
      const isActive = action === 'DELETE_TOPIC' && isWritten(preview.partitions, held.current.partitions);
      setRenewed({evenIfWritten: isActive});
      if (isActive) problem.message = 'A producer is active, so nothing was deleted yet. Confirm again to delete the topic with whatever is still written.';
      throw problem;
    }
    done();
  };
  return html`<${Confirm} title=${title} name=${name} label=${evenIfWritten ? 'Delete it anyway' : label} run=${run} close=${close} isPending=${!preview} onTyping=${() => setTyping(true)}>
    ${error && !held.current && html`<${Deletes} of=${{error}} />`}${show(preview, evenIfWritten)}<//>`;
}
