// The rehearsal's crowd: pages.mjs COUNT NODE-URL PROXY-URL. Each page connects from an address of its own. A page reads
// one product's prices as version 1 of their schema. The journal has a price once all pages of its product have it.
import { setTimeout as pause } from 'node:timers/promises';
import { Millrace } from '../../../../src/main/resources/io/millrace/javascript/millrace.js';
import { BrowserSocket } from '../../../bench/browsers/socket.mjs';

/** As in PriceService. */
const PRODUCTS = 50;

/** One nginx process shares the cores with all nodes. If all pages came at once, its own connects would time out. */
const ARRIVAL_INTERVAL_MS = 10;
const [count, node, proxy] = process.argv.slice(2);
const pagesPerProduct = Math.ceil(count / PRODUCTS);

/** @type {Map<string, Set<number>>} the pages that have a price, by its id */
const readers = new Map();

/** @type {(product: number) => Promise<string>} */
async function issueTicket(product) {
  const response = await fetch(`${node}/v1/tickets`, {
    method: 'POST',
    headers: { 'Authorization': `Basic ${btoa(`pages:${process.env.PASSWORD}`)}`, 'Content-Type': 'application/json' },
    body: JSON.stringify({ topics: ['prices'], operations: ['read'], seconds: 3600, keyPrefixes: [`product${product}/`] }),
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()).ticket;
}

/** @type {(page: number, ticket: string) => Promise<never>} */
async function show(page, ticket) {
  await pause(page * ARRIVAL_INTERVAL_MS);
  const WebSocket = BrowserSocket.bind(null, `127.1.${page >> 8}.${page & 255}`);
  const millrace = new Millrace(proxy, { ticket, WebSocket, onDisconnected: ({ name }) => console.log(`disconnected ${page} ${name}`) });
  const onGap = ({ cause }) => console.log(`failed page ${page} has a gap: ${cause}`);
  for await (const { key, value, valueJson } of millrace.subscribe({ topics: ['prices'], start: 'earliest', schemaVersion: 1, onGap })) {
    if (key !== `product${page % PRODUCTS}/` || Object.keys(valueJson ?? {}).join() !== 'id') throw new Error(`page ${page} has got ${key} ${value}`);
    const pages = readers.get(valueJson.id) ?? new Set();
    if (pages.has(page)) throw new Error(`page ${page} has got ${value} twice`);
    readers.set(valueJson.id, pages.add(page));
    if (pages.size === pagesPerProduct) console.log(`saw ${valueJson.id}`);
  }
  throw new Error(`the stream of page ${page} has ended`);
}

const tickets = [];
while (tickets.length < PRODUCTS) tickets.push(await issueTicket(tickets.length));
await Promise.all(Array.from({ length: PRODUCTS * pagesPerProduct }, (_, page) => show(page, tickets[page % PRODUCTS])));
