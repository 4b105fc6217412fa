// What people wrote, shown as what it is: text. Nothing here makes HTML, and no number of a record passes through a number of JavaScript.

/** What one would not see, or what would turn the line round. */
const HIDDEN = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u061c\u180e\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g;
const SIGNS = {'\n': '↵', '\t': '⇥'};
const LINE = 400;

/** A text whose hidden characters are signs; it keeps its lines. */
export const visible = (text) => text.replace(HIDDEN, (c) => `[${c.charCodeAt(0).toString(16)}]`);

/** The same on one line; an ellipsis shows where it is cut. */
export const oneLine = (text, most = LINE) => visible(text.slice(0, most)).replace(/[\n\t]/g, (c) => SIGNS[c]) + (text.length > most ? '…' : '');

const toHex = (b) => b.toString(16).padStart(2, '0');
/** @param {Uint8Array} bytes */
export const spacedHex = (bytes) => [...bytes].map(toHex).join(' ');
const sizeOf = (text) => new TextEncoder().encode(text).length;

function isJson(text) {
  if (!/^\s*[{[]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false; // a text that begins like JSON
  }
}

const fromBase64 = (text) => Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
/** @param {Uint8Array} bytes */
export const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

/** The key or value of a record: its kind (null, text or bytes), its size, its beginning on one line, and the whole. */
export function decode(record, part = 'value') {
  const base64 = record[`${part}Base64`];
  const text = record[part];
  if (base64 !== undefined) {
    return {
      kind: 'bytes',
      size: base64.length / 4 * 3 - (base64.endsWith('==') ? 2 : base64.endsWith('=') ? 1 : 0),
      line: spacedHex(fromBase64(base64.slice(0, 32))) + (base64.length > 32 ? ' …' : ''),
      get bytes() { return fromBase64(base64); },
    };
  }
  if (text === null || text === undefined) return {kind: 'null', size: 0, line: ''};
  return {kind: 'text', text, size: sizeOf(text), line: oneLine(text), get json() { return isJson(text); }, get bytes() { return new TextEncoder().encode(text); }};
}

/** A record whose key and value were decoded by a schema has them as texts, like all others. */
export function plain({keyJson, valueJson, ...record}, partition = record.partition) {
  if (keyJson !== undefined) Object.assign(record, {key: keyJson, isKeyDecoded: true});
  if (valueJson !== undefined) Object.assign(record, {value: valueJson, isValueDecoded: true});
  return {headers: [], ...record, partition, id: `${partition}:${record.offset}`};
}

const CUT = 1024;

/**
 * Whether a search has cut the key, the value or a header.
 * @param {Record<string, any>} record
 */
export const isCut = (record) => Boolean(record.keyBytes || record.valueBytes) || record.headers.some((h) => h.valueBytes);

/** A record as the list keeps it: of a long value only the beginning, as the rest is read when it is opened. */
export function toRow(received, partition) {
  const record = plain(received, partition);
  const key = decode(record, 'key');
  const {kind, size, line} = decode(record);
  return {
    ...record, kind, line,
    keyLine: key.kind === 'null' ? null : key.line,
    size: record.storedBytes ?? record.valueBytes ?? size,
    isCut: size * (kind === 'bytes' ? 4 / 3 : 1) > CUT || isCut(record),
    value: record.value?.slice(0, CUT) ?? record.value,
    valueBase64: record.valueBase64?.slice(0, CUT),
  };
}

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/**
 * Parses a message of the server. Its members `keyJson` and `valueJson` stay the text that they are, with all digits.
 * @param {string} text
 */
export function parse(text) {
  if (!/"(key|value)Json":/.test(text)) return JSON.parse(text);
  let quoted = '';
  let copied = 0;
  let depth = 0;
  let before = '';
  let start = -1;
  for (const {0: token, index} of text.matchAll(TOKENS)) {
    if (start < 0) {
      if (token === ':' && /^"(key|value)Json"$/.test(before)) start = index + 1;
    } else if ((depth += '{['.includes(token) - '}]'.includes(token)) === 0) {
      quoted += text.slice(copied, start) + JSON.stringify(text.slice(start, index + token.length).trim());
      copied = index + token.length;
      start = -1;
    }
    before = token;
  }
  return JSON.parse(quoted + text.slice(copied));
}

/**
 * JSON with an indent, as pairs of kind and text. Its tokens stay as they were written: 1.0 stays 1.0, and 20 digits stay 20 digits.
 * Ends after `most` characters.
 */
export function pretty(text, most = Infinity) {
  const tokens = [];
  let length = 0;
  for (const [token] of text.matchAll(TOKENS)) {
    tokens.push(token.slice(0, most));
    length += token.length;
    if (length > most) break;
  }
  const out = [];
  let depth = 0;
  const line = () => out.push(['', `\n${'  '.repeat(depth)}`]);
  tokens.forEach((token, i) => {
    const next = tokens[i + 1];
    if (token === '{' || token === '[') {
      out.push(['', token]);
      depth++;
      if (next !== '}' && next !== ']') line();
    } else if (token === '}' || token === ']') {
      depth--;
      if (tokens[i - 1] !== '{' && tokens[i - 1] !== '[') line();
      out.push(['', token]);
    } else if (token === ',') {
      out.push(['', token]);
      line();
    } else if (token === ':') {
      out.push(['', ': ']);
    } else {
      out.push([next === ':' ? 'jk' : token[0] === '"' ? 'js' : 'jn', token]);
    }
  });
  return out;
}

/** @param {string} json */
export const indented = (json) => pretty(json).map(([, text]) => text).join('');

export function hex(bytes, limit = 4096) {
  const lines = [];
  for (let at = 0; at < Math.min(bytes.length, limit); at += 8) {
    const part = [...bytes.slice(at, at + 8)];
    lines.push(`${at.toString(16).padStart(4, '0')}  ${part.map(toHex).join(' ').padEnd(23)}  ${part.map((b) => b > 31 && b < 127 ? String.fromCharCode(b) : '·').join('')}`);
  }
  return lines.join('\n') + (bytes.length > limit ? `\n${bytes.length - limit} bytes more` : '');
}

/** @type {(record: Record<string, any>, name: string) => string | string[]} */
const member = (record, name) => record[name] === undefined ? [] : `"${name}":${JSON.stringify(record[name])}`;
const OF_SCHEMA = ['keySchemaId', 'schemaId', 'keyMessageType', 'messageType', 'keyUnknownFields', 'unknownFields'];

/**
 * A record as JSON on one line. What a schema has decoded is JSON beside the schema's id; the rest is as `POST .../records` takes it again.
 * @param {Record<string, any>} record
 */
export function asJson(record) {
  const json = (name) => member(record, name);
  const part = (name, isJson) => isJson ? `"${name}Json":${record[name]}` : [json(name), json(`${name}Base64`)];
  const isBare = decode(record).json && /^\S.*\S$/.test(record.value);
  return `{${[json('partition'), json('timestampMs'), part('key', record.isKeyDecoded), part('value', record.isValueDecoded || isBare), ['headers', ...OF_SCHEMA].map(json)].flat(2).join(',')}}`;
}

/**
 * A record as a line that `millrace produce --input records` writes again.
 * @param {Record<string, any>} stored
 * @param {Record<string, any>} shown the same record by its schemas, whose JSON is added
 */
export function asSaved(stored, shown) {
  const decoded = [shown.isKeyDecoded ? `"keyJson":${shown.key}` : [], shown.isValueDecoded ? `"valueJson":${shown.value}` : []];
  return `{${[['partition', 'offset', 'timestampMs', 'key', 'keyBase64', 'value', 'valueBase64', 'headers'].map((name) => member(stored, name)), decoded,
    [...OF_SCHEMA, 'keySchemaError', 'schemaError'].map((name) => member(shown, name))].flat(2).join(',')}}`;
}

/**
 * A record whose key and value are Base64 if they have control characters, even if they are UTF-8 by chance.
 * @param {Record<string, any>} record
 */
export function withBinary(record) {
  const next = {...record};
  for (const part of ['key', 'value'].filter((each) => /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/.test(record[each] ?? ''))) {
    next[`${part}Base64`] = toBase64(decode(record, part).bytes);
    delete next[part];
  }
  return next;
}
