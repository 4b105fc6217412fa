// The current rows of a table, in the order of their keys, page by page.
import {html, useEffect, useState, useAnswer, Failed, recordAddress, topicAddress} from './ui.js';
import {request} from './api.js';
import {bytes, clock, plural} from './format.js';
import {KeyLink, ValueLine} from './records.js';
import {toRow} from './value.js';

/** @typedef {Record<string, any>} Json */

const REFRESH_MS = 5000;

/**
 * Reads a page, and continues past empty ones.
 * @param {string} url
 */
async function readPage(url) {
  const [first] = url.split('&after=');
  let page = await request('GET', url);
  while (page.more && page.rows.length === 0) page = await request('GET', `${first}&after=${page.next}`);
  return {...page, rows: page.rows.map((/** @type {Json} */ row) => toRow(row))};
}

/** @param {{topic: Json, query: URLSearchParams, isErased: (row: Json) => boolean}} props */
export function Rows({topic: {name}, query, isErased}) {
  const [typed, setTyped] = useState(query.get('prefix') ?? '');
  // The cursors are those of the pages that led here, and of this one.
  const [{prefix, cursors}, setAsked] = useState({prefix: typed, cursors: history.state?.cursors ?? []});
  const url = `v1/topics/${encodeURIComponent(name)}/rows?decode=schema&prefix=${encodeURIComponent(prefix)}${cursors.length > 0 ? `&after=${cursors.at(-1)}` : ''}`;
  const {answer, error, stale, again} = useAnswer(url, REFRESH_MS, readPage);
  useEffect(() => history.replaceState({cursors}, '', topicAddress(name, `/rows${prefix && `?prefix=${encodeURIComponent(prefix)}`}`)), [prefix, cursors]);
  const list = (/** @type {string} */ text) => setAsked({prefix: text, cursors: []});
  /** @type {Json[]} */
  const rows = answer && !(stale && error) ? answer.rows.filter((/** @type {Json} */ row) => !isErased(row)) : [];
  return html`
    <form class="bar records-bar" onSubmit=${(/** @type {Event} */ e) => { e.preventDefault(); list(typed); }}>
      <label class="grow"><span>Key prefix</span><input type="search" name="prefix" spellcheck=${false} autocapitalize="off" value=${typed} placeholder="All keys"
        onInput=${(/** @type {any} */ {target: {value}}) => { setTyped(value); if (!value) list(''); }} /></label>
      <button>List</button>
    </form>
    <div class="status-line"><span role="status">${stale ? ' ' : `Page ${cursors.length + 1}, ${plural(rows.length, 'row')}`}</span>
      <nav class="actions pager" aria-label="Pages">
        <button class="quiet" disabled=${cursors.length === 0} onClick=${() => setAsked({prefix, cursors: cursors.slice(0, -1)})}>Previous</button>
        <button class="quiet" disabled=${stale || !answer?.more} onClick=${() => setAsked({prefix, cursors: [...cursors, answer.next]})}>Next</button></nav></div>
    <${Failed} error=${error} again=${again} />
    <table class="records"><thead><tr><th class="third">Key</th><th>Value</th><th class="w14 p2">Updated</th><th class="num size p3">Size</th></tr></thead>
      <tbody>${rows.map((r) => html`<tr key=${r.id}>
        <td><bdi><${KeyLink} topic=${name} record=${r} fallback=${r.keyLine}>${r.keyLine}<//></bdi></td>
        <td class="value"><${ValueLine} record=${r} /></td>
        <td class="p2"><a href=${recordAddress(name, r.partition, r.offset)}>${clock(r.timestampMs, true, false)}<span class="hidden">, partition ${r.partition}, offset ${r.offset}</span></a></td>
        <td class="num size p3">${bytes(r.size)}</td></tr>`)}</tbody></table>
    ${!stale && rows.length === 0 && html`<p class="empty">${cursors.length > 0 ? 'No further rows.' : prefix ? 'No key begins with this prefix. Case and spaces must match.' : 'No rows yet.'}</p>`}`;
}
