// Runs in the browser: shows the customer's open orders, and writes new ones.
import { Millrace } from 'millrace';

const form = document.forms[0];
const [list] = document.getElementsByTagName('ul');
const [status] = document.getElementsByTagName('output');

/** @param {unknown} message */
function say(message) {
  status.textContent = String(message);
}

/** @param {string} path */
async function askShop(path) {
  const answer = await fetch(path);
  if (answer.status === 401) location.reload(); // The session has ended: back to the login page.
  if (!answer.ok) throw new Error(await answer.text());
  return answer.text();
}

const customer = await askShop('/name');
const millrace = new Millrace('http://127.0.0.1:8080', {
  ticket: () => askShop('/ticket'),
  reuseTicket: true,
  onDisconnected: (error) => {
    if (error.name !== 'CREDENTIAL_EXPIRED') say(`Reconnecting: ${error.message}`);
  },
});

form.addEventListener('submit', (event) => {
  event.preventDefault();
  const key = `${customer}/${crypto.randomUUID()}`;
  const order = { item: new FormData(form).get('product'), status: 'open' };
  millrace.send('orders', [{ key, valueJson: order }]).then(() => form.reset(), say);
});

const rows = new Map();
const openOrders = millrace.subscribe({
  topics: ['orders'],
  start: 'table',
  where: "value.status = 'open'",
  onCaughtUp: () => say(`Live, as ${customer}`),
  onReset: () => {
    rows.clear();
    list.replaceChildren();
  },
});
try {
  for await (const { partition, key, value } of openOrders) {
    const id = `${partition}/${key}`; // A deletion removes only the row of its own partition.
    if (value === null) {
      rows.get(id)?.remove();
      rows.delete(id);
    } else {
      if (!rows.has(id)) rows.set(id, list.appendChild(document.createElement('li')));
      rows.get(id).textContent = JSON.parse(String(value)).item;
    }
  }
} catch (error) {
  say(error);
}
