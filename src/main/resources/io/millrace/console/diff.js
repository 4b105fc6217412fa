// The difference between two texts, line by line.

/** Bounds the table of common lengths, at 2 bytes a cell. */
const MAX_CELLS = 16e6;

/**
 * All lines of both texts in order, each after its sign: `-` only before, `+` only after, or a space. Where more than some thousand
 * lines lie between the first and the last change, they are all shown as replaced.
 * @param {string[]} before
 * @param {string[]} after
 * @returns {[string, string][]}
 */
export function difference(before, after) {
  const most = Math.min(before.length, after.length);
  let head = 0;
  while (head < most && before[head] === after[head]) head++;
  let tail = 0;
  while (tail < most - head && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const a = before.slice(head, before.length - tail);
  const b = after.slice(head, after.length - tail);
  const middle = a.length * b.length > MAX_CELLS ? [...signed('-', a), ...signed('+', b)] : aligned(a, b);
  return [...signed(' ', before.slice(0, head)), ...middle, ...signed(' ', before.slice(before.length - tail))];
}

/** @type {(sign: string, lines: string[]) => [string, string][]} */
const signed = (sign, lines) => lines.map((line) => [sign, line]);

/**
 * The lines along a longest common subsequence.
 * @param {string[]} a
 * @param {string[]} b
 */
function aligned(a, b) {
  const common = Array.from({length: a.length + 1}, () => new Uint16Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      common[i][j] = a[i] === b[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  /** @type {[string, string][]} */
  const lines = [];
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    const sign = a[i] === b[j] ? ' ' : common[i + 1][j] >= common[i][j + 1] ? '-' : '+';
    lines.push([sign, sign === '+' ? b[j] : a[i]]);
    if (sign !== '+') i++;
    if (sign !== '-') j++;
  }
  return [...lines, ...signed('-', a.slice(i)), ...signed('+', b.slice(j))];
}
