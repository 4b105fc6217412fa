/** The pages of a table's current rows. */
import { TEXT, requireKind, rowOptions } from './arguments.js';
import { parseExactly, toPrefix, toRecord } from './records.js';

/** @typedef {Record<string, any>} Reply */

/**
 * Reads a page. A search that the server has ended before it found a row is continued.
 * @type {(request: (message: Reply) => Promise<Reply>, topic: string, options: Reply) => Promise<Reply>}
 */
export async function readRows(request, topic, options) {
  requireKind('topic', topic, TEXT);
  const asked = rowOptions(options);
  const isParsed = asked.decode || options.decode === 'json';
  const message = { type: 'listRows', topic, ...toPrefix(options.prefix), ...asked };
  let reply = await request(message);
  while (reply.more && !reply.rows?.length && !reply.decoded?.length) reply = await request({ ...message, cursor: reply.next });
  /** @type {Reply[]} */
  const found = (asked.decode ? reply.decoded?.map(parseExactly) : reply.rows) ?? [];
  return {
    rows: found.map((fields) => toRecord({ topic, partition: fields.partition, offset: BigInt(fields.offset) }, fields, isParsed)),
    next: reply.next,
    more: reply.more,
  };
}
