/** The start of a reader that has not begun, as the positions and the resume token with which another reader has the same start. */
import { toJson } from './arguments.js';

/** A token of the broker has no dot. */
const START_TOKEN = 'start.';

/** @typedef {Record<string, any>} Subscription */

/**
 * The token of a start; null for the latest record, a new table and a group. A token of the broker needs ids that only the broker knows.
 * @type {(subscription: Subscription) => string | null}
 */
export function tokenOfStart({ group, resumeToken, start = 'latest', offsets, timestampMs, lastRecords }) {
  if (group) return null;
  if (resumeToken) return resumeToken;
  if (start === 'latest' || (start === 'table' && !offsets?.length)) return null;
  return START_TOKEN + encodeURIComponent(toJson({ start, offsets, timestampMs, lastRecords }));
}

/**
 * The positions of a start, if it has any. Since a continued reader begins all other partitions at their beginning, one of each topic will do.
 * @type {(subscription: Subscription) => import('./millrace.js').Position[]}
 */
export function positionsOfStart({ group, topics = [], partitions, start, offsets }) {
  /** @type {Subscription[]} */
  const oldest = !group && (start === 'earliest' || start === 'continue') ? topics.map((/** @type {string} */ topic) => ({ topic, partition: partitions?.[0] ?? 0, offset: 0 })) : [];
  return (offsets?.length ? offsets : oldest).map((/** @type {Subscription} */ { topic, partition, offset }) => ({ topic, partition: Number(partition), offset: BigInt(offset) }));
}

/**
 * A subscription with the start that its token stands for, if the token is of tokenOfStart.
 * @type {(subscription: Subscription) => Subscription}
 */
export function withStartOfToken(subscription) {
  const [resumeToken, given] = [subscription?.resumeToken, subscription?.start ?? 'resume'];
  if (typeof resumeToken !== 'string' || !resumeToken.startsWith(START_TOKEN) || !['resume', 'table'].includes(given)) return subscription;
  try {
    const { start, offsets, timestampMs, lastRecords } = JSON.parse(decodeURIComponent(resumeToken.slice(START_TOKEN.length)));
    return { ...subscription, start: given === 'table' ? given : start.replace('table', 'continue'), offsets, timestampMs, lastRecords, resumeToken: null };
  } catch (cause) {
    throw new TypeError('resumeToken is not the whole token of a reader', { cause });
  }
}
