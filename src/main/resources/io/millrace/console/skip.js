// Moving a group past one record of one partition.
import {html, useState, Dialog, FOLLOW_MS, Failed, Text, recordAddress, say, useAnswer, useSubmit} from './ui.js';
import {request} from './api.js';
import {clock, count, plural} from './format.js';
import {read} from './search.js';
import {decode} from './value.js';

/** @typedef {Record<string, any>} Json */

/**
 * What a group reads next in a partition: a record, or a damaged range, which is skipped as a whole.
 * @param {Json} at the partition, as the group's description has it
 * @returns {Promise<{record?: Json, offset?: string, damaged?: Json}>} no offset if there is nothing
 */
async function next({topic, partition, position, startOffset}) {
  let from = BigInt(startOffset ?? 0) > BigInt(position) ? startOffset : position;
  for (;;) {
    const {records: [record], gaps, nextOffset, endOffset} = await read(topic, partition, from, 1, 'schema');
    if (gaps) return {damaged: gaps[0], offset: String(BigInt(gaps[0].toOffset) - 1n)};
    // A page can be empty before the end, as where compaction has removed its records.
    if (record || BigInt(nextOffset) >= BigInt(endOffset)) return {record, offset: record?.offset};
    if (nextOffset === from) throw new Error(`Offset ${count(from)} cannot be read now.`);
    from = nextOffset;
  }
}

/** @param {{topic: string, record: Json}} props */
function Preview({topic, record}) {
  const line = (/** @type {string} */ part) => {
    const {kind, line: text} = decode(record, part);
    return kind === 'null' ? html`<i>none</i>` : html`<bdi>${kind === 'bytes' && html`<i>bytes</i> `}${text}</bdi>`;
  };
  return html`<dl class="headers whole"><div><dt>Offset</dt><dd><a href=${recordAddress(topic, record.partition, record.offset)}>${count(record.offset)}</a></dd></div>
    <div><dt>Time</dt><dd>${clock(record.timestampMs, true)}</dd></div><div><dt>Key</dt><dd>${line('key')}</dd></div><div><dt>Value</dt><dd>${line('value')}</dd></div></dl>`;
}

/**
 * Shows the record that would be skipped, then skips it. The position is the one that was seen when it opened.
 * @param {{group: Json, topic: string, partition: number, position: string, close: () => void}} props `group` is kept up to date
 */
export default function Skip({group, topic, partition, position, close}) {
  const now = group.partitions.find((/** @type {Json} */ p) => p.topic === topic && p.partition === partition);
  const [startOffset] = useState(now?.startOffset);
  // A link names the first offset that the group can still read.
  const [seen] = useState(now?.position && position === startOffset && BigInt(now.position) < BigInt(position) ? now.position : position);
  const {answer: found, error: unread} = useAnswer(seen, FOLLOW_MS, () => next({topic, partition, position: seen, startOffset}));
  const {submit, error} = useSubmit(async () => {
    await request('POST', `v1/groups/${encodeURIComponent(group.name)}/skip`, {topic, partition, position: seen, offset: found.offset});
    say(`Offset ${count(found.offset)} is skipped. Start the consumers again.`);
    close();
  });
  const members = group.members.length;
  const refusal = now?.position !== seen ? `The group is no longer at offset ${count(seen)}, so there is nothing to skip.`
    : found && !found.offset ? 'The group has consumed all records.'
    : members > 0 && `The group is running, with ${plural(members, 'member')} whose commits would undo this. Stop its consumers, skip the record here, then start them again.`;
  return html`<${Dialog} title=${html`Skip a record of <${Text} of=${topic} /> ${partition}`} close=${close}><form class="stack" onSubmit=${submit}>
    ${found?.record && html`<${Preview} topic=${topic} record=${found.record} /><small>This is the first record that the group has not committed. A consumer can also fail on a later one: see its log.</small>`}
    ${found?.damaged && html`<p>The offsets ${count(found.damaged.fromOffset)} to ${count(found.offset)} are corrupt, and are skipped together.</p>`}
    ${found?.offset && html`<p><strong>The group <${Text} of=${group.name} /> will never read it</strong>, and continues at offset ${count(String(BigInt(found.offset) + 1n))}.
      ${found.record && found.offset !== seen && ` From its committed offset ${count(seen)} up to it, no committed record exists.`} The record stays in the topic. Other partitions and groups do not move.</p>`}
    <p class="note" role="status">${refusal}</p><${Failed} error=${error || unread} />
    <p class="actions"><button class="main danger" disabled=${!found || Boolean(refusal)}>Skip the record</button></p></form><//>`;
}
