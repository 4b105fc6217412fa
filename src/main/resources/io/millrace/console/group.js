// One consumer group: why it is behind, its members and positions, and moving them.
import {html, useState, useAnswer, useLinked, usePlan, Awaited, Dialog, Facts, Failed, OnDemand, Table, Tabs, Text, TopicLink, Why, groupAddress, say} from './ui.js';
import {behind} from './answers.js';
import {call, request} from './api.js';
import {Chart} from './chart.js';
import {UNKNOWN, clock, count, duration, instant, plural, short} from './format.js';
import {lagOf, stateOf} from './groups.js';
import {ConfirmDeletion} from './preview.js';

const groupPath = (name, rest = '') => `v1/groups/${encodeURIComponent(name)}${rest}`;

export default function Group({name, tab = 'partitions', query}) {
  const {answer: g, error, again} = useAnswer(groupPath(name), 5000);
  const why = useAnswer(`v1/why?about=${encodeURIComponent(`group ${name}`)}`, 5000);
  const [move, setMove] = useState(false);
  const [remove, setRemove] = useState(false);
  const [skip, setSkip] = useLinked(query, 'skip', (text) => {
    const [, topic, partition, position] = /^(.+):(\d+):(\d+)$/.exec(text) || [];
    return topic && {topic, partition: Number(partition), position};
  });
  const crumb = html`<p class="crumb"><a href="#/groups">Groups</a></p>`;
  if (!g || (!why.answer && !why.error)) return html`<${Awaited} title=${name} crumb=${crumb} error=${error} /><${Failed} error=${error} again=${again} />`;
  const problem = why.answer?.level === 'none' ? undefined : why.answer;
  const isQueue = g.type === 'share';
  const topics = [...new Set(g.partitions.map((p) => p.topic))];
  return html`
    <div class="title"><div>${crumb}<h1 tabindex="-1" class="name"><${Text} of=${name} /></h1></div><p class="actions"><button disabled=${topics.length === 0} onClick=${() => setMove(true)}>Reset offsets…</button><button disabled=${g.members.length > 0} title=${g.members.length ? 'Stop its consumers first' : undefined} onClick=${() => setRemove(true)}>Delete…</button></p></div>
    <${Facts} facts=${[['Type', isQueue ? 'queue' : undefined], ['State', stateOf(g, problem)], ['Time lag', duration(g.behindMs)], [isQueue ? 'Unfinished' : 'Lag', g.lag === null ? 'unknown' : lagOf(g)], ['Dead letters', isQueue ? count(g.deadLetters) : undefined], ['In partitions without an offset', g.withoutPosition > 0 ? short(g.withoutPosition) : undefined], ['Blocked by a transaction', g.behindTransaction && short(g.behindTransaction)], ['Members', count(g.members.length)], ['Topics', topics.length ? topics.map((t, i) => html`${i > 0 && ', '}<${TopicLink} name=${t} />`) : undefined]]} />
    <${Failed} error=${error} again=${again} />
    ${g.incomplete && html`<p class="note">It reads topics that you may not see. This page leaves them out.</p>`}
    ${problem && html`<section class="because" aria-label="Cause of the lag"><${Why} problem=${problem} withText /></section>`}
    <${Chart} title="Time lag" of="group:${name}" format=${(s) => duration(s * 1000)} steps=${[0.1, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14400, 43200, 86400]} height=${120} />
    <${Tabs} label="About this group" current=${tab} tabs=${[['partitions', 'Partitions', groupAddress(name)], ...(isQueue ? [['records', 'Records', groupAddress(name, '/records')], ['dead', 'Dead letters', groupAddress(name, '/dead')]] : []), ['members', `Members ${g.members.length}`, groupAddress(name, '/members')]]} />
    ${tab === 'members' ? html`<${Members} group=${g} />` : isQueue && tab !== 'partitions' ? html`<${OnDemand} key=${tab} file="jobs" name=${name} dead=${tab === 'dead'} changed=${again} close=${() => location.reload()} />` : isQueue ? html`<${OnDemand} file="queue" partitions=${g.partitions} isHidden=${g.incomplete} close=${() => location.reload()} />` : html`<${Positions} group=${g} skip=${setSkip} />`}
    ${skip && html`<${OnDemand} file="skip" group=${g} ...${skip} close=${() => { setSkip(null); again(); why.again(); }} />`}
    ${move && html`<${Move} name=${name} isQueue=${isQueue} topics=${topics} members=${g.members.length} close=${() => { setMove(false); again(); }} />`}
    ${remove && html`<${Remove} name=${name} isQueue=${isQueue} hasHidden=${g.incomplete} close=${() => setRemove(false)} />`}`;
}

/** @type {(partitions: Record<string, any>[], name: string) => number} */
const sum = (partitions, name) => partitions.reduce((total, p) => total + Number(p[name]), 0);

/** Deletes a group or a queue, after saying what it has done so far. */
function Remove({name, isQueue, hasHidden, close}) {
  const ofQueue = (seen) => html`<p class="effect" role="status">The queue forgets ${plural(sum(seen, 'finished'), 'finished job')}, with ${plural(sum(seen, 'dead'), 'dead letter')}. It has ${plural(sum(seen, 'unfinished'), 'unfinished job')}, with ${count(sum(seen, 'delayed'))} scheduled or delayed.</p>
    ${seen.some((p) => !p.exact) && html`<p class="note">These numbers are not exact, since some partitions have not told theirs.</p>`}
    <p>A worker that starts it again from the earliest offset <strong>runs the finished jobs again</strong>. One that starts at the end never gets the unfinished ones.</p>`;
  const ofGroup = (seen) => html`<p><strong>This deletes its ${plural(seen.length, 'committed offset')}.</strong> Consumers with this group id then start at the earliest or latest offset.</p>`;
  const show = (preview) => html`${preview && (isQueue ? ofQueue : ofGroup)(preview.partitions)}
    ${hasHidden && html`<p class="note">It also deletes its progress in the topics that you may not see.</p>`}<p>No records are deleted, and the settings that you gave it stay.</p>`;
  const label = isQueue ? 'Delete the queue' : 'Delete the group';
  return html`<${ConfirmDeletion} action="DELETE_GROUP" name=${name} title=${label} label=${label} show=${show} close=${close} done=${() => { say(`${name} is deleted.`); location.hash = '#/groups'; }} />`;
}

/**
 * A member by its static id, or else by its client's name and the start of its random id. Kafka's clients have that name in the id.
 * @param {{memberId: string, instanceId?: ?string, clientId?: string}} member
 */
const memberName = ({memberId, instanceId, clientId}) => instanceId || (clientId && !memberId.startsWith(clientId) ? `${clientId} ${memberId.slice(0, 8)}` : memberId);

function Members({group}) {
  const {members} = group;
  if (members.length === 0) return html`<p class="empty">The group has no active members.${group.rebalanceCause && html` Last rebalance: <${Text} of=${group.rebalanceCause} />.`}</p>`;
  return html`<${Table} rows=${members} id=${(m) => m.memberId} columns=${[
    ['Member', '', (m) => html`<${Text} of=${memberName(m)} /> <span class="soft p2"><${Text} of=${m.clientHost.replace('/', '')} /></span>`],
    ['Client', 'p3 w14', (m) => html`<${Text} of=${m.clientId} />`],
    ['Partitions', 'num', (m) => count(m.partitionCount)],
    ['Records/s', 'num', (m) => short(m.recordsPerSecond)],
    ['Fetch interval', 'num p2', (m) => duration(m.betweenReadsMs)],
  ]} />`;
}

function Positions({group, skip}) {
  if (group.partitions.length === 0) return html`<p class="empty">${group.incomplete ? 'You may not see its committed offsets.' : 'The group has no committed offsets yet.'}</p>`;
  const late = (p) => Number(p.behindMs ?? p.lag ?? 0);
  return html`<${Table} rows=${group.partitions.slice().sort((a, b) => late(b) - late(a))} id=${(p) => `${p.topic} ${p.partition}`} columns=${[
    ['Partition', '', (p) => html`<${Text} of=${p.topic} /> <b>${p.partition}</b>`],
    ['Member', 'p2 w14', (p) => p.memberId ? html`<${Text} of=${memberName(group.members.find((m) => m.memberId === p.memberId) ?? p)} />` : UNKNOWN],
    ['Committed', 'num wide p3', (p) => count(p.position)],
    ['End offset', 'num wide p3', (p) => count(p.endOffset)],
    ['Lag', 'num p2', (p) => short(p.lag)],
    ['Time lag', 'num', behind],
    [' ', 'num w4', (p) => p.lag > 0 && html`<button class="quiet tight" aria-label="Skip a record of ${p.topic} ${p.partition}" onClick=${() => skip(p)}>Skip…</button>`],
  ]} />`;
}

/** Moves positions to those that it has shown. */
function Move({name, isQueue, topics, members, close}) {
  const [topic, setTopic] = useState(topics[0]);
  const [to, setTo] = useState('timestamp');
  const [time, setTime] = useState(() => ({text: '1 h ago', ms: instant('1 h ago')}));
  const body = {topic, to, ...(to === 'timestamp' && {timestampMs: String(time.ms)}), validateOnly: true};
  const isKnown = to !== 'timestamp' || !Number.isNaN(time.ms);
  const {plan, submit, error} = usePlan(isKnown && JSON.stringify([body, members]), () => request('POST', groupPath(name, '/positions'), body), async (shown) => {
    await call('confirmChange', {action: 'RESET_OFFSETS', name, partitions: shown.partitions.map((p) => ({...p, topic, from: p.from ?? '-1'}))});
    say(`${plural(shown.partitions.length, 'offset')} reset.`);
    close();
  });
  const known = (plan?.partitions || []).filter((p) => p.from !== null);
  const by = (p) => p.to - p.from;
  const again = sum(known, 'finished');
  const skipped = sum(known, 'unfinished');
  const unset = (plan?.partitions.length ?? 0) - known.length;
  const changes = again > 0 || plan?.partitions.some((p) => p.from !== p.to);
  const upTo = known.every((p) => p.exact) ? '' : 'up to ';
  const effects = [again && upTo + (isQueue ? `${plural(again, 'finished job')} would run again` : `${plural(again, 'record')} would be read again`),
    skipped && `${upTo}${plural(skipped, 'record')} would be skipped${isQueue ? ' and never delivered' : ''}`,
    unset && `${plural(unset, 'partition')} without an offset would get one, so ${unset === 1 ? 'its' : 'their'} earlier records would not be read`].filter(Boolean);
  const effect = !plan ? ' ' : effects.length ? `${effects.join(', and ').replace(/^u/, 'U')}.` : changes ? 'No record would be read again or skipped.' : 'Nothing would change.';
  return html`<${Dialog} title=${html`Reset the offsets of <${Text} of=${name} />`} close=${close} wide><form class="stack" onSubmit=${submit}>
    <div class="two"><label><span>Topic</span><select value=${topic} onChange=${(e) => setTopic(e.target.value)}>${topics.map((t) => html`<option value=${t}>${t}</option>`)}</select></label>
      <label><span>To</span><select value=${to} onChange=${(e) => setTo(e.target.value)}><option value="timestamp">a time</option><option value="earliest">the earliest offset</option><option value="latest">the latest offset</option></select></label>
      ${to === 'timestamp' && html`<label><span>Time</span><input value=${time.text} aria-invalid=${!isKnown} onInput=${({target: {value}}) => setTime({text: value, ms: instant(value)})} /><small>${isKnown ? clock(time.ms, true, false) : 'like 15:28, 30m, 2 h ago or 2026-12-18 15:28'}</small></label>`}</div>
    <p class="effect ${skipped || (isQueue && again) ? 'warn' : ''}" role="status">${effect}</p>
    <div class="plan" tabindex="0" role="group" aria-label="Preview of the reset"><${Table} rows=${plan?.partitions || []} id=${(p) => p.partition} columns=${[
      ['Partition', 'w8', (p) => p.partition], ['Current', 'num wide', (p) => count(p.from)], ['New', 'num wide', (p) => count(p.to)], ['Difference', 'num p2', (p) => p.from === null ? 'unknown' : `${by(p) > 0 ? '+' : ''}${count(by(p))}`]]} /></div>
    <${Failed} error=${error} />
    ${plan && !plan.allowed && html`<p class="note"><${Text} of=${plan.message} /></p>`}
    <p class="actions"><button class="main" disabled=${!plan?.allowed || !changes}>Reset ${plan ? plural(plan.partitions.length, 'offset') : ''}</button></p></form><//>`;
}
