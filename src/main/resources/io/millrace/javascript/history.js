/** The pages of a key's history, and the cursor at which a subscription began. */
import { historyOptions } from './arguments.js';
import { savable } from './json.js';
import { parseExactly, toLookup, toRecord } from './records.js';

/** @typedef {Record<string, any>} Reply */

const TOKEN_VERSION = 1;
const CRC32C_POLYNOMIAL = 0x82f63b78;

/**
 * Reads a page. A scan that the server has ended before it found anything is continued.
 * @type {(request: (message: Reply) => Promise<Reply>, topic: string, key: unknown, options: Reply) => Promise<Reply>}
 */
export async function readHistory(request, topic, key, options) {
  if (topic == null || key == null) throw new TypeError('history needs a topic and a key');
  const asked = historyOptions(options);
  const isParsed = asked.decode || options.decode === 'json';
  const type = 'fromMs' in asked || 'toMs' in asked ? 'getHistoryBetween' : 'getHistory';
  const message = { type, ...toLookup(topic, key, asked.decode), ...asked };
  let reply = await request(message);
  const { previous } = reply;
  while (reply.more && ![reply.records, reply.decoded, reply.gaps].some((list) => list?.length)) reply = await request({ ...message, cursor: reply.next });
  /** @type {{records?: Reply[], decoded?: string[], gaps?: Reply[]}} */
  const { records = [], decoded = [], gaps = [] } = reply;
  const found = asked.decode ? decoded.map(parseExactly) : records.map((fields) => ({ ...fields, key }));
  return {
    records: found.map((fields) => toRecord({ topic, partition: fields.partition, offset: BigInt(fields.offset) }, fields, isParsed)),
    gaps: gaps.map((gap) => savable({ ...gap, topic, fromOffset: BigInt(gap.fromOffset), toOffset: BigInt(gap.toOffset) })),
    previous,
    next: reply.next,
    more: reply.more,
  };
}

/** @type {(number: bigint | number | string) => number[]} */
function varint(number) {
  const value = BigInt(number);
  return value < 128n ? [Number(value)] : [Number(value & 127n) | 128, ...varint(value >> 7n)];
}

/** @type {(bytes: number[]) => number[]} */
function crc32c(bytes) {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? CRC32C_POLYNOMIAL : 0);
  }
  return [24, 16, 8, 0].map((shift) => (~crc >>> shift) & 255);
}

/**
 * The positions of the message subscribed as a cursor, which has the format of a resume token.
 * @type {(clusterId: string, positions: Reply[]) => string}
 */
export function toCursor(clusterId, positions) {
  const codes = (/** @type {string} */ text) => Array.from(text, (char) => char.charCodeAt(0));
  const topics = [...new Set(positions.map(({ topicId }) => topicId))].map((id) => {
    const own = positions.filter(({ topicId }) => topicId === id);
    const partitions = own.flatMap(({ partition, nextOffset, leaderEpoch = -1 }) => [partition, nextOffset, leaderEpoch + 1].flatMap(varint));
    return [...Uint8Array.fromBase64(id, { alphabet: 'base64url' }), ...varint(own.length), ...partitions];
  });
  const bytes = [TOKEN_VERSION, clusterId.length, ...codes(clusterId), ...varint(topics.length), ...topics.flat()];
  return Uint8Array.from([...bytes, ...crc32c(bytes)]).toBase64({ alphabet: 'base64url', omitPadding: true });
}
