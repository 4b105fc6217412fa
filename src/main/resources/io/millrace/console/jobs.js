// The unfinished records or the dead letters of a queue: looking at them, purging them, and delivering them again.
import {html, useAnswer, useState, useSubmit, Confirm, Dialog, Failed, Table, Text, Warn, recordAddress, say, topicAddress} from './ui.js';
import {call, request} from './api.js';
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
/** @type {(name: string) => Promise<{partitions: Json[], goneDeadLetters: ?string, incomplete?: boolean}>} */
const describe = (name) => request('GET', `v1/groups/${encodeURIComponent(name)}`);
/**
 * The number of a partition's unfinished records or dead letters; NaN if it is unknown.
 * @type {(partition: Json, dead: boolean) => number}
 */
const sizeOf = (partition, dead) => Number((dead ? partition.deadLetters : partition.lag) ?? NaN);

/**
 * One page of a queue's records, from a record on, with their total and the first record of the next page.
 * @param {string} name
 * @param {boolean} dead
 * @param {Json} [start]
 */
async function readPage(name, dead, start) {
  const {partitions, goneDeadLetters, incomplete} = await describe(name);
  const size = (/** @type {Json} */ p) => sizeOf(p, dead);
  const first = partitions.findIndex((p) => p.topic === start?.topic && p.partition === start?.partition);
  const failed = partitions.filter((p) => p.error);
  /** @type {Json[]} */
  const records = [];
  for (const p of partitions.slice(Math.max(0, first)).filter((each) => !each.error && size(each) !== 0)) {
    if (records.length > SHOWN) break;
    const fromOffset = p === partitions[first] ? start?.offset : '0';
    const found = await request('POST', queuePath(name, 'peek'), {topic: p.topic, partition: p.partition, fromOffset, maxRecords: SHOWN + 1 - records.length, dead});
    records.push(...found.records);
    failed.push(...found.failed);
  }
  return {records: records.slice(0, SHOWN), next: records[SHOWN], failed, incomplete, gone: dead ? Number(goneDeadLetters) : 0,
    total: partitions.filter((p) => !p.error).reduce((sum, p) => sum + size(p), 0)};
}

/**
 * Where the reasons are that the queue has only in memory, and loses at a restart.
 * @param {{name: string}} props
 */
function LostReasons({name}) {
  const {answer, error} = useAnswer(`v1/queues/${encodeURIComponent(name)}`);
  const topic = answer?.settings['errors.deadletterqueue.topic.name'];
  return (answer || error) && html`<p class="note">The queue keeps reasons only until its leader changes or restarts. ${topic
    ? html`They stay in the header <code>__dlq.errors.message</code> of <a href=${topicAddress(topic, '/records')}><${Text} of=${topic} /></a>.`
    : 'A dead-letter topic stores them.'}</p>`;
}

/**
 * The way to the dead letters that the queue cannot deliver again.
 * @param {{name: string, gone: number}} props
 */
function Gone({name, gone}) {
  const {answer, error} = useAnswer(`v1/queues/${encodeURIComponent(name)}`);
  const topic = answer?.settings['errors.deadletterqueue.topic.name'];
  return (answer || error) && html`<p class="note">${plural(gone, 'dead letter')} cannot be redelivered: the topic no longer has the records, or the queue has forgotten them. ${topic
    ? html`Their copies are in <a href=${topicAddress(topic, '/records')}><${Text} of=${topic} /></a>, and` : 'If the queue has a dead-letter topic,'} <code>millrace queue requeue <${Text} of=${name} /></code> brings them back.</p>`;
}

/** @param {{job: Json}} props */
function Value({job}) {
  const {answer, error} = useAnswer(nameOf(job), 0, () => read(job.topic, job.partition, job.offset, 1, 'schema'));
  const record = answer?.records[0];
  if (error) return html`<${Warn}><${Text} of=${error.message} /><//>`;
  return record?.offset === job.offset ? html`${decode(record, 'key').line && html`<b><bdi>${decode(record, 'key').line}</bdi></b> `}<bdi>${decode(record).line}</bdi>` : UNKNOWN;
}

/**
 * Purges the unfinished records below the end that a preview has seen.
 * @param {string} name
 * @param {Json} seen a partition
 * @returns {Promise<Json>} its result, as HTTP has it
 */
async function purgeSeen(name, {topic, partition, endOffset, error}) {
  if (error) return {topic, partition, error};
  try {
    const {partitions: [result]} = await call('purgeQueue', {group: name, topic, partition, firstOffset: '0', lastOffset: String(BigInt(endOffset) - 1n)});
    return {topic, partition, purged: result.purged, error: result.errorCode && (result.reason || `error ${result.errorCode}`)};
  } catch (/** @type {any} */ problem) {
    return {topic, partition, error: problem.message};
  }
}

/**
 * Says what an order has done, or throws if a partition has failed.
 * @param {string} done
 * @param {Json[]} partitions
 */
function report(done, partitions) {
  const failed = partitions.find((p) => p.error);
  if (failed) throw new Error(`${done} ${failed.topic} ${failed.partition} failed: ${failed.error}`);
  say(done);
}

/**
 * Purges what the queue had when the dialog was opened. New dead letters can have any offset, so they need a second confirmation.
 * @param {{name: string, dead: boolean, close: () => void}} props
 */
function PurgeAll({name, dead, close}) {
  const noun = dead ? 'dead letter' : 'record';
  const ask = async () => (await describe(name)).partitions.filter((/** @type {Json} */ p) => sizeOf(p, dead) !== 0);
  const {answer, error} = useAnswer(name, 0, ask);
  const [renewed, setRenewed] = useState(/** @type {Json[] | undefined} */ (undefined));
  const seen = renewed ?? answer;
  const total = (/** @type {Json[]} */ partitions) => partitions.reduce((sum, p) => sum + sizeOf(p, dead), 0);
  const purgeDead = async () => {
    const now = renewed ?? await ask();
    if (total(now) > total(seen)) {
      setRenewed(now);
      throw Object.assign(new Error('More jobs have failed, so nothing was purged yet. Confirm again to purge all that have failed by then.'), {name: 'PREVIEW_OUTDATED'});
    }
    return (await request('POST', queuePath(name, 'purge'), {all: true, dead})).partitions;
  };
  const run = async () => {
    /** @type {Json[]} */
    const results = dead ? await purgeDead() : [];
    if (!dead) for (const partition of seen) results.push(await purgeSeen(name, partition));
    report(`${plural(results.reduce((sum, p) => sum + Number(p.purged ?? 0), 0), noun)} purged.`, results);
  };
  const title = `Purge all ${noun}s`;
  const what = seen && (total(seen) >= 0 ? plural(total(seen), dead ? noun : 'unfinished record') : `its ${dead ? 'dead letters' : 'unfinished records'}`);
  return html`<${Confirm} title=${title} name=${name} label=${renewed ? 'Purge them anyway' : title} run=${run} close=${close} isPending=${!seen}>
    <${Failed} error=${error} /><p class="effect warn" role="status">${seen ? `The queue will never deliver ${what}.` : ' '}</p>
    <p>${!dead && 'Records that a worker has locked are not purged, nor those that are written after this preview. '}The topic does not change.</p><//>`;
}

/**
 * Asks before an order is carried out.
 * @param {Order & {name: string, dead: boolean, close: () => void}} props
 */
function Ask({name, dead, action, job, close}) {
  const noun = dead ? 'dead letter' : 'record';
  const purges = action === 'purge';
  const run = async () => {
    const range = job ? {topic: job.topic, partition: job.partition, offset: job.offset} : {all: true};
    const result = await request('POST', queuePath(name, action), purges ? {...range, dead} : range);
    const done = purges ? `${plural(result.purged, noun)} purged.` : `${plural(result.redelivered, noun)} redelivered.`;
    const noted = result.partitions.find((/** @type {Json} */ p) => p.note);
    report(noted && !purges ? `${done} In ${noted.topic} ${noted.partition}, ${noted.note}.` : done, result.partitions);
  };
  const {submit, error} = useSubmit(async () => { await run(); close(); });
  const verb = purges ? 'Purge' : 'Redeliver';
  const label = job ? `${verb} the ${noun}` : `${verb} all ${noun}s`;
  const what = job ? nameOf(job) : 'its dead letters';
  const effect = purges
    ? html`<p><strong>The queue will never deliver ${what}.</strong> Records that a worker has locked are not purged. The topic does not change.</p>`
    : html`<p>The queue delivers ${what} again, with new attempts. No other consumer of the topic is affected.</p>`;
  return html`<${Dialog} title=${label} close=${close}><form class="stack" onSubmit=${submit}>${effect}<${Failed} error=${error} />
    <p class="actions"><button class="main ${purges ? 'danger' : ''}">${label}</button></p></form><//>`;
}

/** @param {{name: string, dead: boolean, changed: () => void}} props */
export default function Jobs({name, dead, changed}) {
  const [starts, setStarts] = useState(/** @type {Json[]} */ ([]));
  const start = starts.at(-1);
  const {answer, error, again, stale} = useAnswer(`${queuePath(name, 'peek')} ${start ? nameOf(start) : ''}`, 5000, () => readPage(name, dead, start));
  const [order, setOrder] = useState(/** @type {?Order} */ (null));
  if (!answer) return html`<${Failed} error=${error} again=${again} />`;
  /** @type {{records: Json[], next?: Json, failed: Json[], total: number, gone: number, incomplete?: boolean}} */
  const {records, next, failed, total, gone, incomplete} = answer;
  /** @type {(verb: string, action: Order['action'], job: Json) => unknown} */
  const button = (verb, action, job) => html`<button class="quiet tight" aria-label="${verb} ${nameOf(job)}" onClick=${() => setOrder({action, job})}>${verb}…</button>`;
  /** @type {[string, string, (job: Json) => unknown][]} */
  const columns = [
    ['Record', 'wraps', (job) => html`<a href=${recordAddress(job.topic, job.partition, job.offset)}><${Text} of=${job.topic} /> <b>${job.partition}</b> at ${count(job.offset)}</a>
      <div><${Value} job=${job} /></div>${job.reason && html`<div class="soft">Reason: <${Text} of=${job.reason} /></div>`}`],
    ['State', 'p2 w14 wraps', (job) => job.dueMs ? `${job.state} until ${clock(job.dueMs, true, false)}` : job.state],
    ['Deliveries', 'num p3', (job) => count(job.deliveryCount)],
    [' ', 'num w8 wraps', (job) => html`${dead && button('Redeliver', 'redeliver', job)} ${!['locked', 'moving'].includes(job.state) && button('Purge', 'purge', job)}`],
  ];
  return html`<${Failed} error=${error} again=${again} />
    ${failed.map((p) => html`<p class="note"><${Warn}><${Text} of=${`${p.topic} ${p.partition}: ${p.error}`} /><//></p>`)}
    ${gone > 0 && html`<${Gone} name=${name} gone=${gone} />`}
    ${records.length + failed.length + gone === 0 && html`<p class="empty">${start ? 'No further records.' : incomplete ? 'None in the topics that you may see.' : dead ? 'No dead letters to redeliver.' : 'No unfinished records.'}</p>`}
    ${records.length > 0 && html`<${Table} rows=${records} id=${nameOf} columns=${columns} />`}
    ${(start || next) && html`<p class="actions"><span class="soft">Page ${starts.length + 1}, with ${count(records.length)}${total >= 0 && ` of ${failed.length > 0 ? 'at least ' : ''}${plural(total, dead ? 'dead letter' : 'record')}`}.</span>
      <button disabled=${!start || stale} onClick=${() => setStarts(starts.slice(0, -1))}>Previous</button><button disabled=${!next || stale} onClick=${() => setStarts([...starts, next])}>Next</button></p>`}
    ${dead && records.some((job) => !job.reason) && html`<${LostReasons} name=${name} />`}
    ${records.length > 0 && html`<p class="actions">${dead && html`<button onClick=${() => setOrder({action: 'redeliver'})}>Redeliver all…</button>`}<button onClick=${() => setOrder({action: 'purge'})}>Purge all…</button></p>`}
    ${order && html`<${order.action === 'purge' && !order.job ? PurgeAll : Ask} name=${name} dead=${dead} ...${order} close=${() => { setOrder(null); again(); changed(); }} />`}`;
}
