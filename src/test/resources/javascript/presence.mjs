// Pages with tickets on a real broker: node presence.mjs URL PASSWORD CASE. Run by PresenceIT, which has created the users shop and blog.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { Millrace, MillraceError } from '../../../main/resources/io/millrace/javascript/millrace.js';
import { roomView, stayIn, toPeople } from '../../../main/resources/io/millrace/javascript/rooms.js';
import { streamView, tableView } from '../../../main/resources/io/millrace/javascript/views.js';

const [url, password, topic] = process.argv.slice(2);
const REFUSED = { name: 'TOPIC_AUTHORIZATION_FAILED' };
const backend = new Millrace(url, { user: 'admin', password });

async function call(method, path, body, user = 'admin') {
  const login = user.ticket ? `Bearer ${user.ticket}` : `Basic ${btoa(`${user}:${user === 'admin' ? password : 'secret'}`)}`;
  const response = await fetch(`${url}/v1/${path}`, { method, headers: { Authorization: login, 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  const answer = JSON.parse((await response.text()) || '{}');
  if (!response.ok) throw Object.assign(new Error(), answer.error);
  return answer;
}

const create = (settings = { 'presence.enable': true }, name = topic) => call('POST', `topics/${name}`, { partitions: 2, settings });
const ticketOf = async (subject, own = ['lobby/'], issuer = 'admin') =>
  (await call('POST', 'tickets', { subject, topics: [topic], operations: ['read', 'write'], keyPrefixes: own, writeKeyPrefixes: own }, issuer)).ticket;
const pageOf = (subject, address = url) => new Millrace(address, { ticket: () => ticketOf(subject) });

/** Mounts a view, and returns a function that waits until it shows a text, or the name of an error. */
function mount(view, toText) {
  let wake = () => {};
  view.subscribe(() => wake());
  const shown = (now = view.snapshot()) => now.error?.name ?? (now.isLoading ? 'loading' : toText(now));
  return async (expected) => {
    while (shown() !== expected) {
      console.log(`shown: ${shown().slice(0, 80)}; expected: ${expected.slice(0, 80)}`);
      await new Promise((resolve) => (wake = resolve));
    }
  };
}
const watch = (client, room = 'lobby') => mount(roomView(client, { topic, room }), ({ rows }) => toPeople(rows).map(({ subject, tabs }) => `${subject}=${tabs}`).join(' '));

/** A network path whose connections can be cut on the page's side, so that the broker only hears nothing. */
async function relay() {
  const sockets = [];
  const server = createServer((page) => {
    const broker = connect(new URL(url).port, '127.0.0.1');
    page.on('error', console.log).pipe(broker.on('error', console.log), { end: false }).pipe(page);
    sockets.push(page);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${server.address().port}`, cut: () => sockets.forEach((socket) => socket.destroy()), close: () => server.close() };
}

/** The topic's values up to the first tombstone. */
async function valuesUntilDeparture() {
  const values = [];
  for await (const { value } of backend.subscribe({ topics: [topic], start: 'earliest' })) {
    if (value === null) break;
    values.push(value);
  }
  return values;
}

const CASES = {
  async tabs() {
    await create();
    const [ann, second, bob] = ['ann', 'ann', 'b/ob'].map((subject) => pageOf(subject));
    const first = await ann.enter(topic, 'lobby', 1);
    await second.enter(topic, 'lobby', 2);
    await bob.enter(topic, 'lobby/side', 9);
    const shows = watch(bob);
    await shows('ann=1,2');
    await bob.enter(topic, 'lobby', 3);
    await Promise.all([first.update(4), first.update(5)]);
    await shows('ann=2,5 b/ob=3');
    await first.leave();
    await assert.rejects(first.update(6), { name: 'CLOSED' });
    await watch(ann)('ann=2 b/ob=3');
    second.close();
    await shows('b/ob=3');
  },

  async guards() {
    await create();
    const ann = pageOf('ann');
    await backend.enter(topic, 'staff', 0);
    await watch(backend, 'staff')('admin=0');
    await watch(ann, 'staff')('');
    await watch(new Millrace(url, { ticket: await ticketOf('eve', ['staff/admin/']) }), 'staff')('');
    for (const room of ['staff', 'lobby2']) await assert.rejects(ann.enter(topic, room), REFUSED);
    for (const client of [ann, backend]) {
      await assert.rejects(client.enter(topic, 'lobby', 1, { subject: 'bob' }), REFUSED);
      await assert.rejects(client.send(topic, [{ key: 'lobby/@admin/bob/1', value: null }]), /only the broker writes/);
    }
    await assert.rejects(pageOf(undefined).enter(topic, 'lobby'), /needs a ticket with a subject/);
    for (const room of ['', 'lobby/', 'lobby/@admin/bob', 'x'.repeat(256)]) await assert.rejects(ann.enter(topic, room), { name: 'INVALID_REQUEST' });
    const rows = await Promise.all(Array.from({ length: 100 }, (_, i) => ann.enter(topic, `lobby/${i}`, 'x'.repeat(4094))));
    await assert.rejects(rows[0].update('x'.repeat(4095)), { name: 'MESSAGE_TOO_LARGE', message: /4097 bytes.*presence.value.max.bytes/ });
    await assert.rejects(ann.enter(topic, 'lobby'), { name: 'LIMIT_EXCEEDED', message: /presence.max.rows.per.connection/ });
    await rows[1].leave();
    await ann.enter(topic, 'lobby');
    await watch(ann, 'lobby/0')(`ann=${'x'.repeat(4094)}`);
    await create({}, 'plain');
    await assert.rejects(backend.enter('plain', 'lobby'), /not a presence topic/);
    await assert.rejects(call('PATCH', 'topics/plain', { settings: { 'presence.enable': true } }), /only be set when a topic is created/);
    await assert.rejects(call('PATCH', `topics/${topic}`, { settings: { 'key.index.enable': false } }), /needs key.index.enable=true/);
    await call('PATCH', `topics/${topic}`, { settings: { 'segment.ms': 120_000 } });
  },

  async crowd() {
    await create();
    const names = Array.from({ length: 6 }, (_, i) => `user${i}`);
    for (const [at, name] of names.entries()) {
      const page = pageOf(name);
      await Promise.all(Array.from({ length: 100 }, () => page.enter(topic, 'lobby', 1)));
      await watch(page)(names.slice(0, at + 1).map((each) => `${each}=${Array(100).fill(1)}`).join(' '));
    }
  },

  async routes() {
    await create();
    const shows = watch(backend);
    for (const data of [1, 2, 3]) {
      const stay = stayIn(backend, { topic, room: 'lobby', data }, assert.ifError);
      await shows(`admin=${data}`);
      stay.stop();
    }
    assert.deepEqual(await valuesUntilDeparture(), ['1', '2', '3']);
  },

  /** Each write changes the data, as a render that reads the clock does. */
  async pacing() {
    await create();
    const shows = watch(backend);
    const times = [];
    const stay = stayIn(backend, { topic, room: 'lobby', data: 0 }, () => times.length < 10 && stay.update(times.push(performance.now())));
    await shows('admin=10');
    assert.ok(times[9] - times[0] > 1_900, `nine updates took ${times[9] - times[0]} ms`);
  },

  async offline() {
    await create();
    let isOnline = false;
    const ann = new Millrace(url, { maxBlockMs: 0, ticket: () => (isOnline ? ticketOf('ann') : Promise.reject(new Error('offline'))) });
    assert.equal(await new Promise((onStatus) => stayIn(ann, { topic, room: 'lobby', data: 1 }, onStatus)), null);
    isOnline = true;
    await watch(backend)('ann=1');
  },

  async busy() {
    await create();
    const ann = new Millrace(url, { bufferBytes: 1_000, ticket: () => ticketOf('ann') });
    const row = await ann.enter(topic, 'lobby', 1);
    const lookups = Promise.allSettled(Array.from({ length: 50 }, () => ann.latest(topic, 'lobby/')));
    await assert.rejects(row.leave(), { name: 'BUFFER_EXHAUSTED' });
    await lookups;
    assert.deepEqual(await valuesUntilDeparture(), ['1']);
  },

  async firstPage() {
    await create({ 'key.history.enable': true });
    await backend.send(topic, [{ key: 'k', value: 'a' }]);
    backend.history = async () => {
      delete backend.history;
      throw new MillraceError('REQUEST_TIMED_OUT', 'the leader is changing', true);
    };
    await mount(streamView(backend, { topic, key: 'k' }), ({ records }) => records.map(({ value }) => value).join())('a');
  },

  /** The grace period is an hour. */
  async logins() {
    await create();
    let subject = 'ann';
    const [page, shows] = [new Millrace(url, { ticket: () => ticketOf(subject) }), watch(backend)];
    stayIn(page, { topic, room: 'lobby', data: 1 }, console.log);
    await shows('ann=1');
    subject = 'bob';
    await page.renewTicket();
    await shows('bob=1');
  },

  async silence() {
    await create();
    const [back, gone] = [await relay(), await relay()];
    const ann = await pageOf('ann', back.url).enter(topic, 'lobby', 1);
    await ann.update(2);
    const log = backend.subscribe({ topics: [topic], start: 'earliest' })[Symbol.asyncIterator]();
    const next = async () => log.next().then(({ value: { key, value } }) => `${key.split('/')[2]}=${value}`);
    back.cut();
    assert.deepEqual([await next(), await next(), await next()], ['ann=1', 'ann=2', 'ann=2']);
    await pageOf('bob', gone.url).enter(topic, 'lobby', 3);
    gone.close();
    gone.cut();
    assert.deepEqual([await next(), await next()], ['bob=3', 'bob=null']);
    await ann.update(4);
    assert.equal(await next(), 'ann=4', 'the end of her first connection leaves her new row alone');
  },

  async permissions() {
    await create();
    let own = ['lobby/'];
    const ann = new Millrace(url, { ticket: () => ticketOf('ann', own) });
    const errors = [];
    stayIn(ann, { topic, room: 'lobby', data: 1 }, (error) => errors.push(error?.name)).update(2);
    const shows = watch(backend);
    for (const [rooms, expected] of [[own, 'ann=2'], [['other/'], ''], [own, 'ann=2']]) {
      own = rooms;
      await ann.renewTicket();
      await shows(expected);
    }
    assert.ok(errors.includes(REFUSED.name));
  },

  async repair() {
    await create({ 'presence.enable': true, 'erasure.enable': true });
    await pageOf('ann').enter(topic, 'lobby', 1);
    await backend.erase(topic, { key: (await backend.rows(topic)).rows[0].key });
    const shows = watch(backend);
    await shows('ann=1');
    await call('DELETE', `topics/${topic}`);
    await shows('UNKNOWN_TOPIC_OR_PARTITION');
    await create();
    await shows('ann=1');
  },

  async restore() {
    await create();
    const ann = await pageOf('ann').enter(topic, 'lobby', 1);
    await call('DELETE', `topics/${topic}`);
    await ann.leave();
    await call('POST', `topics/${topic}/restore`, {});
    const values = [];
    for await (const { value } of backend.subscribe({ topics: [topic], start: 'earliest' })) if (values.push(value) === 2) break;
    assert.deepEqual(values, ['1', null]);
  },

  async rebuild() {
    const values = ({ rows, records }) => (rows ?? records).map(({ value }) => value).join();
    const views = [tableView(backend, { topic }), streamView(backend, { topic, key: 'k' })].map((view) => mount(view, values));
    for (const value of ['placed', 'delivered']) {
      for (const shows of views) await shows('UNKNOWN_TOPIC_OR_PARTITION');
      await create({ 'cleanup.policy': 'compact', 'key.index.enable': true });
      await backend.send(topic, [{ key: 'k', value }]);
      for (const shows of views) await shows(value);
      await assert.rejects(call('DELETE', `topics/${topic}/records`), ({ message }) => /compact/.test(message) && !/request again/.test(message));
      await call('DELETE', `topics/${topic}`);
    }
  },

  async answer() {
    await create({ 'key.history.enable': true });
    const tokens = Array.from({ length: 2_886 }, (_, i) => ({ key: 'a', value: `${i} ` }));
    const text = ({ records }) => records.map(({ value }) => value).join('');
    await backend.send(topic, tokens.slice(0, 2_850));
    const shows = mount(streamView(backend, { topic, key: 'a', start: 'earliest' }), text);
    for (const token of tokens.slice(2_850)) await backend.send(topic, [token]);
    await shows(text({ records: tokens }));
  },

  async nulls() {
    await create({ 'key.index.enable': true });
    const unused = { key: null, keyJson: null, value: null, valueJson: null };
    for (const [record, stored] of [[{ ...unused, value: 'a' }, 'a'], [{ ...unused, valueJson: [1] }, '[1]'], [{ valueJson: null }, 'null'], [unused, undefined]]) {
      await call('POST', `topics/${topic}/records`, { ...record, key: 'k' });
      assert.equal((await backend.latest(topic, 'k'))?.value, stored);
    }
    await assert.rejects(call('POST', `topics/${topic}/records`, { key: 'k', keyJson: 1, value: 'a' }), /given twice/);
  },

  async issuers() {
    const stateWith = async (ticket) => {
      const page = new Millrace(url, { ticket });
      await once(page, 'connectionstatechange');
      return page.connectionState;
    };
    const tickets = await Promise.all(['shop', 'blog'].map((issuer) => ticketOf('zoe', ['z/'], issuer)));
    const states = () => Promise.all(tickets.map(stateWith));
    assert.deepEqual(await states(), ['connected', 'connected']);
    const { count, connections } = await call('GET', 'connections', undefined, 'shop');
    assert.deepEqual([count, connections.map(({ user, subject }) => `${user}/${subject}`)], [1, ['shop/zoe']]);
    for (const [method, path] of [['GET', 'connections'], ['DELETE', 'connections?subject=zoe']]) {
      await assert.rejects(call(method, path, undefined, { ticket: tickets[0] }), { name: 'CLUSTER_AUTHORIZATION_FAILED' });
    }
    assert.deepEqual(await call('DELETE', 'connections?subject=zoe', undefined, 'shop'), { disconnected: 1, stored: true, missing: [], issuer: 'shop' });
    assert.deepEqual(await states(), ['closed', 'connected']);
    assert.deepEqual(await call('DELETE', 'connections?subject=zoe'), { disconnected: 2, stored: true, missing: [] });
    assert.deepEqual(await states(), ['closed', 'closed']);
  },

  async rendering() {
    await create();
    let asked = 0;
    const ticket = () => ticketOf(`user${++asked}`);
    const [relative, lazy] = [new Millrace('/events/', { ticket }), new Millrace(url, { ticket, lazyConnect: true })];
    await once(new Millrace(url, { ticket }), 'connectionstatechange');
    assert.equal(asked, 1);
    await assert.rejects(relative.send(topic, [{ value: 'x' }]), /relative address works only in a page/);
    await lazy.enter(topic, 'lobby');
  },

  /** Ann's connection is lost, and Bob closes his. */
  async ghosts() {
    await create();
    await pageOf('ann').enter(topic, 'lobby', 1);
    const [bob, shows] = [pageOf('bob'), watch(backend)];
    await bob.enter(topic, 'lobby', 2);
    await shows('ann=1 bob=2');
    bob.close();
    await shows('ann=1');
  },

  /** A subject may have one row. */
  async shares() {
    await create();
    const [ann, otherTab, bob] = ['ann', 'ann', 'bob'].map((subject) => pageOf(subject));
    const first = await ann.enter(topic, 'lobby');
    await assert.rejects(otherTab.enter(topic, 'lobby'), { name: 'LIMIT_EXCEEDED', message: /presence.max.rows.per.subject/ });
    await bob.enter(topic, 'lobby');
    await first.leave();
    await otherTab.enter(topic, 'lobby');
  },

  /** The node has memory for one row. */
  async memory() {
    await create();
    const first = await backend.enter(topic, 'a');
    await assert.rejects(backend.enter(topic, 'b'), { name: 'LIMIT_EXCEEDED', message: /presence.memory.bytes/ });
    await first.leave();
    await backend.enter(topic, 'b');
  },
};

await CASES[topic]();
process.exit(0);
