// Saving the records that a search finds, as JSON Lines or CSV.
import {html, useEffect, useRef, useState, Dialog, Failed, Text, useSubmit} from './ui.js';
import {bytes, count, plural, short} from './format.js';
import {pieces, read} from './search.js';
import {asSaved, isCut, plain, withBinary} from './value.js';

/** @typedef {Record<string, any>} Json */
/** @typedef {{label: string, extension: string, type: string, head: string, isLoadable?: boolean, line: (shown: Json, stored: Json) => string}} Format */

const MAX_RECORDS = 10000;
const MAX_BYTES = 50e6;
/** Records are completed so many at a time, which bounds what is read beyond the limit in bytes. */
const STEP = 50;
const COLUMNS = ['partition', 'offset', 'timestamp', 'key', 'value', 'headers', 'keyFormat', 'valueFormat', 'keySchemaError', 'schemaError'];

/**
 * A cell of CSV. Spreadsheets run what begins like a formula, unless an apostrophe is before it.
 * @param {string} text
 */
const cell = (text) => `"${/^(\s*[=+\-@＝＋－＠]|[\t\r\n])/.test(text) ? '\'' : ''}${text.replaceAll('"', '""')}"`;

/**
 * @param {Json} record
 * @param {'key' | 'value'} part
 */
const formatOf = (record, part) => record[`${part}Base64`] !== undefined ? 'base64' : record[part] === null ? 'null'
  : record[part === 'key' ? 'isKeyDecoded' : 'isValueDecoded'] ? 'schema' : 'text';

/**
 * CSV as spreadsheets want it: without the byte-order mark, Excel does not read UTF-8.
 * @param {string} label
 * @param {string} separator
 * @returns {Format}
 */
function csv(label, separator) {
  const row = (/** @type {string[]} */ cells) => `${cells.map(cell).join(separator)}\r\n`;
  const line = (/** @type {Json} */ r) => row([String(r.partition), r.offset, new Date(Number(r.timestampMs)).toJSON() ?? r.timestampMs,
    r.keyBase64 ?? r.key ?? '', r.valueBase64 ?? r.value ?? '', r.headers.length ? JSON.stringify(r.headers) : '', formatOf(r, 'key'), formatOf(r, 'value'),
    r.keySchemaError ?? '', r.schemaError ?? '']);
  return {label, extension: 'csv', type: 'text/csv', head: `\ufeff${row(COLUMNS)}`, line};
}

/** @type {Format[]} */
const FORMATS = [
  {label: 'JSON Lines', extension: 'jsonl', type: 'application/jsonl', head: '', isLoadable: true, line: (shown, stored) => `${asSaved(stored, shown)}\n`},
  csv('CSV', ','),
  csv('CSV with semicolons', ';'),
];

/**
 * The found records in full: a search cuts long ones, and decodes all. Those that were deleted meanwhile are left out.
 * @param {string} topic
 * @param {Json[]} found
 * @param {boolean} decodes
 */
async function complete(topic, found, decodes) {
  const lacks = (/** @type {Json} */ r) => isCut(r) || (!decodes && (r.schemaId || r.keySchemaId || r.schemaError || r.keySchemaError));
  let left = found.filter(lacks).sort((a, b) => Number(BigInt(a.offset) - BigInt(b.offset)));
  const whole = new Map();
  while (left.length > 0) {
    const [first] = left;
    const near = left.filter((r) => r.partition === first.partition).map((r) => Number(BigInt(r.offset) - BigInt(first.offset)));
    const max = Math.max(...near.filter((distance) => distance < 1000)) + 1;
    const {records} = await read(topic, first.partition, first.offset, max, decodes ? 'schema' : 'none').catch((error) => {
      if (error.name !== 'OFFSET_OUT_OF_RANGE') throw error;
      return {records: []};
    });
    const wanted = new Set(left.map((r) => r.id));
    records.filter((r) => wanted.has(r.id)).forEach((r) => whole.set(r.id, r));
    left = left.filter((r) => r !== first && !whole.has(r.id));
  }
  return found.map((r) => lacks(r) ? whole.get(r.id) : r).filter(Boolean);
}

/**
 * Collects the file.
 * @param {{topic: string, url: string, format: Format, decodes: boolean, signal: {stopped: boolean}}} wish
 * @param {(text: string) => void} progress
 * @returns {Promise<{parts: string[], notes: string[]}>} one part for each record; the notes say what the file lacks
 */
async function collect({topic, url, format, decodes, signal}, progress) {
  /** @type {string[]} */
  const parts = [];
  const notes = new Set();
  let size = 0;
  let scanned = 0;
  const full = () => ({parts, notes: [...notes, 'The limit was reached, and there are more. Narrow the search to get them.']});
  for await (const piece of pieces(url, '', Infinity, signal)) {
    piece.missing.forEach((/** @type {Json} */ m) => notes.add(`Partition ${m.partition} was not searched: ${m.message}`));
    for (let at = 0; at < piece.records.length && !signal.stopped; at += STEP) {
      const found = piece.records.slice(at, at + STEP).map((/** @type {any} */ record) => plain(record));
      const shown = await complete(topic, found, decodes);
      const stored = new Map((decodes && format.isLoadable ? await complete(topic, found, false) : shown).map((r) => [r.id, r]));
      const records = shown.filter((r) => stored.has(r.id));
      if (records.length < found.length) notes.add('Some records were deleted during the download, and are omitted.');
      for (const record of records) {
        const part = format.line(withBinary(record), withBinary(stored.get(record.id)));
        size += new TextEncoder().encode(part).length;
        if (parts.length === MAX_RECORDS || size > MAX_BYTES) return full();
        parts.push(part);
      }
    }
    scanned += Number(piece.scannedRecords);
    progress(`Found ${count(parts.length)} in ${short(scanned)} records so far.`);
  }
  return {parts, notes: [...notes]};
}

/**
 * @param {string} name
 * @param {Blob} content
 */
function save(name, content) {
  const link = Object.assign(document.createElement('a'), {href: URL.createObjectURL(content), download: name});
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
}

/** @param {{topic: string, url: string, which: string, isNewestFirst: boolean, close: () => void}} props `url` is that of the search, and `which` says it in words */
export default function Download({topic, url, which, isNewestFirst, close}) {
  const [chosen, setChosen] = useState(0);
  const [decodes, setDecodes] = useState(true);
  const [state, setState] = useState({});
  const signal = useRef({stopped: false}).current;
  useEffect(() => () => { signal.stopped = true; }, []);
  const {submit, error} = useSubmit(async () => {
    const format = FORMATS[chosen];
    const progress = (/** @type {string} */ text) => setState({text, busy: true});
    progress('Searching.');
    const {parts, notes} = await collect({topic, url, format, decodes, signal}, progress).finally(() => setState({}));
    if (signal.stopped) return;
    const name = `${topic}.${format.extension}`;
    if (format.isLoadable && isNewestFirst) parts.reverse();
    if (parts.length > 0) save(name, new Blob([format.head, ...parts], {type: format.type}));
    setState({notes, text: parts.length > 0 ? `${name} has ${plural(parts.length, 'record')}.` : 'No record was found, so there is no file.'});
  });
  return html`<${Dialog} title="Download records" close=${close}><form class="stack" onSubmit=${submit}>
    <p><${Text} of=${which} />: up to ${count(MAX_RECORDS)} records or ${bytes(MAX_BYTES).replace('.0', '')}.</p>
    <label><span>Format</span><select value=${chosen} onChange=${(/** @type {any} */ e) => setChosen(Number(e.target.value))} autofocus>${FORMATS.map(({label}, i) => html`<option value=${i}>${label}</option>`)}</select>
      <small>Binary content is in Base64. ${FORMATS[chosen].isLoadable ? html`The file has the stored bytes, the oldest record first, so <code>millrace produce --input records</code> can write them again.`
        : 'Cells that look like formulas are prefixed with an apostrophe. Use semicolons if your decimal separator is a comma.'}</small></label>
    <label class="check"><input type="checkbox" checked=${decodes} onChange=${() => setDecodes(!decodes)} />Decode with the schema registry</label>
    <p class="effect" role="status">${state.text}</p>${state.notes?.map((/** @type {string} */ note) => html`<p class="note"><${Text} of=${note} /></p>`)}
    <${Failed} error=${!state.busy && error} /><p class="actions"><button class="main" disabled=${state.busy}>Download</button></p></form><//>`;
}
