// What several pages ask for.
import {html, useAnswer, Warn} from './ui.js';
import {request} from './api.js';
import {count, duration} from './format.js';

/** The topics that match, as the server finds and sorts them. */
export const useTopics = ({search = '', sort = 'name', limit = 100, internal = false, records = false}, everyMs) =>
  useAnswer(`v1/topics?search=${encodeURIComponent(search)}&sort=${sort}&limit=${limit}&internal=${internal}${records ? '&records=true' : ''}`, everyMs);

/** How long the records of a topic are kept, in words. */
export const kept = (t) => t.compact ? 'latest of each key' : duration(t.retentionMs);

/** The number of a topic's offsets. Any topic can have transaction markers, so it is only an upper bound of its records. */
export const recordCount = (t) => t.recordCount > 0
  ? html`<span title="Includes transaction markers, and aborted, compacted and erased records">${`≤ ${count(t.recordCount)}`}</span>`
  : count(t.recordCount);

let mayDescribeCluster = false;
window.addEventListener('session-ended', () => { mayDescribeCluster = false; });

/**
 * Asks for the cluster, unless the user may not see it: the operators would be told of each such request as a rejected client.
 * @param {string} url
 */
async function askCluster(url) {
  if (!mayDescribeCluster) {
    const login = await request('GET', 'v1/whoami');
    mayDescribeCluster = login.mayDescribeCluster !== false;
    // The refusal of an anonymous user opens the log-in.
    if (!mayDescribeCluster && !login.user.endsWith('ANONYMOUS')) throw Object.assign(new Error('You may not describe the cluster.'), {status: 403, name: 'CLUSTER_AUTHORIZATION_FAILED'});
  }
  return request('GET', url);
}

/** @param {number} everyMs */
export const useCluster = (everyMs) => useAnswer('v1/cluster', everyMs, askCluster);
export const useGroups = () => useAnswer('v1/groups', 5000);
export const useProblems = () => useAnswer('v1/problems', 5000);

const LATE_MS = 60000;

/** How far a group is behind. */
export const behind = ({behindMs}) => behindMs > LATE_MS ? html`<${Warn}>${duration(behindMs)}<//>` : duration(behindMs);
