// What several pages ask for.
import {html, useAnswer, Warn} from './ui.js';
import {count, duration} from './format.js';

/** The topics that match, as the server finds and sorts them. */
export const useTopics = ({search = '', sort = 'name', limit = 100, internal = false, records = false}, everyMs) =>
  useAnswer(`v1/topics?search=${encodeURIComponent(search)}&sort=${sort}&limit=${limit}&internal=${internal}${records ? '&records=true' : ''}`, everyMs);

/** How long the records of a topic are kept, in words. */
export const kept = (t) => t.compact ? 'latest of each key' : duration(t.retentionMs);

/** The number of a topic's records. Compaction leaves fewer than its offsets. */
export const recordCount = (t) => `${t.compact && t.recordCount > 0 ? '≤ ' : ''}${count(t.recordCount)}`;

export const useGroups = () => useAnswer('v1/groups', 5000);
export const useProblems = () => useAnswer('v1/problems', 5000);

const LATE_MS = 60000;

/** How far a group is behind. */
export const behind = ({behindMs}) => behindMs > LATE_MS ? html`<${Warn}>${duration(behindMs)}<//>` : duration(behindMs);
