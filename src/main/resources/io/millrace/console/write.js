// Writing a record. A part that is taken from a stored record and left as it is keeps its bytes.
import {html, useRef, useState, Dialog, Failed, Text, say, useAnswer, useSubmit} from './ui.js';
import {request} from './api.js';
import {count} from './format.js';
import {decode, indented, toBase64, visible} from './value.js';
import {readOne} from './search.js';

/** @typedef {Record<string, any>} Json */
/**
 * A key or value in its field.
 * @typedef {object} Part
 * @property {string} as a name in {@link FORMS}
 * @property {string} text
 * @property {Record<string, string>} forms the stored content, in each form that a field can hold without loss
 */

/** @type {Record<string, string>} */
const FORMS = {text: 'text', schema: 'JSON by its schema', base64: 'bytes in Base64'};
/** The server gives each write its own. */
const ID_HEADER = 'millrace.message.id';
const NEW = {stored: {key: null, value: '', headers: []}, shown: {}};

/**
 * Whether the server can write an edited value as it was stored: the schema's id first, its first message, no unknown field.
 * @param {Json} shown the record, decoded
 */
const isEncodable = (shown) => shown.isValueDecoded && !shown.messageType && !shown.unknownFields
  && !shown.headers.some((/** @type {Json} */ header) => header.name === '__value_schema_id');

/** @type {(shown: Json) => string} */
const ownSchema = (shown) => isEncodable(shown) ? String(shown.schemaId) : '';

/**
 * The choice among the versions of the topic's schema, if there is one.
 * @param {{name: string, own: string, schemaId: string, set: (id: string) => void}} props
 */
function VersionChoice({name, own, schemaId, set}) {
  const {answer = []} = useAnswer(`registry/schemas?subjectPrefix=${encodeURIComponent(name)}-value`);
  /** @type {Json[]} */
  const versions = answer.filter((/** @type {Json} */ each) => each.subject === `${name}-value`);
  const isListed = versions.some(({id}) => String(id) === own);
  return versions.length > (own && !isListed ? 0 : 1) && html`<label><span>Schema version</span><select name="schemaId" value=${schemaId} onChange=${(/** @type {any} */ e) => set(e.target.value)}>
    ${!isListed && html`<option value=${own}>${own ? `that of the record, id ${own}` : 'the latest that fits'}</option>`}${versions.map(({id, version}) => html`<option value=${id}>${version}</option>`)}</select></label>`;
}

/**
 * @param {Json} stored the record as it is stored
 * @param {'key' | 'value'} name
 * @param {string} [json] the content by its schema
 * @returns {Part}
 */
function partOf(stored, name, json) {
  const {text = '', kind, bytes = new Uint8Array()} = decode(stored, name);
  const isText = kind !== 'bytes' && visible(text) === text && !(name === 'key' && text.includes('\n'));
  /** @type {Record<string, string>} */
  const forms = {...(json && {schema: indented(json)}), ...(isText && {text}), base64: toBase64(bytes)};
  const [as] = Object.keys(forms);
  return {as, text: forms[as], forms};
}

/** @param {Part} part */
const isUnchanged = (part) => part.text === part.forms[part.as];

/**
 * The member of the request for a key or value.
 * @param {Json} stored
 * @param {'key' | 'value'} name
 * @param {Part} part
 */
function member(stored, name, part) {
  if (isUnchanged(part) && stored[name] === null && name === 'key') return {};
  if (isUnchanged(part)) return {[`${name}Base64`]: part.forms.base64};
  if (name === 'key' && !part.text) return {};
  return part.as === 'base64' ? {[`${name}Base64`]: part.text.replace(/\s/g, '')} : {[name]: part.text};
}

/**
 * Whether a header survives as a line "name: value". A new record is not part of the old one's trace.
 * @param {Json} header
 */
const isLine = ({name, value}) => typeof value === 'string' && name !== 'traceparent' && /^[^:\s]+$/.test(name)
  && value === value.trim() && !value.includes('\n') && visible(name + value) === name + value;

/** @param {string} line */
function headerOf(line) {
  const colon = line.indexOf(':');
  if (colon < 0) throw new Error(`The header "${line}" has no colon; write it as name: value.`);
  return {name: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim()};
}

/**
 * @param {Part} value
 * @param {Json} shown
 * @param {string} schemaId the chosen one; empty for the latest
 */
function aboutValue(value, shown, schemaId) {
  if (value.as === 'schema' && schemaId !== ownSchema(shown)) return `Checked and encoded with ${schemaId ? `schema id ${schemaId}` : 'the latest schema of the topic'}.`;
  if (shown.offset && isUnchanged(value)) {
    return shown.schemaId && !isEncodable(shown) ? 'Written as it is stored. The console cannot encode an edited value of this kind.' : 'Written as it is stored.';
  }
  if (value.as === 'schema') return `Checked and encoded with ${isEncodable(shown) ? `schema id ${shown.schemaId}` : 'the latest schema of the topic'}.`;
  if (value.as === 'base64') return 'Decoded from Base64 and written as bytes.';
  try {
    JSON.parse(value.text);
    return 'JSON, written byte for byte, without a schema.';
  } catch {
    return /^\s*[{[]/.test(value.text) ? 'Not valid JSON. It would be written as text.' : value.text ? 'Text.' : 'An empty string.';
  }
}

/** @param {{label: string, part: Part, set: (part: Part) => void, offered: string[]}} props */
function FormChoice({label, part, set, offered}) {
  const choose = (/** @type {any} */ {target: {value: as}}) => set({...part, as, text: isUnchanged(part) ? part.forms[as] ?? part.text : part.text});
  return html`<label><span>${label}</span><select value=${part.as} onChange=${choose}>${offered.map((as) => html`<option value=${as}>${FORMS[as]}</option>`)}</select></label>`;
}

/**
 * The id of each write of a form. The same content has the same id, so that it is stored once if only the reply was lost.
 * @returns {(content: string) => string}
 */
function useWriteIds() {
  const last = useRef({});
  return (content) => {
    if (last.current.content !== content) last.current = {content, id: toBase64(crypto.getRandomValues(new Uint8Array(18)))};
    return last.current.id;
  };
}

/** @param {{name: string, partitions: number, stored: Json, shown: Json, hasSchema?: boolean, hasKeySchema?: boolean, close: () => void}} props */
function WriteForm({name, partitions, stored, shown, hasSchema, hasKeySchema, close}) {
  /** @type {Json[]} */
  const all = stored.headers.filter((/** @type {Json} */ header) => header.name !== ID_HEADER);
  const firstLines = all.filter(isLine).map((header) => `${header.name}: ${header.value}`).join('\n');
  const [key, setKey] = useState(() => ({...partOf(stored, 'key', shown.isKeyDecoded ? shown.key : undefined), ...(hasSchema && hasKeySchema && {as: 'schema'})}));
  const [value, setValue] = useState(() => ({...partOf(stored, 'value', isEncodable(shown) ? shown.value : undefined), ...(hasSchema && {as: 'schema'})}));
  const [lines, setLines] = useState(firstLines);
  const [dropped, setDropped] = useState(all.filter((header) => header.name === 'traceparent'));
  const [partition, setPartition] = useState('');
  const [deletes, setDeletes] = useState(stored.value === null);
  const [schemaId, setSchemaId] = useState(ownSchema(shown));
  const idOf = useWriteIds();
  const {submit, error} = useSubmit(async () => {
    const kept = all.filter((header) => !dropped.includes(header));
    const typed = lines.split('\n').filter((/** @type {string} */ line) => line.trim()).map(headerOf);
    const headers = lines === firstLines ? kept : [...typed, ...kept.filter((header) => !isLine(header))];
    const isEdited = (/** @type {Part} */ part) => part.as === 'schema' && !isUnchanged(part);
    const encodes = (key.text !== '' && isEdited(key)) || (!deletes && (isEdited(value) || (value.as === 'schema' && schemaId !== ownSchema(shown))));
    // A write that encodes one part encodes the other too.
    const given = (/** @type {'key' | 'value'} */ which, /** @type {Part} */ part) => encodes && part.as === 'schema' ? {[which]: part.text} : member(stored, which, part);
    const query = encodes ? `?${schemaId ? `schemaId=${schemaId}` : 'encode=schema'}` : '';
    const record = {...(key.text ? given('key', key) : member(stored, 'key', key)), ...(deletes ? {value: null} : given('value', value)), headers, ...(partition && {partition: Number(partition)})};
    const {results: [result]} = await request('POST', `v1/topics/${encodeURIComponent(name)}/records${query}`, record, {idempotencyKey: idOf(query + JSON.stringify(record))});
    window.dispatchEvent(new Event('written'));
    say(`Written to partition ${result.partition}, offset ${count(result.baseOffset)}.`);
    close();
  });
  const typing = (/** @type {(text: string) => void} */ set) => (/** @type {any} */ event) => set(event.target.value);
  const toggle = (/** @type {Json} */ header) => setDropped(all.filter((each) => dropped.includes(each) !== (each === header)));
  return html`<${Dialog} title="Write a record to ${name}" close=${close} wide><form class="stack" onSubmit=${submit}>
    <div class="two"><label><span>Key</span><input value=${key.text} onInput=${typing((text) => setKey({...key, text}))} autofocus spellcheck="false" autocomplete="off" /></label>
      <${FormChoice} label="Key is" part=${key} set=${setKey} offered=${Object.keys(FORMS).filter((as) => as !== 'schema' || shown.isKeyDecoded || hasKeySchema)} /></div>
    <div class="two"><label><span>Partition</span><select value=${partition} onChange=${typing(setPartition)}><option value="">by its key</option>${Array.from({length: partitions}, (_, p) => html`<option value=${p}>${p}</option>`)}</select></label>
      <${FormChoice} label="Value is" part=${value} set=${setValue} offered=${Object.keys(FORMS).filter((as) => as !== 'schema' || !shown.schemaId || isEncodable(shown))} /></div>
    <label><span>Value</span><textarea rows="7" value=${value.text} disabled=${deletes} onInput=${typing((text) => setValue({...value, text}))} spellcheck="false"></textarea><small>${deletes ? 'A tombstone: compacted topics and tables delete this key.' : aboutValue(value, shown, schemaId)}</small></label>
    ${value.as === 'schema' && !deletes && html`<${VersionChoice} name=${name} own=${ownSchema(shown)} schemaId=${schemaId} set=${setSchemaId} />`}
    <label class="check"><input type="checkbox" checked=${deletes} onChange=${() => setDeletes(!deletes)} />No value, to delete the key</label>
    <label><span>Headers, one per line</span><textarea rows="2" value=${lines} placeholder="source: console" onInput=${typing(setLines)} spellcheck="false"></textarea></label>
    ${all.filter((header) => !isLine(header)).map((header) => html`<label class="check"><input type="checkbox" checked=${!dropped.includes(header)} onChange=${() => toggle(header)} /><div>Keep the header <code><${Text} of=${header.name} /></code> as it is stored</div></label>`)}
    <${Failed} error=${error} /><p class="actions"><button class="main">Write</button></p></form><//>`;
}

/** @param {{name: string, partitions: number, like: Json, close: () => void}} props `like` is a record to begin with, or empty */
export default function Write({like, ...props}) {
  const {answer, error} = useAnswer(like.id ?? 'new', 0, async () => {
    if (!like.id) {
      // A user who may not list the schemas chooses the form.
      const subjects = await request('GET', `registry/subjects?subjectPrefix=${encodeURIComponent(props.name)}-`).catch(() => []);
      return {...NEW, hasSchema: subjects.includes(`${props.name}-value`), hasKeySchema: subjects.includes(`${props.name}-key`)};
    }
    const [stored, shown] = await Promise.all(['none', 'schema'].map((by) => readOne(props.name, like.partition, like.offset, by)));
    return {stored, shown};
  });
  if (answer) return html`<${WriteForm} ...${props} ...${answer} />`;
  return error && html`<${Dialog} title="The record cannot be read" close=${props.close}><${Failed} error=${error} /><//>`;
}
