/** The warnings about records that a subscription does not get. */

/** @typedef {import('./millrace.js').Gap} Gap */

/** @type {(gap: Gap) => string} */
function describeGap({ topic, partition, fromOffset, toOffset, cause }) {
  const name = `${topic}-${partition}`;
  if (cause === 'deleted') return `${name} was deleted while the subscription was at offset ${fromOffset}`;
  if (cause === 'permissions') return `the permissions have changed, and ${name} is not read again before offset ${toOffset}`;
  if (cause === 'incomplete') return `${name} may have more matches before offset ${toOffset}`;
  if (toOffset <= fromOffset) return `the subscription goes back from offset ${fromOffset} to ${toOffset} of ${name} (${cause})`;
  return `the subscription skips offsets ${fromOffset} to ${toOffset - 1n} of ${name} (${cause})`;
}

/**
 * The default `onGap` of one subscription. It mentions compaction once, since that leaves gaps all over a healthy topic.
 * @returns {(gap: Gap) => void}
 */
export function gapLogger() {
  let hasMetCompaction = false;
  return (gap) => {
    const isCompaction = gap.cause === 'compaction';
    if (isCompaction && hasMetCompaction) return;
    hasMetCompaction ||= isCompaction;
    console.warn(`millrace: ${describeGap(gap)}${isCompaction ? '; further gaps of this cause are not logged' : ''}`);
  };
}
