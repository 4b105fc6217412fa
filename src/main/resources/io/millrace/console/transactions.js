// Open transactions, which hold readers back, and aborting them.
import {html, useState, useAnswer, Awaited, Confirm, Failed, GroupLink, Problems, Table, Text, say} from './ui.js';
import {useGroups, useProblems} from './answers.js';
import {request} from './api.js';
import {ago, count, duration, plural} from './format.js';

/** @typedef {Record<string, any>} Json */

/** @param {Json} transaction */
const topicsOf = ({partitions}) => [...new Set(partitions.map((/** @type {Json} */ p) => p.topic))].join(', ');

/** @param {{transaction: Json, close: () => void}} props */
function Abort({transaction, close}) {
  const {transactionalId, startMs, partitions} = transaction;
  const run = async () => {
    await request('POST', 'v1/transactions/abort', {transactionalId, startMs});
    say('The transaction is aborted.');
  };
  return html`<${Confirm} title="Abort the transaction" name="abort" label="Abort the transaction" run=${run} close=${close}>
    <p><strong>What <${Text} of=${transactionalId} /> has written in the last ${ago(startMs)} is dropped</strong>${partitions.length > 0 && html`, in <${Text} of=${topicsOf(transaction)} />`}, with the offsets that it has sent.</p>
    <p>This unblocks read_committed consumers. The producer's commit fails, and its application may have to be restarted.</p><//>`;
}

export default function Transactions() {
  const {answer, error, again} = useAnswer('v1/transactions/open', 5000);
  const health = useProblems();
  const groups = useGroups();
  const [aborted, setAborted] = useState(null);
  if ([{answer, error}, health].some((one) => !one.answer && !one.error)) return html`<${Awaited} title="Transactions" />`;
  const problems = health.answer?.problems.filter((/** @type {Json} */ p) => /^(open-transaction|no-controller|node-unknown|not-examined):/.test(p.id)) ?? [];
  /** @type {Json[]} */
  const waiting = groups.answer?.groups.filter((/** @type {Json} */ g) => g.behindTransaction) ?? [];
  /** @type {[string, string, (transaction: Json) => unknown][]} */
  const columns = [
    ['Transactional id', '', (t) => html`<${Text} of=${t.transactionalId} />`],
    ['Topics', 'p2', (t) => html`<${Text} of=${topicsOf(t)} />`],
    ['Open for', 'num', (t) => ago(t.startMs)],
    ['Timeout', 'num p2', (t) => duration(t.timeoutMs)],
    [' ', 'num', (t) => html`<button class="quiet" aria-label="Abort ${t.transactionalId}" onClick=${() => setAborted(t)}>Abort…</button>`],
  ];
  return html`<div class="title"><h1 tabindex="-1">Transactions</h1><p class="soft">An open transaction blocks read_committed consumers.</p></div>
    <${Failed} error=${error} again=${again} />
    ${problems.length > 0 && html`<section class="above" aria-label="Needs attention"><${Problems} problems=${problems} /></section>`}
    ${answer?.count === 0 && html`<p class="above">No coordinator has an open transaction that you may see.</p>`}
    ${answer?.count > 0 && html`<div class="above"><${Table} rows=${answer.transactions} id=${(/** @type {Json} */ t) => t.transactionalId} columns=${columns} /></div>`}
    ${answer?.count > answer?.transactions.length && html`<p class="note">These are the oldest of ${count(answer.count)}.</p>`}
    ${waiting.map((g) => html`<p key=${g.name} class="note">An open transaction holds back ${plural(Number(g.behindTransaction), 'record')} from the group <${GroupLink} name=${g.name} />.</p>`)}
    ${aborted && html`<${Abort} transaction=${aborted} close=${() => { setAborted(null); again(); }} />`}`;
}
