// The shop's web server. It logs customers in and gets tickets for their pages. No order passes through it.
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const BROKER = 'http://127.0.0.1:8080';
const PASSWORD = (await readFile('shop.password', 'utf8')).trim();
const FORM_BYTES_MAX = 1000;

// Stand-ins for your own accounts and sessions. No name may contain a slash.
const customers = new Map([['ann', 'apples'], ['bob', 'bananas']]);
/** @type {Map<string, string>} The customer of each session. */
const sessions = new Map();

/** @param {string} customer */
async function ticketFor(customer) {
  const answer = await fetch(`${BROKER}/v1/tickets`, {
    method: 'POST',
    headers: {
      Authorization: `Basic ${Buffer.from(`shop:${PASSWORD}`).toString('base64')}`,
      'Content-Type': 'application/json',
    },
    body: JSON.stringify({
      topics: ['orders'],
      operations: ['read', 'write'],
      keyPrefixes: [`${customer}/`],
      seconds: 600,
    }),
  });
  if (!answer.ok) throw new Error(`the broker gave no ticket: ${await answer.text()}`);
  return (await answer.json()).ticket;
}

/**
 * @param {import('node:http').IncomingMessage} request
 * @param {import('node:http').ServerResponse} response
 */
async function logIn(request, response) {
  if (!(Number(request.headers['content-length']) <= FORM_BYTES_MAX)) return response.writeHead(413).end();
  const form = new URLSearchParams(await text(request));
  const name = form.get('name') ?? '';
  if (customers.get(name) !== form.get('password')) return response.writeHead(401).end('Wrong name or password.\n');
  const session = randomUUID();
  sessions.set(session, name);
  return response.writeHead(303, { Location: '/', 'Set-Cookie': `shop=${session}; HttpOnly; SameSite=Strict` }).end();
}

/**
 * @param {import('node:http').IncomingMessage} request
 * @param {import('node:http').ServerResponse} response
 */
async function route(request, response) {
  const customer = sessions.get(request.headers.cookie?.match(/\bshop=([\w-]+)/)?.[1] ?? '');
  /** @type {(type: string, body: string | Buffer) => unknown} */
  const send = (type, body) => response.writeHead(200, { 'Content-Type': type, 'Cache-Control': 'no-store' }).end(body);

  switch (`${request.method} ${request.url}`) {
    case 'GET /':
      return send('text/html', await readFile(customer ? 'orders.html' : 'login.html'));
    case 'GET /page.js':
      return send('text/javascript', await readFile('dist/page.js'));
    case 'POST /login':
      return logIn(request, response);
    case 'GET /name':
    case 'GET /ticket':
      if (!customer) return response.writeHead(401).end('Log in first.\n');
      return send('text/plain', request.url === '/name' ? customer : await ticketFor(customer));
    default:
      return response.writeHead(404).end();
  }
}

createServer((request, response) => {
  route(request, response).catch((error) => {
    console.error(error);
    response.writeHead(500).end('The shop has a problem; see its log.\n');
  });
}).listen(3000, '127.0.0.1', () => console.log('The shop is at http://127.0.0.1:3000/'));
