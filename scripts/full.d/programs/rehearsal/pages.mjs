// The rehearsal's crowd: pages.mjs COUNT NODE-URL PROXY-URL. Each page connects from an address of its own. A page reads
// one product's prices as version 1 of their schema, and checks their order.
// The journal has a price once all pages of its product have it.
import { once } from 'node:events';
import { Millrace } from '../../../../src/main/resources/io/millrace/javascript/millrace.js';
import { BrowserSocket } from '../../../bench/browsers/socket.mjs';

/** As in PriceService. */
const PRODUCTS = 50;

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

/**
 * Opens a product's pages one after the other. This process and nginx share the cores with all nodes, and cannot make all
 * handshakes within a client's timeout.
 * @type {(ticket: string, product: number) => Promise<void>}
 */
async function openPages(ticket, product) {
  for (let page = product; page < PRODUCTS * pagesPerProduct; page += PRODUCTS) {
    const WebSocket = BrowserSocket.bind(null, `127.1.${page >> 8}.${page & 255}`);
    const millrace = new Millrace(proxy, { ticket, WebSocket, onDisconnected: ({ name }) => console.log(`disconnected ${page} ${name}`) });
    show(page, millrace); // Its failure ends the process.
    while (millrace.connectionState !== 'connected') await once(millrace, 'connectionstatechange');
  }
}

/** @type {(page: number, millrace: Millrace) => Promise<never>} */
async function show(page, millrace) {
  const onGap = ({ cause }) => console.log(`failed page ${page} has a gap: ${cause}`);
  /** @type {Record<string, number>} the next round of each producer */
  const rounds = { old: 0, new: 0 };
  for await (const { key, value, valueJson } of millrace.subscribe({ topics: ['prices'], start: 'earliest', schemaVersion: 1, onGap })) {
    if (key !== `product${page % PRODUCTS}/` || Object.keys(valueJson ?? {}).join() !== 'id') throw new Error(`page ${page} has got ${key} ${value}`);
    const [release] = valueJson.id.split('-');
    const expected = `${release}-${page % PRODUCTS}-${rounds[release]++}`;
    if (valueJson.id !== expected) throw new Error(`page ${page} has got ${valueJson.id} in place of ${expected}`);
    const pages = readers.get(valueJson.id) ?? new Set();
    readers.set(valueJson.id, pages.add(page));
    if (pages.size === pagesPerProduct) console.log(`saw ${valueJson.id}`);
  }
  throw new Error(`the stream of page ${page} has ended`);
}

const tickets = [];
while (tickets.length < PRODUCTS) tickets.push(await issueTicket(tickets.length));
await Promise.all(tickets.map(openPages));
