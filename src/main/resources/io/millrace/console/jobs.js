// The unfinished records or the dead letters of a queue: looking at them, purging them, and delivering them again.
import {html, useAnswer, useState, useSubmit, Confirm, Dialog, Failed, Table, Text, Warn, recordAddress, say} from './ui.js';
import {request} from './api.js';
import {UNKNOWN, clock, count, plural} from './format.js';
import {read} from './search.js';
import {decode} from './value.js';

/** @typedef {Record<string, any>} Json */
/** @typedef {{action: 'purge' | 'redeliver', job?: Json}} Order an order without a job is for all */

const SHOWN = 50;

/** @type {(name: string, action: string) => string} */
const queuePath = (name, action) => `v1/queues/${encodeURIComponent(name)}/${action}`;
/** @type {(job: Json) => string} */
const nameOf = (job) => `offset ${job.offset} of ${job.topic} ${job.partition}`;

/** @param {{job: Json}} props */
function Value({job}) {
  const {answer, error} = useAnswer(nameOf(job), 0, () => read(job.topic, job.partition, job.offset, 1, 'schema'));
  const record = answer?.records[0];
  if (error) return html`<${Warn}><${Text} of=${error.message} /><//>`;
  return record?.offset === job.offset ? html`${decode(record, 'key').line && html`<b><bdi>${decode(record, 'key').line}</bdi></b> `}<bdi>${decode(record).line}</bdi>` : UNKNOWN;
}

/**
 * Asks before an order is carried out. Purging all needs the queue's name typed.
 * @param {Order & {name: string, dead: boolean, close: () => void}} props
 */
function Ask({name, dead, action, job, close}) {
  const noun = dead ? 'dead letter' : 'record';
  const purges = action === 'purge';
  const run = async () => {
    const range = job ? {topic: job.topic, partition: job.partition, offset: job.offset} : {all: true};
    const result = await request('POST', queuePath(name, action), purges ? {...range, dead} : range);
    const done = purges ? `${plural(result.purged, noun)} purged.` : `${plural(result.redelivered, noun)} redelivered.`;
    const failed = result.partitions.find((/** @type {Json} */ p) => p.error);
    if (failed) throw new Error(`${done} ${failed.topic} ${failed.partition} failed: ${failed.error}`);
    const noted = result.partitions.find((/** @type {Json} */ p) => p.note);
    say(noted && !purges ? `${done} In ${noted.topic} ${noted.partition}, ${noted.note}.` : done);
  };
  const {submit, error} = useSubmit(async () => { await run(); close(); });
  const verb = purges ? 'Purge' : 'Redeliver';
  const label = job ? `${verb} the ${noun}` : `${verb} all ${noun}s`;
  const what = job ? nameOf(job) : `its ${dead ? 'dead letters' : 'unfinished records'}`;
  const effect = purges
    ? html`<p><strong>The queue will never deliver ${what}.</strong> Records that a worker has locked are not purged. The topic does not change.</p>`
    : html`<p>The queue delivers ${what} again, with new attempts. No other consumer of the topic is affected.</p>`;
  if (purges && !job) return html`<${Confirm} title=${label} name=${name} label=${label} run=${run} close=${close}>${effect}<//>`;
  return html`<${Dialog} title=${label} close=${close}><form class="stack" onSubmit=${submit}>${effect}<${Failed} error=${error} />
    <p class="actions"><button class="main ${purges ? 'danger' : ''}">${label}</button></p></form><//>`;
}

/** @param {{name: string, dead: boolean, changed: () => void}} props */
export default function Jobs({name, dead, changed}) {
  const path = queuePath(name, 'peek');
  const {answer, error, again} = useAnswer(path, 5000, () => request('POST', path, {maxRecords: SHOWN, dead}));
  const [order, setOrder] = useState(/** @type {?Order} */ (null));
  if (!answer) return html`<${Failed} error=${error} again=${again} />`;
  /** @type {{records: Json[], failed: Json[]}} */
  const {records, failed} = answer;
  /** @type {(verb: string, action: Order['action'], job: Json) => unknown} */
  const button = (verb, action, job) => html`<button class="quiet tight" aria-label="${verb} ${nameOf(job)}" onClick=${() => setOrder({action, job})}>${verb}…</button>`;
  /** @type {[string, string, (job: Json) => unknown][]} */
  const columns = [
    ['Record', '', (job) => html`<a href=${recordAddress(job.topic, job.partition, job.offset)}><${Text} of=${job.topic} /> <b>${job.partition}</b> at ${count(job.offset)}</a>`],
    ['Key and value', 'p2', (job) => html`<${Value} job=${job} />`],
    ['Reason', 'p2 wraps', (job) => job.reason ? html`<${Text} of=${job.reason} />` : UNKNOWN],
    ['State', 'p2', (job) => job.dueMs ? `${job.state} until ${clock(job.dueMs, true, false)}` : job.state],
    ['Deliveries', 'num p3', (job) => count(job.deliveryCount)],
    [' ', 'num w14', (job) => html`${dead && button('Redeliver', 'redeliver', job)} ${!['locked', 'moving'].includes(job.state) && button('Purge', 'purge', job)}`],
  ];
  return html`<${Failed} error=${error} again=${again} />
    ${failed.map((p) => html`<p class="note"><${Warn}><${Text} of=${`${p.topic} ${p.partition}: ${p.error}`} /><//></p>`)}
    ${records.length + failed.length === 0 && html`<p class="empty">${dead ? 'No dead letters to redeliver.' : 'No unfinished records.'}</p>`}
    ${records.length > 0 && html`<${Table} rows=${records} id=${nameOf} columns=${columns} />
      ${records.length === SHOWN && html`<p class="note">These are the first ${SHOWN}.</p>`}
      <p class="actions">${dead && html`<button onClick=${() => setOrder({action: 'redeliver'})}>Redeliver all…</button>`}<button onClick=${() => setOrder({action: 'purge'})}>Purge all…</button></p>`}
    ${order && html`<${Ask} name=${name} dead=${dead} ...${order} close=${() => { setOrder(null); again(); changed(); }} />`}`;
}
