// The chat's web server: the page, a session cookie, rooms, tickets and deletions. New messages do not pass through it.
import { createHmac, randomUUID, timingSafeEqual } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { brokers, createTopics, deleteMessage, setMember, ticketFor } from './broker.js';

const { PORT = '3000', EVENTS_URL, SESSION_SECRET = randomUUID() } = process.env;
const NAME = /^[\w-]{1,36}$/;

/** @typedef {[status: number, body: string | Buffer, headers?: Record<string, string>]} Answer */

const dist = new URL('dist/', import.meta.url);
/** @type {(path: string, type: string) => Answer} */
const file = (path, type) => [200, readFileSync(new URL(path, dist)), { 'Content-Type': type }];
const files = new Map([['/', file('index.html', 'text/html')]]);
for (const name of readdirSync(new URL('assets', dist))) files.set(`/assets/${name}`, file(`assets/${name}`, name.endsWith('.css') ? 'text/css' : 'text/javascript'));

/** @param {string} user */
const signature = (user) => createHmac('sha256', SESSION_SECRET).update(user).digest('hex');

function userOf(cookies = '') {
  const [, user, signed] = /\bchat=([\w-]+)\.([0-9a-f]{64})/.exec(cookies) ?? [];
  return user && timingSafeEqual(Buffer.from(signed), Buffer.from(signature(user))) ? user : null;
}

/** @type {(request: import('node:http').IncomingMessage) => Promise<Answer>} */
async function answer({ url = '/', method, headers }) {
  const { pathname, searchParams } = new URL(url, 'http://localhost');
  // A page of another site cannot send this header.
  if (method !== 'POST' || !headers['x-chat']) return files.get(pathname) ?? [404, 'Not found.'];
  const user = userOf(headers.cookie);
  const name = searchParams.get('name') ?? '';
  if (pathname === '/api/session') return [200, JSON.stringify({ user, events: EVENTS_URL ?? brokers })];
  if (pathname !== '/api/ticket' && !NAME.test(name)) return [400, 'Use up to 36 letters, digits or hyphens.'];
  // Anybody can take any name. Put your own authentication here.
  if (pathname === '/api/login') return [200, '', { 'Set-Cookie': `chat=${name}.${signature(name)}; Path=/; HttpOnly; SameSite=Strict` }];
  if (!user) return [401, 'Log in first.'];
  if (pathname === '/api/ticket') return [200, await ticketFor(user)];
  if (pathname === '/api/delete') {
    const [, partition, offset] = /^(\d{1,4})-(0|[1-9]\d{0,17})$/.exec(name) ?? [];
    if (!offset) return [400, 'Name a message by its partition and offset, such as 2-918.'];
    return (await deleteMessage(user, Number(partition), offset)) ? [200, ''] : [403, 'You can delete only your own messages.'];
  }
  if (pathname !== '/api/join' && pathname !== '/api/leave') return [404, 'Not found.'];
  await setMember(user, name, pathname === '/api/join');
  return [200, ''];
}

await createTopics();
createServer(async (request, response) => {
  const [status, body, headers] = await answer(request).catch((error) => /** @type {Answer} */ ([503, error.message]));
  response.writeHead(status, { 'Content-Type': 'text/plain', 'Cache-Control': 'no-store', ...headers }).end(body);
}).listen(Number(PORT), '127.0.0.1', () => console.log(`The chat is at http://127.0.0.1:${PORT}/`));
