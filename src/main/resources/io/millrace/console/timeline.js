// The timeline of one key: its records from all partitions, the newest first. New ones arrive at the top.
import {html, useEffect, useRef, useState, Failed, More, Text, recordAddress, timelineAddress, topicAddress} from './ui.js';
import {later, request} from './api.js';
import {bytes, plural} from './format.js';
import {Time, ValueLine} from './records.js';
import {decode, toRow} from './value.js';

/**
 * @typedef {Record<string, any>} Json
 * @typedef {{rows: Json[], gaps: Json[], older: string}} Page `older` is the cursor below its rows
 * @typedef {{pages: Page[], isBusy: boolean, hasOlder: boolean, error?: unknown}} State
 */

const LOOK_MS = 1000;
/** New records push the oldest pages out beyond this number, or beyond what the user has loaded. */
const ROWS = 500;
/** @type {State} */
const LOADING = {pages: [], isBusy: true, hasOlder: true};

/** @type {(pages: Page[]) => Json[]} */
const rowsOf = (pages) => pages.flatMap((page) => page.rows);

/**
 * Reads the newest page, and then follows the key until `stop` is called.
 * @param {string} url
 * @param {(state: State) => void} show
 */
function follow(url, show) {
  let state = LOADING;
  let newer = '';
  let older = '';
  let most = ROWS;
  let isOver = false;
  let cancel = () => {};
  const set = (/** @type {Partial<State>} */ change) => {
    state = {...state, error: null, ...change};
    if (!isOver) show(state);
  };
  const isEmpty = (/** @type {Json} */ page) => page.records.length + page.gaps.length === 0;
  const rows = (/** @type {Json} */ page) => page.records.map((/** @type {Json} */ record) => toRow(record));

  const loadOlder = async () => {
    set({isBusy: true});
    try {
      let page;
      do {
        page = await request('GET', older ? `${url}&before=${older}` : url);
        newer ||= page.previous;
        older = page.next;
      } while (page.more && isEmpty(page) && !isOver);
      set({isBusy: false, hasOlder: page.more, pages: [...state.pages, {rows: rows(page), gaps: page.gaps, older}]});
      most = Math.max(most, rowsOf(state.pages).length + ROWS);
    } catch (error) {
      set({isBusy: false, error});
    }
  };

  const addNewer = (/** @type {Json} */ page) => {
    const pages = [{rows: rows(page).reverse(), gaps: page.gaps, older: page.previous}, ...state.pages];
    let {hasOlder} = state;
    while (!state.isBusy && rowsOf(pages).length > most) {
      pages.pop();
      ({older} = pages[pages.length - 1]);
      hasOlder = true;
    }
    set({pages, hasOlder});
  };

  const look = async () => {
    try {
      if (newer) {
        const page = await request('GET', `${url}&after=${newer}&limit=${ROWS}`);
        newer = page.next;
        if (!isEmpty(page)) addNewer(page);
        else if (state.error) set({});
      } else {
        await loadOlder();
      }
    } catch (error) {
      set({error});
    }
    if (!isOver) cancel = later(look, state.error ? 2 * LOOK_MS : LOOK_MS);
  };
  look();
  return {loadOlder, stop: () => { isOver = true; cancel(); }};
}

/**
 * A field that opens the timeline of a typed key.
 * @param {{topic: string}} props
 */
export function KeyField({topic}) {
  const [key, setKey] = useState('');
  const open = (/** @type {Event} */ event) => {
    event.preventDefault();
    location.hash = timelineAddress(topic, new TextEncoder().encode(key));
  };
  return html`<form class="key-field" onSubmit=${open}><input type="search" name="timeline" aria-label="Key" placeholder="Key" required maxlength="1024" spellcheck=${false} autocapitalize="off"
    value=${key} onInput=${(/** @type {any} */ e) => setKey(e.target.value)} /><button>Open timeline</button></form>`;
}

/**
 * The key of an address as a record has it: as text if it is UTF-8, which then also names the forms that a key schema gives it.
 * @param {string} keyBase64
 * @returns {Json}
 */
function keyOf(keyBase64) {
  if (!/^([A-Za-z\d+/]{4})*([A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/.test(keyBase64)) return {key: keyBase64};
  const key = new TextDecoder('utf-8', {ignoreBOM: true}).decode(decode({keyBase64}, 'key').bytes);
  return key.includes('\ufffd') ? {keyBase64} : {key};
}

/** @param {{topic: Json, keyBase64: string, isErased: (row: Json) => boolean, erase?: (what: Json) => void}} props */
export function Timeline({topic: {name, keyHistory, compact}, keyBase64, isErased, erase}) {
  const [state, setState] = useState(LOADING);
  const reader = useRef();
  useEffect(() => {
    reader.current = follow(`v1/topics/${encodeURIComponent(name)}/history/${encodeURIComponent(keyBase64)}?encoding=base64&decode=schema`, setState);
    return reader.current.stop;
  }, []);
  const {pages, isBusy, hasOlder, error} = /** @type {State} */ (state);
  const rows = rowsOf(pages).filter((row) => !isErased(row));
  const key = decode(rows[0] ?? keyOf(keyBase64), 'key').line;
  const status = isBusy ? 'Searching' : `${plural(rows.length, 'record')}${hasOlder ? ' so far' : ''}. New ones appear at the top.`;
  return html`
    <h2 class="timeline">Timeline of <${Text} of=${key} /></h2>
    <div class="status-line"><span role="status">${status}</span>
      ${erase && rows.length > 0 && html`<button class="quiet" onClick=${() => erase({target: keyOf(keyBase64), keyLine: key})}>Erase this key…</button>`}<a href=${topicAddress(name)}>All keys</a></div>
    <${Failed} error=${error} />
    ${compact && html`<p class="note">This topic is compacted, so the earlier records of a key may be gone.</p>`}
    ${keyHistory === false && html`<p class="soft">This topic has no key history index, so the timeline scans it. Set key.history.enable to make it fast.</p>`}
    ${pages.flatMap((page) => page.gaps).map((gap) => html`<p class="note">Partition ${gap.partition} could not be searched from offset ${gap.fromOffset} to ${gap.toOffset} (${gap.cause}).</p>`)}
    <table class="records"><thead><tr><th class="time">Time</th><th class="num part p2">Part.</th><th class="num offset p2">Offset</th><th>Value</th><th class="num size p3">Size</th></tr></thead>
      <tbody>${rows.map((r) => html`<tr key=${r.id}>
        <td class="time"><a href=${recordAddress(name, r.partition, r.offset)}><${Time} ms=${r.timestampMs} /><span class="hidden">, partition ${r.partition}, offset ${r.offset}</span></a></td>
        <td class="num part p2">${r.partition}</td><td class="num offset p2">${r.offset}</td>
        <td class="value"><${ValueLine} record=${r} /></td><td class="num size p3">${bytes(r.size)}</td></tr>`)}</tbody></table>
    ${!hasOlder && rows.length === 0 && html`<p class="empty">No record has the key "<span class="one"><${Text} of=${key} /></span>". Case and spaces must match.</p>`}
    ${hasOlder && pages.length > 0 && html`<${More} label="Older" disabled=${isBusy} more=${() => reader.current.loadOlder()} />`}`;
}
