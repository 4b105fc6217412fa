// Runs in the browser: shows each bill as it is written.
const [list] = document.getElementsByTagName('ul');
const [status] = document.getElementsByTagName('output');

/** @param {string} path */
async function askService(path) {
  const response = await fetch(path);
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  return response.text();
}

try {
  /** @type {string[]} */
  const urls = JSON.parse(await askService('/urls.json'));
  // Any node serves the client, so the page also loads while one is down.
  const { Millrace } = await Promise.any(urls.map((url) => import(`${url}/millrace.js`)));
  const hasTickets = (await askService('/ticket')) !== '';
  const millrace = new Millrace(urls, hasTickets ? { ticket: () => askService('/ticket') } : {});
  const bills = millrace.subscribe({
    topics: ['bills'],
    start: 'earliest',
    onCaughtUp: () => (status.textContent = hasTickets ? 'Live, with a ticket' : 'Live, without a ticket'),
  });
  for await (const { value } of bills) list.appendChild(document.createElement('li')).textContent = String(value);
} catch (error) {
  status.textContent = String(error);
}
