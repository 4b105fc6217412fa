// The page of 94-first-year.sh. It has two clients: one connects to the nodes, and one through the proxy, as soon as there is one.
// Each sends numbered orders and reads all orders. Every second, the page reports to the service, which says when to stop sending.
import { Millrace } from './millrace.js';

/** @type {string[]} */
const faults = [];
let isClosing = false;

/** @type {(path: string, options?: RequestInit) => Promise<string>} */
async function askService(path, options) {
  const response = await fetch(path, options);
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  return response.text();
}

/**
 * @param {Millrace} millrace
 * @param {{name: string, seen: number}} state
 */
async function read(millrace, state) {
  const lastOfKey = new Map();
  const onGap = (/** @type {{cause: string}} */ { cause }) => cause === 'permissions' || faults.push(`${state.name} has a gap: ${cause}`);
  for await (const { key, value } of millrace.subscribe({ topics: ['orders'], start: 'earliest', onGap })) {
    const number = Number(String(value).split('/')[1]);
    if (number <= lastOfKey.get(key)) faults.push(`${state.name} got ${value} after ${lastOfKey.get(key)}`);
    lastOfKey.set(key, number);
    state.seen++;
  }
}

/**
 * @param {string} name
 * @param {string | string[]} urls
 */
function connect(name, urls) {
  const state = { name, connection: '', issuer: '', sent: 0, acknowledged: 0, seen: 0 };
  const fail = (/** @type {Error} */ error) => faults.push(`${name}: ${error.name}: ${error.message}`);
  let issuer = '';
  const ticket = async () => {
    const text = await askService('/ticket');
    issuer = JSON.parse(atob(text.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'))).sub;
    return text;
  };
  const millrace = new Millrace(urls, { ticket, reuseTicket: true });
  millrace.addEventListener('connectionstatechange', () => {
    state.connection = millrace.connectionState;
    if (state.connection === 'connected') state.issuer = issuer;
  });
  read(millrace, state).catch(fail);
  setInterval(() => {
    if (isClosing || !state.issuer) return;
    const number = ++state.sent;
    millrace.send('orders', [{ key: `${name}/${number % 10}`, value: `${name}/${number}` }]).then(() => state.acknowledged++, fail);
  }, 100);
  return state;
}

const clients = [connect('direct', JSON.parse(await askService('/urls.json'))), connect('proxy', '/events/')];
setInterval(async () => {
  const lines = clients.map(({ name, connection, issuer }) => `${name}: ${connection}, with tickets of ${issuer}.`);
  document.getElementsByTagName('pre')[0].textContent = [...lines, ...faults].join('\n');
  const body = JSON.stringify({ isClosing, clients, faults: faults.slice(0, 10) });
  // A report fails during a deployment. The next one has the same counts.
  isClosing = await askService('/report', { method: 'POST', body }).then(JSON.parse, () => isClosing);
}, 1000);
