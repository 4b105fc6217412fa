/** A table of prices for the keys that the user enters, and the trades of those keys. */
import { Millrace } from 'millrace';

const millrace = new Millrace('http://127.0.0.1:8080');
const input = /** @type {HTMLInputElement} */ (document.querySelector('#keys'));
const keys = () => input.value.split(/[\s,]+/).filter(Boolean);

/** @type {(id: string, lines: string[]) => void} */
function show(id, lines) {
  /** @type {HTMLElement} */ (document.getElementById(id)).textContent = lines.join('\n');
}

const prices = millrace.table('prices', { keys: keys() });
prices.addEventListener('change', () => {
  show('prices', prices.rows.map(({ key, value }) => `${key} ${value}`).sort());
  show('status', [prices.error?.message ?? (prices.isLoading ? 'loading' : '')]);
});
input.addEventListener('change', () => prices.setKeys(keys()));

/** @type {import('millrace').Reader | undefined} */
let trades;
/** @type {string[]} */
let recent = [];

async function followTrades() {
  trades?.close();
  const list = keys().map((key) => `'${key.replaceAll("'", "''")}'`);
  trades = millrace.subscribe({ topics: ['trades'], where: `key IN (${list})`, resumeToken: trades?.resumeToken ?? null });
  for await (const { key, value } of trades) {
    recent = [`${key} ${value}`, ...recent.slice(0, 19)];
    show('trades', recent);
  }
}

const follow = () => followTrades().catch((error) => show('trades', [error.message]));
input.addEventListener('change', follow);
follow();
