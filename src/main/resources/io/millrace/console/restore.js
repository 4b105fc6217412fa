// Bringing back a deleted topic, or the deleted records of a topic into a new one.
import {html, useAnswer, useFirst, useState, useSubmit, Dialog, Failed, Missing, Table, Text, topicAddress} from './ui.js';
import {call} from './api.js';
import {ago, count, plural} from './format.js';

/** @typedef {{topic: string, reason: string, restorable: boolean, removedMs: string}} Entry */
/** @typedef {{partition: number, nodeId: number, startOffset: string, endOffset: string}} Range */
/** @typedef {{name: string, source: string, backupMs: string, groups: number, partitions: Range[], warnings: string[]}} Report */
/** @typedef {ReturnType<typeof useAnswer>} Trash */

const FIRST_OFFERED = 8;

/** @type {[string, string, (range: Range) => unknown][]} */
const RANGES = [
  ['Partition', '', (range) => range.partition],
  ['Start', 'num', (range) => count(range.startOffset)],
  ['End', 'num', (range) => count(range.endOffset)],
];

/** @param {Entry} entry */
const isWhole = (entry) => entry.reason === 'topic-deleted';

/**
 * A sentence of the broker, with this form's fields in place of the command line's options.
 * @param {string} text
 */
const inFormWords = (text) => text.replace(/--as\b/g, '"New name"').replace(/--before\b( TIME)?/g, '"Before"');

/**
 * The last removal of each topic: deleted topics first, since retention removes records all the time.
 * @param {{entries: Entry[], restored?: string[]}} trash
 */
function offered({entries, restored = []}) {
  const oldestFirst = entries.filter((entry) => entry.restorable && !entry.topic.startsWith('__') && !(isWhole(entry) && restored.includes(entry.topic)))
    .sort((a, b) => Number(a.removedMs) - Number(b.removedMs));
  return [...new Map(oldestFirst.map((entry) => [entry.topic, entry])).values()]
    .sort((a, b) => Number(isWhole(b)) - Number(isWhole(a)) || Number(b.removedMs) - Number(a.removedMs));
}

/** @param {{trash: Trash, choose: (entry: Entry) => void}} props */
function InTrash({trash: {answer, error}, choose}) {
  const [rows, more] = useFirst(answer ? offered(answer) : [], FIRST_OFFERED);
  if (!answer) return html`<${Failed} error=${error} />`;
  /** @type {[string, string, (entry: Entry) => unknown][]} */
  const columns = [
    ['In the trash', '', (entry) => html`<button type="button" onClick=${() => choose(entry)}><${Text} of=${entry.topic} /></button>`],
    ['Deleted', 'wraps', (entry) => `${isWhole(entry) ? 'the topic' : 'records'}, ${ago(entry.removedMs)} ago`],
  ];
  return html`<${Missing} nodes=${answer.missingNodes} />
    ${rows.length > 0 && html`<${Table} rows=${rows} id=${(/** @type {Entry} */ entry) => entry.topic} columns=${columns} />`}${more}`;
}

/** @param {{report: Report, close: () => void}} props */
function Outcome({report, close}) {
  const source = report.source === 'trash' ? 'the trash' : `a backup of ${ago(report.backupMs)} ago, with ${plural(report.groups, 'group')}`;
  return html`<div class="stack"><p role="status"><strong><${Text} of=${report.name} /> is restored from ${source}.</strong></p>
    ${report.partitions.length > 0 && html`<${Table} rows=${report.partitions} id=${(/** @type {Range} */ range) => range.partition} columns=${RANGES} />`}
    ${report.warnings.map((warning) => html`<p class="note"><${Text} of=${`Note: ${inFormWords(warning)}.`} /></p>`)}
    <p class="actions links"><a href=${topicAddress(report.name)} onClick=${close}>Open the topic</a></p></div>`;
}

/** @param {{topic?: string, deleted?: string, close: () => void}} props with a `topic`, its deleted records are meant; `deleted` names a topic that is gone */
export default function Restore({topic, deleted, close}) {
  return topic || deleted ? html`<${RestoreForm} topic=${topic} deleted=${deleted} close=${close} />` : html`<${FormWithTrash} close=${close} />`;
}

/**
 * The form with a choice of topics. It waits for that list, which would push the fields down.
 * @param {{close: () => void}} props
 */
function FormWithTrash({close}) {
  const trash = useAnswer('v1/trash');
  return (trash.answer || trash.error) && html`<${RestoreForm} trash=${trash} close=${close} />`;
}

/** @param {{topic?: string, deleted?: string, trash?: Trash, close: () => void}} props */
function RestoreForm({topic = '', deleted = '', trash, close}) {
  const [form, setForm] = useState({topic: topic || deleted, newName: topic && `${topic}-restored`, before: '', source: 'auto'});
  const [isBusy, setBusy] = useState(false);
  const [report, setReport] = useState(null);
  const field = (/** @type {string} */ name) => ({name, value: form[name], onInput: (/** @type {{target: HTMLInputElement}} */ e) => setForm({...form, [name]: e.target.value})});
  const choose = (/** @type {Entry} */ entry) => setForm({...form, topic: entry.topic, newName: isWhole(entry) ? '' : `${entry.topic}-restored`});
  const {submit, error, setError} = useSubmit(async () => {
    const {before, ...wanted} = form;
    setError(null);
    setBusy(true);
    try { // over a WebSocket, since the page gives a request only 30 s
      const reply = await call('restoreRecords', {...wanted, beforeMs: String(before ? new Date(before).getTime() : -1)});
      setReport({...reply, name: form.newName || form.topic});
    } catch (/** @type {any} */ problem) {
      throw Object.assign(problem, {message: inFormWords(problem.message)});
    } finally {
      setBusy(false);
    }
  });
  return html`<${Dialog} title=${topic ? 'Restore deleted records' : 'Restore a topic'} close=${close}>${report ? html`<${Outcome} report=${report} close=${close} />` : html`
    <form class="stack" onSubmit=${submit}>
      <p>The records are restored into a new topic, with their original offsets. No existing topic changes.</p>
      ${!topic && html`${trash && html`<${InTrash} trash=${trash} choose=${choose} />`}
        <label><span>Topic</span><input ...${field('topic')} required autofocus autocomplete="off" spellcheck="false" /></label>`}
      <label><span>New name</span><input ...${field('newName')} placeholder=${form.topic} autocomplete="off" spellcheck="false" /><small>Required if the topic still exists.</small></label>
      <label><span>Before</span><input type="datetime-local" step="1" ...${field('before')} /><small>Optional: a time before the deletion, in your time zone.</small></label>
      <label><span>From</span><select ...${field('source')}><option value="auto">the store if it has the topic, else the trash</option><option value="trash">the trash</option><option value="store">the object store</option></select></label>
      <${Failed} error=${error} />
      <p class="actions"><button class="main" disabled=${isBusy}>${isBusy ? 'Restoring…' : 'Restore'}</button></p></form>`}<//>`;
}
