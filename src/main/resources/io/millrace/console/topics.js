// All topics: the server finds and sorts them.
import {html, useEffect, useState, useSteady, Awaited, Failed, Missing, More, OnDemand, Table, TopicLink, Warn} from './ui.js';
import {kept, recordCount, useTopics} from './answers.js';
import {isLoggedIn} from './api.js';
import {CreateTopic} from './create.js';
import {bytes, count, plural, short} from './format.js';

const COLUMNS = [
  ['Topic', '', (t) => html`<${TopicLink} name=${t.name} />${t.underReplicated > 0 && html` <${Warn}>${count(t.underReplicated)} under-replicated<//>`}`, 'name'],
  ['Partitions', 'num p2 w8', (t) => count(t.partitionCount), 'partitionCount'],
  ['Records', 'num wide p2', recordCount],
  ['Records/s', 'num', (t) => short(t.recordsInPerSecond), 'recordsInPerSecond'],
  ['Bytes/s', 'num p3', (t) => bytes(t.bytesInPerSecond), 'bytesInPerSecond'],
  ['Size', 'num', (t) => bytes(t.sizeBytes), 'sizeBytes'],
  ['Retention', 'num p2 w12', (t) => kept(t)],
];

export default function Topics({query}) {
  const [search, setSearch] = useState(query.get('search') || '');
  const [sort, setSort] = useState('-recordsInPerSecond');
  const [internal, setInternal] = useState(false);
  const [limit, setLimit] = useState(100);
  const [create, setCreate] = useState(false);
  const [restore, setRestore] = useState(false);
  const {answer, error, stale} = useTopics({search, sort, limit, internal, records: true}, 5000);
  useEffect(() => { history.replaceState(null, '', `#/topics${search && `?search=${encodeURIComponent(search)}`}`); }, [search]);
  const rows = useSteady(stale ? undefined : answer?.topics, `${sort} ${search} ${internal}`) || answer?.topics;
  if (!answer && !error) return html`<${Awaited} title="Topics" />`;
  return html`
    <div class="title"><h1 tabindex="-1">Topics</h1><p class="actions"><button onClick=${() => setRestore(true)}>Restore a topic…</button><button class="main" onClick=${() => setCreate(true)}>Create a topic</button></p></div>
    <div class="bar"><label class="grow"><span>Search</span><input type="search" value=${search} placeholder="airport FRA" onInput=${(e) => { setSearch(e.target.value); setLimit(100); }} /></label>
      <label class="check"><input type="checkbox" checked=${internal} onChange=${(e) => setInternal(e.target.checked)} />Show internal topics</label>
      <span class="found" role="status">${answer ? plural(answer.count, 'topic') : ' '}</span></div>
    <${Failed} error=${error} /><${Missing} nodes=${answer?.missing} />
    ${answer?.count === 0 ? html`<p class="empty">${search ? html`No topic has “${search}” in its name. <button onClick=${() => setSearch('')}>Show all</button>` : html`There is no topic ${isLoggedIn() ? 'that you may see' : 'yet'}. You can also create one with <code>millrace topic create NAME</code>.`}</p>` : answer && html`
    <${Table} rows=${rows} columns=${COLUMNS} sort=${sort} set=${(value) => { setSort(value); setLimit(100); }} />
    ${answer.count > answer.topics.length && html`<${More} label="Show 200 more" more=${() => setLimit(limit + 200)}>${answer.topics.length} of ${count(answer.count)} shown.<//>`}`}
    ${restore && html`<${OnDemand} file="restore" close=${() => setRestore(false)} />`}
    ${create && html`<${CreateTopic} close=${() => setCreate(false)} />`}`;
}
