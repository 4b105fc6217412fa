// Reading records over HTTP: one of them, or the pieces of a search.
import {request} from './api.js';
import {plain, toRow} from './value.js';

/** @typedef {Record<string, any>} Json */

const RETRY_MS = 1000;

/**
 * Whole records of a partition, from an offset on.
 * @param {string} topic
 * @param {number} partition
 * @param {string} offset
 * @param {number} max
 * @param {string} decode `schema` or `none`
 * @returns {Promise<{records: Json[], gaps?: Json[], nextOffset: string, endOffset: string}>} `records` can be empty before the end
 */
export async function read(topic, partition, offset, max, decode) {
  const answer = await request('GET', `v1/topics/${encodeURIComponent(topic)}/records?partition=${partition}&offset=${offset}&max=${max}&decode=${decode}`);
  return {...answer, records: answer.records.map((/** @type {any} */ record) => plain(record, partition))};
}

/**
 * @param {string} topic
 * @param {number} partition
 * @param {string} offset
 */
export async function readOne(topic, partition, offset, decode = 'schema') {
  const {records: [found]} = await read(topic, partition, offset, 1, decode);
  if (found?.offset !== offset) throw new Error('That record no longer exists.');
  return found;
}

/** @typedef {{partition: number, from: string, to: string}} Gap `to` is the first offset behind it */

/**
 * The newest records of some gaps, the newest first, and the gaps that remain before them.
 * @param {string} topic
 * @param {Gap[]} gaps
 * @param {number} most about so many records are read
 * @returns {Promise<{records: Json[], gaps: Gap[]}>}
 */
export async function fill(topic, gaps, most) {
  /** @type {Json[]} */
  const records = [];
  /** @type {Gap[]} */
  const left = [];
  for (const gap of gaps) {
    const room = BigInt(Math.max(0, most - records.length));
    const to = BigInt(gap.to);
    const from = to - room > BigInt(gap.from) ? to - room : BigInt(gap.from);
    for (let at = from; at < to;) {
      const page = await read(topic, gap.partition, String(at), Number(to - at), 'schema');
      if (BigInt(page.nextOffset) <= at) throw new Error(`Offset ${at} of partition ${gap.partition} cannot be read now.`);
      records.push(...page.records.filter((r) => BigInt(r.offset) < to).map((r) => toRow(r)));
      at = BigInt(page.nextOffset);
    }
    if (from > BigInt(gap.from)) left.push({...gap, to: String(from)});
  }
  return {records: records.sort((a, b) => b.timestampMs - a.timestampMs || b.offset - a.offset), gaps: left};
}

/**
 * The pieces of a search, until it is done or stopped, or has found as many records as are wanted.
 * @param {string} url of `find`, without `limit` and `next`
 * @param {string} next where to begin; empty for where the URL says
 * @param {number} wanted
 * @param {{stopped: boolean}} signal
 * @returns {AsyncGenerator<Json>}
 */
export async function* pieces(url, next, wanted, signal) {
  while (wanted > 0 && !signal.stopped) {
    const piece = await request('GET', `${url}&limit=${Math.min(wanted, 1000)}&next=${next}`).catch((error) => {
      if (!error.retriable) throw error;
      return new Promise((resolve) => { setTimeout(resolve, RETRY_MS); });
    });
    if (!piece || signal.stopped) continue;
    yield piece;
    wanted = piece.done ? 0 : wanted - piece.records.length;
    next = piece.next;
  }
}
