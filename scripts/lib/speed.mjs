// The limits on speed of the long runs' JavaScript programs. speed.sh has the rule.
import { spawnSync } from 'node:child_process';

const JUDGE = `${import.meta.dirname}/speed.sh`;

/**
 * Prints a figure that misses its limit, and returns whether the run may pass with it.
 * @param {string} what
 * @param {number} measured
 * @param {'at-most' | 'below' | 'at-least' | 'above'} relation
 * @param {number} limit
 * @param {string} [unit]
 * @returns {boolean}
 */
export function isTolerable(what, measured, relation, limit, unit = '') {
  const { error, status, stdout, stderr } = spawnSync(JUDGE, [what, String(measured), relation, String(limit), unit], { encoding: 'utf8' });
  if (error) throw error;
  process.stdout.write(stdout + stderr);
  return status === 0;
}
