// The records of a topic: as they come, by time or offset, with a text; one of them opened.
import {html, useEffect, useRef, useState, useAnswer, Copy, Failed, More, OnDemand, Text, sayFailed, timelineAddress, topicAddress} from './ui.js';
import {later, request} from './api.js';
import {bytes, clock, count, instant, otherDay, plural, short} from './format.js';
import {follow} from './live.js';
import {fill, pieces, readOne} from './search.js';
import {asJson, decode, hex, oneLine, pretty, spacedHex, toRow, visible} from './value.js';

const ROWS = 200;
const PAGE = 50;
/** A search pauses after so many records. */
const SCANNED = 3e7;
/** So many pages are remembered for turning back. */
const TRAIL = 200;
const LOOK_MS = 2000;
const BEHIND_MS = 200;
const WAYS = [['live', 'Live'], ['newest', 'Newest'], ['timestamp', 'time', 'From a '], ['offset', 'offset', 'From an '], ['earliest', 'start', 'From the ']];

/**
 * Searches for a page, and tells it as it grows. A page lies between two places in all partitions, `older` and `newer`, from which
 * its neighbours are searched: so no record is left out or shown twice, whatever is written meanwhile. Returns where it began.
 * @param {string} url
 * @param {{from: string, next: string, isNewestFirst: boolean, trail?: object[]}} step `trail` has the pages that led here, the last one first
 * @param {{stopped: boolean}} signal
 * @param {(page: object) => void} progress
 */
async function search(url, {from, next, isNewestFirst, trail = []}, signal, progress) {
  const [onward, back] = from === 'newest' ? ['older', 'newer'] : ['newer', 'older'];
  const found = [];
  let scanned = 0;
  let start;
  for await (const piece of pieces(`${url}&from=${from}`, next, PAGE, signal)) {
    found.push(...piece.records.map((r) => toRow(r)));
    scanned += Number(piece.scannedRecords);
    start ??= piece.previous;
    const {done, missing} = piece;
    const over = done || found.length >= PAGE || scanned > SCANNED;
    progress({records: isNewestFirst === (onward === 'older') ? [...found] : found.toReversed(), scanned, reached: piece.reachedMs, busy: !over, over, done, missing, onward, [onward]: piece.next, [back]: start,
      trail, again: {from, next: start}});
    if (over) break;
  }
  return start;
}

/**
 * Follows the records that match from a search's cursor on, and leaves none out.
 * @param {string} url
 * @param {string} next
 * @param {() => boolean} wants
 * @param {(news: object) => void} add
 * @param {{stopped: boolean}} signal
 */
async function watch(url, next, wants, add, signal) {
  while (!signal.stopped) {
    let isBehind = false;
    if (wants()) {
      const piece = await request('GET', `${url}&from=earliest&limit=${ROWS}${parameters({next})}`).catch((error) => ({error}));
      if (signal.stopped) return;
      isBehind = !piece.error && !piece.done;
      add(piece.error ? {records: [], note: piece.error.message} : {records: piece.records.map((r) => toRow(r)).reverse(), isBehind});
      next = piece.next ?? next;
    }
    await new Promise((resolve) => { later(resolve, isBehind ? BEHIND_MS : LOOK_MS); });
  }
}

/**
 * The records with the mark of the gaps below the last one.
 * @type {(records: Record<string, any>[], gaps?: object[]) => Record<string, any>[]}
 */
const marked = (records, gaps = []) => gaps.length > 0 ? records.with(-1, {...records.at(-1), gaps}) : records;

/**
 * Whether a live list of all records ends before the oldest record of some partition.
 * @param {Record<string, any>[]} records
 * @param {Record<string, any>[]} partitions
 */
function hasOlder(records, partitions) {
  const oldest = new Map(partitions.map((p) => [p.partition, BigInt(p.endOffset ?? 0)]));
  records.filter((r) => BigInt(r.offset) < oldest.get(r.partition)).sort((a, b) => b.offset - a.offset).forEach((r) => oldest.set(r.partition, BigInt(r.offset)));
  return partitions.some((p) => oldest.get(p.partition) > BigInt(p.startOffset ?? 0));
}

/** @type {(fields: Record<string, string>) => string} */
const parameters = (fields) => Object.entries(fields).map(([name, value]) => value && `&${name}=${encodeURIComponent(value)}`).join('');

/** Keeps the search in the address, and its page in the history, where a reload finds both. */
function useAddress(name, fields, turn) {
  const own = useRef(location.hash);
  useEffect(() => {
    if (location.hash !== own.current) return; // somebody has just left
    const q = new URLSearchParams(Object.entries(fields).filter(([, v]) => v));
    history.replaceState(turn && {turn}, '', topicAddress(name, String(q) && `/records?${q}`));
    own.current = location.hash;
  }, [...Object.values(fields), turn]);
}

export function Records({topic, query, writeLike, isErased, erase}) {
  const {name} = topic;
  const [way, setWay] = useState(WAYS.some(([w]) => w === query.get('from')) ? query.get('from') : 'live');
  const [at, setAt] = useState({timestamp: '1 h ago', offset: '0', ...(query.get('at') && {[query.get('from')]: query.get('at')})});
  const [since, setSince] = useState(() => instant(at.timestamp));
  const [partition, setPartition] = useState(query.get('partition') || '');
  const [typed, setTyped] = useState(Object.fromEntries(['match', 'where', 'select'].map((field) => [field, query.get(field) || ''])));
  const [asked, setAsked] = useState(typed);
  const {match, where, select} = asked;
  const narrowed = match || where;
  const searchedKey = (/(?:^|\s)key:"([^"]+)"/.exec(match) ?? /^key:(.+)/.exec(match) ?? /\skey:(\S+)/.exec(match))?.[1];
  const [loaded, setState] = useState({records: [], busy: true});
  const state = {...loaded, records: loaded.records.filter((r) => !isErased(r))};
  const [live, setLive] = useState({});
  const [chosen, setOpen] = useState(null);
  const open = chosen && !isErased(chosen) ? chosen : null;
  const [paused, setPaused] = useState(false);
  const [turned, setTurned] = useState(history.state?.turn ?? null);
  const [downloads, setDownloads] = useState(false);
  const [held, setHeld] = useState(false);
  const table = useRef();
  const waiting = useRef([]);
  const now = useRef();
  const still = (held || !!open) && state.records.length > 0;
  now.current = {still, wants: !paused && !open};

  // While somebody is in the list, or reads one of them, its rows hold still, and new ones wait.
  const show = (records) => {
    waiting.current = records.concat(waiting.current).slice(0, ROWS);
    if (now.current.still) return;
    const fresh = waiting.current;
    waiting.current = [];
    setState((old) => {
      const seen = new Set(old.records.map((r) => r.id));
      const all = fresh.filter((r) => !seen.has(r.id) && seen.add(r.id)).concat(old.records);
      return {...old, busy: false, records: all.slice(0, ROWS), done: old.done && all.length < ROWS};
    });
  };
  const wants = () => now.current.wants;
  const add = ({records, gaps, ...how}) => {
    setLive({...how, sampled: gaps?.length > 0});
    if (records.length > 0 || !how.lost) show(marked(records, gaps));
  };
  const fillBelow = async (above) => {
    setPaused(true);
    const {records, gaps} = await fill(name, above.gaps, ROWS);
    setState((old) => ({...old, records: old.records.flatMap((r) => r === above ? marked([{...r, gaps: null}, ...records], gaps) : r)}));
  };
  useEffect(() => {
    const written = () => { setOpen(null); setHeld(false); };
    window.addEventListener('written', written);
    return () => window.removeEventListener('written', written);
  }, []);
  useEffect(() => { if (!still && waiting.current.length > 0) show([]); }, [still]);

  const from = way === 'timestamp' ? `timestamp:${since}` : way === 'offset' ? `offset:${at.offset || 0}` : way === 'live' ? 'newest' : way;
  const findWhole = `v1/topics/${encodeURIComponent(name)}/find?decode=schema&partition=${partition}${parameters({match, where})}`;
  const find = findWhole + parameters({select});
  const question = `${way} ${from} ${find}`;
  if (turned && turned.question !== question) setTurned(null);
  const turn = turned?.question === question ? turned : null;
  const isNewestFirst = from === 'newest';
  // The page that was left is searched as before: from its other end, records of equal or unordered times would make another one.
  const turnTo = (side) => {
    const [left] = state.trail;
    setOpen(null);
    setTurned(left && left.side !== side ? {question, ...left, trail: state.trail.slice(1)}
      : {question, from: side === 'older' ? 'newest' : 'earliest', next: state[side], trail: [{...state.again, side}, ...state.trail].slice(0, TRAIL)});
  };
  useEffect(() => {
    const signal = {stopped: false};
    const stop = () => { signal.stopped = true; };
    waiting.current = [];
    if (way === 'timestamp' && Number.isNaN(since)) {
      setState({records: [], busy: true});
      return stop;
    }
    if (way === 'live' && !narrowed && !select) {
      setState({records: [], busy: true});
      return follow(name, {partitions: topic.partitions.length, partition: partition === '' ? undefined : Number(partition), first: PAGE, wants}, add);
    }
    setState((old) => turn ? {...old, error: null, busy: true} : {records: old.records, busy: true});
    // A page stays until the next one has a record.
    const progress = (page) => setState((old) => turn && old.again && page.records.length === 0 && (page.done || page.busy)
      ? {...old, busy: page.busy, scanned: page.scanned, missing: page.missing, end: page.done && page.onward} : page);
    search(find, {from, next: '', ...turn, isNewestFirst}, signal, progress)
      .then((newest) => way === 'live' && watch(find, newest, wants, add, signal))
      .catch((error) => !signal.stopped && setState((old) => turn ? {...old, busy: false, error} : {records: [], error}));
    return stop;
  }, [question, turn]);

  // The address leads back to what is shown, so it can be sent to somebody.
  useAddress(name, {from: way === 'live' ? '' : way, at: way === 'timestamp' && since ? new Date(since).toISOString() : at[way] || '', partition, ...asked, open: open?.id || ''}, turn);
  useEffect(() => {
    const [p, offset] = (query.get('open') || '').split(':');
    if (!offset) return;
    readOne(name, Number(p), offset).then((r) => setOpen(toRow(r)), sayFailed);
  }, []);

  const step = (by) => {
    const i = state.records.findIndex((r) => r.id === open?.id);
    const next = state.records[i + by];
    if (!next || i < 0) return;
    setOpen(next);
    table.current?.querySelectorAll('.open')[i + by]?.focus();
  };
  const shut = () => {
    const row = table.current?.querySelector('.current .open');
    setOpen(null);
    row?.focus();
  };
  const keys = (e) => {
    if (e.key === 'Escape' && open) {
      shut();
      return;
    }
    if ((e.key !== 'ArrowDown' && e.key !== 'ArrowUp') || e.target.closest('input, pre')) return;
    e.preventDefault();
    const by = e.key === 'ArrowDown' ? 1 : -1;
    if (open) {
      step(by);
      return;
    }
    const all = [...table.current.querySelectorAll('.open')];
    all[Math.max(0, Math.min(all.length - 1, all.indexOf(document.activeElement) + by))]?.focus();
  };
  const ask = () => setAsked({match: typed.match.trim(), where: typed.where.trimEnd(), select: typed.select.trimEnd()});
  const setTime = (text) => {
    setAt({...at, timestamp: text});
    setSince(instant(text));
  };

  const liveStatus = () => {
    if (open) return 'Paused while a record is open';
    if (paused) return 'Paused';
    if (live.lost) return 'Resumes when this node is reachable';
    if (live.note) return oneLine(live.note);
    if (still) return 'Paused while you are in the list';
    if (live.isBehind) return 'Catching up with new records';
    if (live.sampled && topic.recordsInPerSecond > PAGE) return `A sample of ${short(topic.recordsInPerSecond)} per second`;
    if (state.records.some((r) => r.gaps)) return 'Showing new records, with gaps where they came too fast';
    return state.busy ? ' ' : 'Showing all new records';
  };
  const status = () => {
    if (state.error) return ' ';
    if (state.busy && narrowed) return `Searching, ${short(state.scanned || 0)} so far`;
    if (way === 'live') return liveStatus();
    if (way === 'timestamp' && !instant(at.timestamp)) return 'Enter a time such as 15:28, 2 h ago or 2026-12-18 15:28';
    if (state.end) return `No ${state.end} record${narrowed && ' matches'}`;
    return state.over ? `${plural(state.records.length, 'record')}${way === 'timestamp' && !turn ? ` from ${clock(since, true, false)} on` : ''}` : ' ';
  };
  const nothing = () => narrowed ? 'No matching records.' : way === 'live' ? 'No record yet. New records appear here as they arrive.' : way === 'newest' ? 'No record yet.' : 'No records after that point.';
  const isCut = narrowed || select ? !state.done : state.records.length > 0 && hasOlder(state.records, topic.partitions.filter((p) => partition === '' || p.partition === Number(partition)));
  // Newer records can always come, older ones cannot.
  const isOldest = state.end === 'older' || (state.done && state.onward === 'older') || (!turn && way === 'earliest');
  const pager = (label) => html`<nav class="actions pager" aria-label=${label}>${(isNewestFirst ? ['Newer', 'Older'] : ['Older', 'Newer']).map((side) => html`<button class="quiet" disabled=${!state.older || (side === 'Older' && isOldest)}
    onClick=${() => { turnTo(side.toLowerCase()); scrollTo(0, 0); }}>${side}</button>`)}</nav>`;
  const field = (id, label, example) => html`<label key=${id} class="grow"><span class=${id === 'match' ? 'hidden' : ''}>${label}</span><input type="search" name=${id} spellcheck=${false} value=${typed[id]} placeholder=${example}
    onInput=${({target: {value}}) => { setTyped({...typed, [id]: value}); if (!value) setAsked({...asked, [id]: ''}); }} /></label>`;
  const which = `The ${select && 'whole '}records${partition && ` of partition ${partition}`}${match && ` with "${match}"`}${where && ` where ${where}`}, from ${{timestamp: clock(since, true, false), offset: `offset ${at.offset || 0}`, earliest: 'the oldest'}[way] ?? 'the newest'} ${isNewestFirst ? 'back' : 'on'}`;
  return html`
    <form class="bar records-bar" onSubmit=${(e) => { e.preventDefault(); ask(); }}>
      <fieldset class="segments"><legend class="hidden">Which records</legend>${WAYS.map(([value, label, before]) => html`<label key=${value}><input type="radio" name="way" checked=${way === value} onChange=${() => { setWay(value); setSince(instant(at.timestamp)); setPaused(false); setOpen(null); }} /><span>${before && html`<b class="from">${before}</b>`}${label}</span></label>`)}</fieldset>
      ${way === 'timestamp' && html`<label key="time"><span class="hidden">Time</span><input class="offset" value=${at.timestamp} aria-invalid=${!instant(at.timestamp)} onInput=${(e) => setTime(e.target.value)} /></label>`}
      ${way === 'offset' && html`<label key="offset"><span class="hidden">Offset</span><input class="offset" inputmode="numeric" value=${at.offset} onInput=${(e) => setAt({...at, offset: e.target.value.replace(/\D/g, '')})} /></label>`}
      <label key="partition"><span class="hidden">Partition</span><select value=${partition} onChange=${(e) => setPartition(e.target.value)}><option value="">All partitions</option>${topic.partitions.map((p) => html`<option value=${p.partition}>Partition ${p.partition}</option>`)}</select></label>
      ${field('match', 'Search in key, value or headers', 'Text or from:FRA')}
      <button>Search</button>
      <div class="bar query">${field('where', 'Where', "key = 'PHX' AND value.delay > 15")}${field('select', 'Select', 'delay,gate.name')}</div>
    </form>
    <div class="status-line">${way === 'live' && html`<button class="quiet pause" disabled=${!!open} onClick=${() => setPaused(!paused)}>${paused ? 'Resume' : 'Pause'}</button>`}<span role="status">${status()}</span>${way !== 'live' && pager('Pages')}<button class="quiet" onClick=${() => { ask(); setDownloads(true); }}>Download…</button></div>
    ${downloads && html`<${OnDemand} file="download" topic=${name} url="${findWhole}&from=${from}" which=${which} isNewestFirst=${isNewestFirst} close=${() => setDownloads(false)} />`}
    ${searchedKey && topic.keyHistory && html`<p class="note">A search scans the whole topic. The <a href=${timelineAddress(name, new TextEncoder().encode(searchedKey))}>timeline of <${Text} of=${searchedKey} /></a> uses its index.</p>`}
    <${Failed} error=${state.error} />${state.missing?.map((m) => html`<p class="note">Partition ${m.partition} was not searched: <${Text} of=${m.message} /></p>`)}
    ${state.records.some((r) => r.erased) && html`<p class="soft">A marker tells consumers of an erasure. An erased key leaves one in each partition. Markers and erased records still count in the topic's total.</p>`}
    <div class="split ${open ? 'opened' : ''}" onKeyDown=${keys}>
      <div class="rows">
        <table class="records" ref=${table} onMouseEnter=${() => setHeld(true)} onMouseLeave=${() => setHeld(false)} onFocusIn=${() => setHeld(true)} onFocusOut=${() => setHeld(false)}><thead><tr><th class="time">Time</th><th class="num part p2">Part.</th><th class="num offset p2">Offset</th><th class="rkey ${keyWidth(state.records)}">Key</th><th>Value</th><th class="num size p3">Size</th></tr></thead>
          <tbody>${state.records.map((r, i) => html`<${Row} key=${i} topic=${name} record=${r} current=${open?.id === r.id} choose=${setOpen} fill=${() => fillBelow(r).catch(sayFailed)} />`)}</tbody></table>
        ${way === 'live' && !state.busy && !state.error && isCut && html`<${More} label="Page through all" more=${() => setWay('newest')}>${narrowed ? 'Older records may match too.' : 'Older records are not shown.'}<//>`}
        ${!state.busy && !state.error && state.records.length === 0 && (state.done || !narrowed) && html`<p class="empty">${nothing()}</p>`}
        ${state.over && !state.busy && !state.done && !state.end && state.records.length < PAGE && way !== 'live' && html`<${More} label="Search further" more=${() => turnTo(state.onward)}>Searched ${short(state.scanned)} records, as far as ${clock(state.reached, true, false)}.<//>`}
        ${way !== 'live' && state.records.length > 15 && pager('Pages, below the list')}
      </div>
      ${open && html`<${Opened} key=${open.id} record=${select ? {...open, isCut: true} : open} topic=${name} step=${step} close=${shut} writeLike=${writeLike} erase=${!topic.keyIndex && !topic.compact && !open.erased && erase} />`}
    </div>`;
}

/**
 * The class for the width of the keys. It has few steps, so that a live list rarely moves.
 * @param {{keyLine: ?string}[]} records
 */
function keyWidth(records) {
  const longest = Math.max(0, ...records.map((r) => r.keyLine?.length ?? 0));
  return longest > 36 ? 'longest' : longest > 12 ? 'long' : '';
}

/** A longer key does not fit into the address of a request. */
const MAX_LINKED_KEY_BYTES = 1024;

/**
 * A link to the timeline of a record's key; the fallback if it has no key, or one that is too long.
 * @param {{topic: string, record: Record<string, any>, children: unknown, fallback?: unknown, tabindex?: number}} props
 */
export function KeyLink({topic, record, children, fallback = null, tabindex}) {
  const key = decode(record, 'key');
  if (!key.size || key.size > MAX_LINKED_KEY_BYTES || record.keyBytes) return fallback;
  return html`<a href=${timelineAddress(topic, key.bytes)} tabindex=${tabindex} onClick=${(e) => e.stopPropagation()}>${children}</a>`;
}

/**
 * The beginning of a record's value.
 * @param {{record: Record<string, any>}} props
 */
export const ValueLine = ({record: r}) => html`<bdi>${r.erased ? html`<i>${r.erased.offset ? `marker: offset ${r.erased.offset} is erased` : 'marker: a key is erased'}</i>` : r.kind === 'null' ? html`<i>deleted</i>` : r.kind === 'bytes' ? html`<i>bytes</i> ${r.line}` : r.line}</bdi>`;

/**
 * A record's time, with its date unless that is today.
 * @param {{ms: string}} props
 */
export const Time = ({ms}) => html`${otherDay(ms) && html`<span class="day">${otherDay(ms)} </span>`}${clock(ms)}`;

/** @param {{gaps: {from: string, to: string}[], load: () => void}} props */
const Gap = ({gaps, load}) => html`<tr class="gap"><td colspan="3">Up to ${plural(gaps.reduce((sum, gap) => sum + (gap.to - gap.from), 0), 'record')} not shown. <button class="quiet tight" onClick=${load}>Load them</button></td></tr>`;

const Row = ({topic, record: r, current, choose, fill: load}) => html`<tr class=${current ? 'current' : ''} onClick=${() => choose(r)}>
  <td class="time"><button class="open"><${Time} ms=${r.timestampMs} /><span class="hidden">, partition ${r.partition}, offset ${r.offset}</span></button></td><td class="num part p2">${r.partition}</td><td class="num offset p2">${r.offset}</td>
  <td class="rkey" title=${r.keyLine}><bdi><${KeyLink} topic=${topic} record=${r} tabindex=${-1} fallback=${r.keyLine ?? html`<i>none</i>`}>${r.keyLine}<//></bdi></td><td class="value"><${ValueLine} record=${r} /></td><td class="num size p3">${bytes(r.size)}</td></tr>${r.gaps && html`<${Gap} gaps=${r.gaps} load=${load} />`}`;

/** Longer values are shown so far, until somebody asks for the rest. */
const SHOWN = 50000;

/**
 * A key or a header's value, up to that length.
 * @param {object} of the record or header
 * @param {string} part
 */
function inFull(of, part) {
  const {kind, text, bytes: all} = decode(of, part);
  return kind === 'null' ? html`<i>none</i>` : kind === 'bytes' ? html`<i>bytes</i> ${spacedHex(all.slice(0, SHOWN))}${all.length > SHOWN && ' …'}` : html`<bdi>${oneLine(text, SHOWN)}</bdi>`;
}

/**
 * A schema by its subject and version; by its id while those are not known. An id can belong to several subjects.
 * @param {{id: number, topic: string}} props
 */
function SchemaName({id, topic}) {
  const {answer = []} = useAnswer(`registry/schemas/ids/${id}/versions?deleted=true`);
  const own = answer.find((each) => each.subject === `${topic}-value`);
  const found = own ?? answer[0];
  return html`${!own && `schema id ${id}${found ? ', as in ' : ''}`}${found && html`<${Text} of=${found.subject} />, version ${found.version}`}`;
}

function Opened({record, topic, step, close, writeLike, erase}) {
  const [whole, setWhole] = useState(record.isCut ? null : record);
  const [shape, setShape] = useState('');
  const [all, setAll] = useState(false);
  const head = useRef();
  useEffect(() => {
    let over = false;
    if (record.isCut) readOne(topic, record.partition, record.offset).then((r) => !over && setWhole(r), sayFailed);
    if (matchMedia('(max-width: 900px)').matches) head.current.focus();
    return () => { over = true; };
  }, []);
  const r = whole || record;
  const schemaId = r.valueSchemaId ?? r.schemaId;
  const trace = r.headers.find((h) => h.name === 'traceparent')?.value?.split('-')[1];
  const {traceUrl} = document.body.dataset;
  const v = decode(r);
  const isJson = v.json;
  const shapes = [...(isJson ? [['json', 'JSON']] : []), ...(v.text !== undefined ? [['text', 'Text']] : []), ['hex', 'Hex']];
  const chosen = shapes.some(([s]) => s === shape) ? shape : shapes[0][0];
  const most = all ? Infinity : SHOWN;
  // Hex is of the bytes in the log, which a decoded record does not have.
  const needsStored = chosen === 'hex' && Boolean(r.storedBytes || r.isValueDecoded);
  const {answer: stored, error: unread} = useAnswer(needsStored && r.id, 0, () => readOne(topic, r.partition, r.offset, 'none'));
  const raw = needsStored ? stored && decode(stored) : v;
  const content = () => chosen === 'json' ? pretty(v.text, most).map(([kind, text]) => kind ? html`<span class=${kind}>${visible(text)}</span>` : text)
    : chosen === 'text' ? visible(v.text.slice(0, most)) : raw && hex(raw.bytes, all ? Infinity : undefined);
  return html`<aside class="opened-record" aria-label="Record">
    <header><h2 ref=${head} tabindex="-1">Partition ${r.partition}, offset ${count(r.offset)}</h2>
      <button class="quiet" aria-label="Record above" onClick=${() => step(-1)}>↑</button><button class="quiet" aria-label="Record below" onClick=${() => step(1)}>↓</button><button class="quiet" aria-label="Close" onClick=${close}>✕</button></header>
    <p class="soft">${clock(r.timestampMs, true)}</p>
    <p class="actions">${whole && html`<${Copy} label="Copy as JSON" text=${() => asJson(r)} /><${Copy} label="Copy value" text=${() => v.text ?? r.valueBase64 ?? ''} />`}<${Copy} label="Copy link" text=${() => location.href} />${writeLike && !r.erased && html`<button onClick=${() => writeLike(r)}>Write one like it</button>`}${erase && html`<button onClick=${() => erase({target: {partition: r.partition, offset: r.offset}})}>Erase…</button>`}</p>
    <div class="value-head"><h3>Key</h3><${KeyLink} topic=${topic} record=${r}>Timeline<//></div><pre class="one">${inFull(r, 'key')}</pre>
    <div class="value-head"><h3>Headers</h3>${trace && traceUrl && html`<a href=${traceUrl.replace('{traceId}', encodeURIComponent(trace))} target="_blank" rel="noreferrer">Open trace</a>`}</div>${r.headers.length === 0 ? html`<p class="soft">none</p>` : html`<dl class="headers">${r.headers.map((h) => html`<div><dt><${Text} of=${h.name} /></dt><dd>${inFull(h, 'value')}</dd></div>`)}</dl>`}
    <div class="value-head"><h3>Value</h3><span class="soft">${v.kind === 'null' ? '' : bytes(r.storedBytes ?? r.size ?? v.size)}${schemaId ? html`, <${SchemaName} key=${schemaId} id=${schemaId} topic=${topic} />` : ''}</span>
      ${v.kind !== 'null' && html`<fieldset class="segments small"><legend class="hidden">Show the value as</legend>${shapes.map(([s, label]) => html`<label key=${s}><input type="radio" name="shape" checked=${s === chosen} onChange=${() => setShape(s)} /><span>${label}</span></label>`)}</fieldset>`}</div>
    ${r.schemaError && html`<p class="note"><${Text} of=${r.schemaError} /></p>`}
    ${v.kind === 'null' ? html`<p>${r.erased ? `A marker: ${r.erased.offset ? `the record at offset ${r.erased.offset} is` : 'the earlier records of a key are'} erased.` : 'No value (a tombstone): the key is deleted.'}</p>` : html`<pre class="whole" tabindex="0" aria-label="Value"><bdi>${content()}</bdi></pre>`}
    ${!whole && html`<p class="soft">Loading the rest.</p>`}
    <${Failed} error=${needsStored && unread} />
    ${whole && !all && raw?.size > (chosen === 'hex' ? 4096 : SHOWN) && html`<p class="more"><button onClick=${() => setAll(true)}>Show all ${bytes(raw.size)}</button></p>`}
  </aside>`;
}
