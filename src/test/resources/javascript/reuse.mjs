// Pages with reuseTicket: node reuse.mjs CASE PASSWORD URL... Run by TicketReuseIT, which obeys the lines "stop NODE" and "start NODE", and
// answers each with a line.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const [name, password, ...urls] = process.argv.slice(2);
const answers = createInterface({ input: process.stdin });

/** @type {(verb: string, node: number) => Promise<unknown>} */
function order(verb, node) {
  console.log(`${verb} ${node}`);
  return once(answers, 'line');
}

/** @type {(node: number, method: string, path: string, body?: object) => Promise<any>} */
async function call(node, method, path, body) {
  const headers = { Authorization: `Basic ${btoa(`admin:${password}`)}`, 'Content-Type': 'application/json' };
  const response = await fetch(`${urls[node - 1]}/v1/${path}`, { method, headers, body: JSON.stringify(body) });
  const text = await response.text();
  assert.ok(response.ok, text);
  return JSON.parse(text);
}

/** @type {(node: number, subject: string) => Promise<string>} */
const ticketOf = async (node, subject) => (await call(node, 'POST', 'tickets', { subject, topics: ['news'], operations: ['read'] })).ticket;

/** @type {(node: number, ticket: string) => Promise<string>} */
async function outcomeOf(node, ticket) {
  const page = new Millrace(urls[node - 1], { ticket });
  const outcome = await page.subscribe({ topics: ['news'] }).ready.then(() => 'accepted', (error) => error.name);
  page.close();
  return outcome;
}

/** @type {(client: Millrace, holds: (state: string) => boolean) => Promise<void>} */
async function awaitState(client, holds) {
  while (!holds(client.connectionState)) await once(client, 'connectionstatechange');
}

/** A page behind a balancer, which leads it to the node in its field node, and with a backend that can be down. */
class Page {
  isBackendUp = true;
  fetches = 0;

  /**
   * @param {number} node
   * @param {string} subject
   */
  constructor(node, subject) {
    this.node = node;
    const page = this;
    this.client = new Millrace('http://balancer.test', {
      reuseTicket: true,
      ticket: () => {
        this.fetches++;
        assert.ok(this.isBackendUp, 'the backend is down');
        return ticketOf(this.node, subject);
      },
      WebSocket: function (url, protocols) {
        return new WebSocket(urls[page.node - 1].replace('http', 'ws') + url.pathname, protocols);
      },
    });
  }
}

const CASES = {
  async cluster() {
    await call(1, 'POST', 'topics/news', { partitions: 1 });
    const { controller } = await call(1, 'GET', 'cluster');
    const victim = (controller % 3) + 1;
    const backend = new Millrace(urls[controller - 1], { user: 'admin', password });
    const [ann, eve] = ['ann', 'eve'].map((subject) => new Page(victim, subject));
    const [ofEve, ofBob] = await Promise.all(['eve', 'bob'].map((subject) => ticketOf(controller, subject)));
    const records = ann.client.subscribe({ topics: ['news'], start: 'earliest' })[Symbol.asyncIterator]();
    await backend.send('news', [{ value: 'before' }]);
    assert.equal((await records.next()).value.value, 'before');
    await awaitState(eve.client, (state) => state === 'connected');

    // A page resumes on another node while its backend is down.
    Object.assign(ann, { isBackendUp: false, node: controller });
    await order('stop', victim);
    await backend.send('news', [{ value: 'after' }]);
    assert.deepEqual([(await records.next()).value.value, ann.fetches], ['after', 1]);

    // Eve is disconnected while her page and its node are away. After its restart, that node refuses her tickets, and only hers.
    const { disconnected, stored } = await call(controller, 'DELETE', 'connections?subject=eve');
    assert.deepEqual([disconnected, stored, eve.fetches], [0, true, 1]);
    await order('start', victim);
    assert.deepEqual([await outcomeOf(victim, ofEve), await outcomeOf(victim, ofBob)], ['CREDENTIAL_EXPIRED', 'accepted']);

    // Her page is not ended, but has to ask the backend.
    await awaitState(eve.client, (state) => state !== 'reconnecting');
    assert.deepEqual([eve.client.connectionState, eve.fetches], ['connected', 2]);
  },

};

await CASES[name]();
process.exit(0);
