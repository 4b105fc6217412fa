/** The conversion of records between the form that applications use and that of the stream protocol in JSON. */
import { CONDITIONS, INT, OBJECT, TEXT, WHOLE, check, listOf, refuseIgnored, requireKind, toJson } from './arguments.js';
import { isUint8Array, savable, toBase64 } from './json.js';

/** @typedef {Record<string, any>} Fields */

const VALUE_FORMS = ['value', 'valueJson', 'valueBase64'];
const RECORD_MEMBERS = ['key', 'keyJson', 'keyBase64', ...VALUE_FORMS, 'headers', 'partition', 'timestampMs'];
const MISPLACED_IN_RECORDS = ['timestamp', 'encode', ...Object.keys(CONDITIONS)];
const OF_RECORDS = { partition: INT, timestampMs: WHOLE };
const RECORDS = listOf('records', OBJECT.fits);
const HEADERS = listOf('headers', (header) => TEXT.fits(header?.name));
const DECODED_MEMBERS = 'keyJson keySchemaId keySchemaError keyMessageType keyUnknownFields valueJson schemaId schemaError messageType unknownFields'.split(' ');

/** @type {Record<string, string[]>} */
const FORMS = { key: ['key', 'keyJson', 'keyBase64'], value: VALUE_FORMS };

/** The escapes, quotes and punctuation of a JSON text. */
const SIGNS = /\\.|["{}[\],]/g;

/**
 * The texts of the members with a name, in the objects at a depth of a JSON text.
 * @type {(json: string, name: string, atDepth: number) => string[]}
 */
function memberTexts(json, name, atDepth) {
  const head = `"${name}":`;
  const texts = [];
  let [depth, start, isInText] = [0, -1, false];
  for (const { 0: sign, index } of json.matchAll(SIGNS)) {
    if (sign === '"') {
      if (!isInText && depth === atDepth && json.startsWith(head, index)) start = index + head.length;
      isInText = !isInText;
    } else if (isInText) {
      continue;
    } else if (sign === '{' || sign === '[') {
      depth++;
    } else {
      if (depth === atDepth && start >= 0) {
        texts.push(json.slice(start, index));
        start = -1;
      }
      if (sign !== ',') depth--;
    }
  }
  return texts;
}

/**
 * A message or a record from its JSON. Its decoded keys and values get their texts here, as they were written: with rounded numbers, other spaces
 * or other escapes, a key would be another one when it is sent on.
 * @type {(json: string) => any}
 */
export function parseExactly(json) {
  const message = JSON.parse(json);
  if (!json.includes('Json":')) return message;
  /** @type {(Fields | null)[]} */
  const records = [message?.records ?? message].flat();
  for (const name of ['key', 'value']) {
    const form = `${name}Json`;
    const decoded = /** @type {Fields[]} */ (records.filter((fields) => fields?.[form] !== undefined));
    if (decoded.length) memberTexts(json, form, message.records ? 3 : 1).forEach((text, at) => (decoded[at][name] = decoded[at][`${name}Text`] ?? text));
  }
  return message;
}

/**
 * A field of bytes: a text if it is UTF-8 or decoded by its schema.
 * @type {(fields: Fields, name: string) => string | Uint8Array | null}
 */
function read(fields, name) {
  if (fields[name] !== undefined) return fields[name];
  const base64 = fields[`${name}Base64`];
  if (base64 !== undefined) return Uint8Array.fromBase64(base64);
  return JSON.stringify(fields[`${name}Json`]) ?? null;
}

/**
 * Adds a field of bytes to an object, and returns that.
 * @type {(target: Fields, name: string, value: unknown) => Fields}
 */
function write(target, name, value) {
  if (isUint8Array(value)) return Object.assign(target, { [`${name}Base64`]: toBase64(value) });
  if (value != null && typeof value !== 'string') throw new TypeError(`a record's ${name} must be a string, a Uint8Array or null; ${name}Json takes other values`);
  if (value != null && !TEXT.fits(value)) throw new TypeError(`a record's ${name} has half of a character (a lone surrogate), as when an emoji is cut`);
  target[name] = value ?? null;
  return target;
}

/**
 * The JSON that a key or value holds; undefined if it holds none.
 * @type {(bytes: unknown) => unknown}
 */
function parsed(bytes) {
  try {
    return typeof bytes === 'string' ? JSON.parse(bytes.replace(/^\uFEFF/, '')) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * A value as JSON. Throws for the parts that JSON.stringify would replace by null or {}.
 * @type {(form: string, value: unknown) => string}
 */
function exactJson(form, value) {
  const json = JSON.stringify(value, (name, part) => {
    if (part instanceof Map || part instanceof Set || part instanceof Promise || (typeof part === 'number' && !Number.isFinite(part))) {
      throw new TypeError(`a record's ${form} has ${part}${name && ` as ${name}`}, which JSON cannot hold`);
    }
    return typeof part === 'bigint' ? String(part) : part;
  });
  if (json === undefined) throw new TypeError(`a record's ${form} cannot be written as JSON`);
  return json;
}

/**
 * Adds a key or value to an object as the server takes it, from whichever of its three forms is given. A decoded record that is sent on has two
 * forms, which agree.
 * @type {(target: Fields, fields: Fields, name: string) => Fields}
 */
function addContent(target, fields, name) {
  const jsonForm = FORMS[name][1];
  const others = FORMS[name].filter((each) => fields[each] !== undefined);
  const form = others.shift() ?? name;
  const other = others.find((each) => each !== jsonForm || exactJson(each, fields[each]) !== toJson(parsed(fields[name])));
  if (other) throw new TypeError(`a record has both ${form} and ${other}, expected one of them`);
  if (form === name) return write(target, name, fields[name]);
  if (form === jsonForm) return write(target, name, exactJson(form, fields[form]));
  requireKind(`a record's ${form}`, fields[form], TEXT);
  try {
    return Object.assign(target, { [form]: Uint8Array.fromBase64(fields[form]).toBase64() });
  } catch (cause) {
    throw new TypeError(`a record's ${form} is not base64`, { cause });
  }
}

/** @type {(header: Fields) => Fields} */
function toPlainHeader(header) {
  refuseIgnored(header, ['name', ...VALUE_FORMS], []);
  return addContent({ name: header.name }, header, 'value');
}

/** @type {(record: Fields, isEncoded: boolean) => Fields} */
function toPlainRecord(record, isEncoded) {
  const { headers = [], partition, timestampMs } = record;
  if (partition != null || timestampMs != null) check({ partition, timestampMs }, OF_RECORDS);
  if (VALUE_FORMS.every((form) => record[form] === undefined)) {
    throw new TypeError(`the record {${Object.keys(record).join(', ')}} has no value, valueJson or valueBase64; value: null deletes its key`);
  }
  refuseIgnored(record, RECORD_MEMBERS, MISPLACED_IN_RECORDS);
  if (!HEADERS.fits(headers)) throw new TypeError('each header must be {name, value} in an array, with a string as its name');
  refuseLostSchema(record, isEncoded);
  const plain = addContent(addContent({}, record, 'key'), record, 'value');
  if (headers.length) plain.headers = headers.map(toPlainHeader);
  if (partition != null) plain.partition = partition;
  if (timestampMs != null) plain.timestampMs = String(timestampMs);
  return plain;
}

/**
 * Throws if a record says something about its schema that the write would drop.
 * @type {(record: Fields, isEncoded: boolean) => void}
 */
function refuseLostSchema(record, isEncoded) {
  if (record.valueJson === undefined && record.keyJson === undefined) return;
  const isSentOn = isEncoded && record.offset !== undefined;
  const id = ['schemaId', 'keySchemaId'].find((name) => record[name] != null);
  if (id && !isSentOn) throw new TypeError(`${id} has no effect in a record; give encode: 'schema' or schemaId in the options of the call`);
  const lost = ['messageType', 'unknownFields', 'keyMessageType', 'keyUnknownFields'].find((name) => record[name] != null);
  if (lost) throw new TypeError(`${lost} cannot be written; to copy such a record, read it without decode`);
  const header = isEncoded && record.headers?.find((/** @type {Fields} */ { name }) => /^__(key|value)_schema_id$/.test(name));
  if (header) throw new TypeError(`the header ${header.name} would contradict the encoded bytes, which name their schema; leave it out`);
}

/**
 * The records for a topic as the server takes them.
 * @type {(topic: string, records: Fields[], isEncoded: boolean) => {topic: string, records: Fields[]}}
 */
export function toTopicRecords(topic, records, isEncoded) {
  requireKind('topic', topic, TEXT);
  requireKind('records', records, RECORDS);
  return { topic, records: records.map((record) => toPlainRecord(record, isEncoded)) };
}

/**
 * The topic and key of a lookup. A key that has a schema may be any JSON.
 * @type {(topic: string, key: unknown, isDecoded: boolean) => Fields}
 */
export function toLookup(topic, key, isDecoded) {
  if (topic == null || key == null) throw new TypeError('latest needs a topic and a key');
  requireKind('topic', topic, TEXT);
  const isBytes = typeof key === 'string' || isUint8Array(key);
  if (!isBytes && !isDecoded) throw new TypeError("the key must be a string or a Uint8Array, unless decode is 'schema'");
  return write({ topic }, 'key', isBytes ? key : exactJson('key', key));
}

/**
 * The key of a lookup as its results have it. Bytes are copied; the slice of a Buffer would share them.
 * @type {(key: unknown) => unknown}
 */
export const keyAtCall = (key) => (isUint8Array(key) ? Uint8Array.prototype.slice.call(key) : key);

/** @type {(prefix: unknown) => Fields} */
export const toPrefix = (prefix) => write({}, 'prefix', prefix);

/**
 * A received record. If it is decoded, a value that is plain JSON gets valueJson too, as do the fields that select has left of a value.
 * @type {(position: Fields, fields: Fields, isDecoded: boolean) => Fields}
 */
export function toRecord(position, fields, isDecoded) {
  const headers = fields.headers?.map((/** @type {Fields} */ header) => ({ name: header.name, value: read(header, 'value') })) ?? [];
  const { topic, partition, offset } = position;
  /** @type {Fields} */
  const record = { topic, partition, offset, timestampMs: BigInt(fields.timestampMs), key: read(fields, 'key'), value: read(fields, 'value'), headers };
  if (!isDecoded) return savable(record);
  for (const name of DECODED_MEMBERS) {
    const member = name === 'valueJson' && fields.valueJson === undefined ? parsed(fields.value) : fields[name];
    if (member !== undefined) record[name] = member;
  }
  return savable(record);
}
