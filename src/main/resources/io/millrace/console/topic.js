// One topic: its figures, its partitions, and the tabs that have files of their own.
import {html, useRef, useState, useAnswer, useFirst, useLinked, Awaited, Copy, Facts, Failed, OnDemand, Table, Tabs, Text, TopicLink, Warn, isForbidden, linkAddress, topicAddress} from './ui.js';
import {kept, recordCount, useGroups, useTopics} from './answers.js';
import {isLoggedIn, socketUrl} from './api.js';
import {Chart} from './chart.js';
import {useErasures} from './erasures.js';
import {bytes, count, duration, plural, short} from './format.js';
import {GroupTable} from './groups.js';
import {Records} from './records.js';
import {Rows} from './rows.js';
import {Settings} from './settings.js';
import {KeyField, Timeline} from './timeline.js';

/** Topics whose names have the longest part of this one. */
function Near({name}) {
  const part = name.split(/[._-]/).sort((a, b) => b.length - a.length)[0];
  const {answer} = useTopics({search: part, limit: 3, internal: true});
  return answer?.count > 0 && html`<p>Similar names: ${answer.topics.map((t, i) => html`${i > 0 && ', '}<${TopicLink} name=${t.name} />`)}</p>`;
}

export default function Topic({name, tab = 'records', query, turn}) {
  const {answer: t, error, again} = useAnswer(`v1/topics/${encodeURIComponent(name)}`, 5000);
  const groups = useGroups().answer?.groups.filter((g) => g.topics?.includes(name));
  const [like, setLike] = useState(null);
  const [erasing, setErasing] = useState(null);
  const [restores, setRestores] = useState(false);
  const erasures = useErasures(name, Boolean(t?.erasable));
  const hasList = Boolean(t) && ['records', 'rows', 'timeline'].includes(tab);
  // A list that is loaded asks for nothing more, so this read of nothing finds whether the user may still see it.
  const {error: unread} = useAnswer(hasList && `v1/topics/${encodeURIComponent(name)}/records?partition=0&offset=latest&max=1`, 5000);
  const isReady = erasures.isReady && !isForbidden(unread);
  const crumb = html`<p class="crumb"><a href="#/topics">Topics</a></p>`;
  // The dialog stays with its report when the topic is back.
  const restore = restores && html`<${OnDemand} key="restore" file="restore" deleted=${name} close=${() => { setRestores(false); again(); }} />`;
  if (!t || restores) {
    return html`<${Awaited} title=${name} crumb=${crumb} error=${error || restores} /><${Failed} error=${error} again=${again}>${error?.status === 404 && html`<${Near} name=${name} />
      <p>If it was deleted, the trash or a backup may still have it. <button onClick=${() => setRestores(true)}>Restore it…</button></p>`}<//>${restore}`;
  }
  const isErased = (r) => erasures.isErased(r) || BigInt(r.offset) < BigInt(t.partitions[r.partition]?.startOffset ?? 0);
  const list = {key: `${turn} ${erasures.reloads} ${t.topicId}`, topic: t, isErased, erase: t.erasable && !t.mirror && setErasing};
  const isPresence = t.settings?.['presence.enable']?.value === 'true';
  const isWritable = !t.mirror && !isPresence && !t.internal;
  const url = socketUrl(`v1/topics/${encodeURIComponent(name)}`);
  const replicas = t.replicationFactor;
  const tabs = [['records', 'Records', ''], ...(t.keyIndex ? [['rows', 'Rows', '/rows']] : []), ['partitions', 'Partitions', '/partitions'], ...(groups ? [['groups', groups.length > 0 || !isLoggedIn() ? `Groups ${groups.length}` : 'Groups', '/groups']] : []), ...(t.settings ? [['settings', 'Settings', '/settings']] : [])];
  return html`
    <div class="title"><div>${crumb}<h1 tabindex="-1" class="name"><${Text} of=${name} /></h1></div>${t.mirror && html`<p class="soft">A read-only mirror of <${Text} of=${t.mirror.sourceTopic} />${t.mirror.source && html` at <${Text} of=${t.mirror.source} />`}, by the link <a href=${linkAddress(t.mirror.link)}><${Text} of=${t.mirror.link} /></a>: <${Warn} when=${t.mirror.state !== 'copying'}>${t.mirror.state}<//>.</p>`}
      ${isPresence && html`<p class="soft">A presence topic. Only the broker writes to it, as clients enter and leave rooms.</p>`}
      <div class="actions">${isWritable && html`<button onClick=${() => setLike({})}>Write a record</button>`}<${KeyField} topic=${name} /></div></div>
    <${Facts} facts=${[['Records', recordCount(t)], ['Records/s', short(t.recordsInPerSecond)], ['Bytes/s', bytes(t.bytesInPerSecond)], ['Size', bytes(t.sizeBytes)], ['Retention', kept(t)], ['Partitions', `${t.partitionCount} × ${plural(replicas, 'replica')}`]]} />
    <p class="command socket"><span class="soft">WebSocket</span><code>${url}</code><${Copy} label="Copy URL" text=${url} /></p>
    <${Tabs} label="About this topic" current=${tab === 'timeline' ? 'records' : tab} tabs=${tabs.map(([id, label, rest]) => [id, label, topicAddress(name, rest)])} />
    <${Failed} error=${error || (hasList && isForbidden(unread) && unread)} again=${again} />
    ${tab === 'records' && isReady && html`<${Records} ...${list} query=${query} writeLike=${isWritable && setLike} />`}
    ${tab === 'rows' && isReady && html`<${Rows} ...${list} query=${query} />`}
    ${tab === 'timeline' && isReady && html`<${Timeline} ...${list} keyBase64=${query.get('key') ?? ''} />`}
    ${tab === 'partitions' && html`<${Partitions} topic=${t} query=${query} again=${again} />`}
    ${tab === 'groups' && groups && (groups.length ? html`<${GroupTable} groups=${groups} />` : html`<p class="empty">No group${isLoggedIn() && ' that you may see'} reads this topic.</p>`)}
    ${tab === 'settings' && t.settings && html`<${Settings} topic=${t} groups=${groups || []} again=${again} />`}
    ${erasing && html`<${OnDemand} file="erase" topic=${name} ...${erasing} close=${() => setErasing(null)} />`}
    ${like && !(like.id && isForbidden(unread)) && html`<${OnDemand} file="write" name=${name} partitions=${t.partitionCount} like=${like} close=${() => setLike(null)} />`}`;
}

/** What is written to each partition a second, from their ends in the last two answers. */
function useRates(topic) {
  const last = useRef({});
  if (last.current.topic !== topic) {
    const at = performance.now();
    const {ends, at: then} = last.current;
    const now = topic.partitions.map((p) => Number(p.endOffset));
    last.current = {topic, at, ends: now, rates: ends && now.map((end, i) => Math.max(0, end - ends[i]) * 1000 / (at - then))};
  }
  return last.current.rates;
}

function Partitions({topic, query, again}) {
  const [repair, setRepair] = useLinked(query, 'loss', (text) => /^\d+$/.test(text) && {partition: Number(text)});
  const {partitions} = topic;
  const rates = useRates(topic);
  const missing = partitions.filter((p) => p.inSyncReplicas.length < Math.max(p.replicas.length, topic.replicationFactor));
  const away = missing[0]?.replicas.find((n) => !missing[0].inSyncReplicas.includes(n));
  const [unserved, moreUnserved] = useFirst(partitions.filter((p) => p.error || (p.leader ?? null) === null), 10);
  const blocked = partitions.filter((p) => p.blockingTransaction);
  return html`<${Chart} title="Records per second" of="topic:${topic.name}" format=${short} height=${120} />
    <p class="soft lead">${missing.length ? html`${plural(missing.length, 'partition')} under-replicated. <a href="#/why?about=${away === undefined ? `topic+${encodeURIComponent(topic.name)}` : `node+${away}`}">Why</a>` : unserved.length === 0 && 'Every replica is in sync.'}</p>
    ${blocked.map((p) => html`<p class="note">Consumers with read_committed wait in partition ${p.partition} at ${count(p.lastStableOffset)}, for the transaction <${Text} of=${p.blockingTransaction.transactionalId || `of producer ${p.blockingTransaction.producerId}`} />${p.blockingTransaction.ageMs >= 0 && `, open for ${duration(p.blockingTransaction.ageMs)}`}. ${topic.mirror ? 'Only the source can end it.' : p.blockingTransaction.transactionalId ? html`<a href="#/transactions">Abort it…</a>`
      : html`<button class="quiet" onClick=${() => setRepair({partition: p.partition, startOffset: p.lastStableOffset})}>Abort it…</button>`}</p>`)}
    ${unserved.map((p) => html`<p class="note">Partition ${p.partition} is offline. <a href="#/why?about=partition+${topic.name}+${p.partition}">Why</a>
      <button class="quiet" onClick=${() => setRepair({partition: p.partition})}>Accept the loss…</button></p>`)}${moreUnserved}
    ${repair && html`<${OnDemand} file="repair" topic=${topic.name} ...${repair} close=${() => { setRepair(null); again(); }} />`}
    <${Table} rows=${partitions} id=${(p) => p.partition} columns=${[
      ['Partition', 'w6', (p) => p.partition],
      ['Leader', 'w6', (p) => p.leader ?? html`<${Warn}>none<//>`],
      ['In-sync replicas', '', (p) => html`${p.inSyncReplicas.join(', ')}${p.inSyncReplicas.length < p.replicas.length && html` <${Warn}>without ${p.replicas.filter((r) => !p.inSyncReplicas.includes(r)).join(', ')}<//>`}${p.error && html` <${Warn}>${p.error.name}<//>`}`],
      ...partitions.some((p) => p.boundary) ? [['Split from', 'p3', (p) => p.boundary ? `partition ${p.parent} at ${count(p.boundary)}` : ' ']] : [],
      ['Start offset', 'num wide p3', (p) => count(p.startOffset)],
      ['End offset', 'num wide p2', (p) => count(p.endOffset)],
      ['Size', 'num p3', (p) => bytes(p.sizeBytes)],
      ['Records/s', 'num p2', (p) => rates ? short(rates[p.partition]) : ' '],
      ['Bytes in/s', 'num p3', (p) => bytes(p.bytesInPerSecond)],
      ['Bytes out/s', 'num p3', (p) => bytes(p.bytesOutPerSecond)],
    ]} />`;
}
