// Numbers, sizes and times as words. What is not known is a dash.

// --- how this browser's owner wants to see things ---

const saved = (name, otherwise) => { try { return localStorage.getItem(`millrace.${name}`) || otherwise; } catch { return otherwise; } };
export const view = {theme: saved('theme', 'system'), clock: saved('clock', 'local'), keys: saved('keys', 'on')};

export function setView(name, value) {
  view[name] = value;
  try { localStorage.setItem(`millrace.${name}`, value); } catch { /* a private window forgets it */ }
  applyTheme();
  window.dispatchEvent(new Event('view'));
}

export function applyTheme() {
  document.documentElement.dataset.theme = view.theme;
}

// --- numbers ---

export const UNKNOWN = '–';
const known = (format) => (value) => value === undefined || value === null || value === '' || Number.isNaN(value) ? UNKNOWN : format(value);
const whole = new Intl.NumberFormat('en-GB', {maximumFractionDigits: 0});
const UNITS = ['', ' k', ' M', ' G', ' T', ' P'];

function scaled(n, suffix) {
  let value = Number(n);
  let unit = 0;
  while (Math.abs(value) >= 999.5 && unit < UNITS.length - 1) {
    value /= 1000;
    unit++;
  }
  const digits = unit === 0 ? (value < 10 && value % 1 ? 1 : 0) : value < 9.995 ? 2 : value < 99.95 ? 1 : 0;
  return `${value.toFixed(digits)}${UNITS[unit] || (suffix && ' ')}${suffix}`;
}

/** Each digit. Offsets may have more than a number of JavaScript holds. */
export const count = known((n) => whole.format(typeof n === 'string' && /^-?\d+$/.test(n) ? BigInt(n) : n));
export const short = known((n) => scaled(n, ''));
export const bytes = known((n) => scaled(n, 'B'));
export const percent = known((share) => `${Math.round(share * 100)} %`);
export const plural = (n, one, many = `${one}s`) => `${count(n)} ${Number(n) === 1 ? one : many}`;

// --- times ---

const UNIT_MS = {s: 1000, m: 60000, h: 3600000, d: 86400000};

export const duration = known((ms) => {
  const s = Number(ms) / 1000;
  if (Number.isNaN(s)) return UNKNOWN;
  if (s < 0 || s > 1e11) return 'forever';
  if (s === 0) return '0 s';
  for (const [unit, size] of [['day', 86400], ['h', 3600]]) {
    if (s >= size && s % size === 0) return unit === 'day' ? plural(s / size, 'day') : `${s / size} h`;
  }
  if (s < 1) return `${Math.round(s * 1000)} ms`;
  if (s < 100) return `${s < 10 && s % 1 ? s.toFixed(1) : Math.round(s)} s`;
  if (s < 5400) return `${Math.round(s / 60)} min`;
  if (s < 172800) return `${Math.floor(s / 3600)} h${Math.round(s % 3600 / 60) ? ` ${Math.round(s % 3600 / 60)} min` : ''}`;
  return plural(Math.round(s / 86400), 'day');
});

/** How long ago it was. */
export const ago = known((ms) => duration(Math.max(0, Math.round((Date.now() - ms) / 1000) * 1000)));

const two = (n, width = 2) => String(n).padStart(width, '0');

export function clock(ms, withDay = false, withMillis = true) {
  const d = new Date(Number(ms));
  const part = (name) => view.clock === 'utc' ? d[`getUTC${name}`]() : d[`get${name}`]();
  const day = `${part('FullYear')}-${two(part('Month') + 1)}-${two(part('Date'))} `;
  return `${withDay ? day : ''}${two(part('Hours'))}:${two(part('Minutes'))}:${two(part('Seconds'))}${withMillis ? `.${two(part('Milliseconds'), 3)}` : ''}`;
}

/** @type {(ms: number | string) => string} */
const dayOf = (ms) => clock(ms, true).slice(0, 10);

/**
 * The date of a time; empty for today.
 * @param {number | string} ms
 */
export const otherDay = (ms) => dayOf(ms) === dayOf(Date.now()) ? '' : dayOf(ms);

/** When somebody says `15:28`, `2 h ago`, `2026-12-18 15:28`, a time with its offset, or milliseconds; NaN if that does not exist. */
export function instant(text) {
  const ago = /^\s*(\d+(?:\.\d+)?)\s*(s|m|min|h|d|days?)(\s+ago)?\s*$/.exec(text);
  if (ago) return Math.round(Date.now() - ago[1] * UNIT_MS[ago[2][0]]);
  if (/^\s*\d{13}\s*$/.test(text)) return Number(text);
  const [, given, hour, rest, zone] = /^\s*(\d{4}-\d\d-\d\d)?[ T]*(?:(\d\d?)(:\d\d(?::\d\d(?:\.\d+)?)?))? ?(Z|UTC|[+-]\d\d:\d\d)?\s*$/.exec(text) || [];
  const day = given || dayOf(Date.now());
  // Date.parse takes the 31st of February for a day in March.
  if ((!given && !hour) || new Date(`${day}T00:00Z`).getUTCDate() !== Number(day.slice(8))) return NaN;
  return Date.parse(`${day}T${hour ? two(hour) + rest : '00:00'}${zone?.replace('UTC', 'Z') ?? (view.clock === 'utc' ? 'Z' : '')}`);
}

/**
 * The meaning of -2 in a limit of the local log; undefined for any other value or setting.
 * @type {(name: string, value: string) => string | undefined}
 */
export const inherited = (name, value) => value === '-2' && /local\.retention\./.test(name) ? `the same as ${name.replace(/.*local\./, '')}` : undefined;

/** `6 h` as milliseconds; anything else as it is. */
export function milliseconds(text) {
  const m = /^\s*(\d+(?:\.\d+)?)\s*(ms|s|m|min|h|d|days?)\s*$/.exec(text);
  return m ? String(Math.round(m[1] * (m[2] === 'ms' ? 1 : UNIT_MS[m[2][0]]))) : text;
}
