// A client among nodes that are silent, slow, isolated or refusing, in simulated time. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

let [nowMs, shortestIntervalMs, seed] = [0, 0, 1];
const timers = new Set();
const schedule = (action, delayMs, everyMs) => [...timers.add({ action, dueMs: nowMs + delayMs, everyMs })].at(-1);
performance.now = () => nowMs;
Math.random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
globalThis.setTimeout = (action, ms) => schedule(action, ms);
globalThis.setInterval = (action, ms) => schedule(action, ms, ms);
globalThis.clearTimeout = globalThis.clearInterval = (timer) => timers.delete(timer);

/** @param {number} ms */
async function pass(ms) {
  const end = schedule(() => {}, ms);
  await turn();
  while (timers.has(end)) {
    const next = [...timers].reduce((first, each) => (each.dueMs < first.dueMs ? each : first));
    nowMs = next.dueMs;
    if (next.everyMs) next.dueMs += Math.max(next.everyMs, shortestIntervalMs);
    else timers.delete(next);
    next.action();
  }
  await turn();
}

/** @type {{id: number, roundTripMs: number, pausedUntilMs: number, isIsolated?: boolean, fullAt?: string, refusal?: number}[]} */
let nodes;
/** @type {Socket[]} */
let sockets;
/** @type {string[]} */
let losses;
/** @type {Millrace} */
let client;

class Socket {
  readyState = 0;
  /** @type {string[]} */
  sent = [];
  isBusy = false;

  /** @param {URL} url the host proxy leads to each node in turn */
  constructor(url) {
    this.node = nodes[url.hostname === 'proxy' ? sockets.length % 3 : url.hostname[1]];
    sockets.push(this);
    this.#later(() => {
      if (this.node.fullAt === 'upgrade') return void this.onerror(); // A page cannot see the status 503.
      this.readyState = 1;
      this.onopen();
    });
  }

  #later(action) {
    const delayMs = Math.max(0, this.node.pausedUntilMs - nowMs) + this.node.roundTripMs;
    if (delayMs < Infinity && !this.isBusy) setTimeout(() => this.readyState < 3 && action(), delayMs);
  }

  say(message) {
    this.#later(() => this.onmessage({ data: JSON.stringify(message) }));
  }

  send(text) {
    const { type } = JSON.parse(text);
    this.sent.push(type);
    this.last = JSON.parse(text);
    if (type === this.node.fullAt) return void this.#later(() => this.onclose({ code: 4008 }));
    if (type === 'ping') this.say({ type: 'pong' });
    if (type === 'hello' && this.node.isIsolated) this.say({ type: 'nodeStatus', serving: false });
    if (type === 'hello') this.say({ type: 'authentication', mechanisms: ['PLAIN'] });
    if (type !== 'authenticate') return;
    if (this.node.refusal) this.#later(() => this.onclose({ code: this.node.refusal }));
    else this.say({ type: 'welcome', clusterId: 'c', nodeId: this.node.id, maxFrameBytes: 1e6, features: ['latestRows'] });
  }

  close() {
    this.readyState = 3;
  }
}

const senders = (type) => sockets.filter(({ sent }) => sent.includes(type));
const used = () => senders('subscribe').at(-1);
const setAll = (traits) => nodes.forEach((node) => Object.assign(node, traits));
const ALL = ['n0', 'n1', 'n2'];

/** @type {(ms: number, hosts?: string[]) => Promise<Socket>} */
async function start(ms, hosts = ALL) {
  client = new Millrace(hosts.map((host) => `http://${host}`), { WebSocket: Socket, user: 'u', password: 'p', onDisconnected: ({ message }) => losses.push(message) });
  client.subscribe({ topics: ['t'] });
  await pass(ms);
  return used();
}

/** @type {(name: string, body: () => Promise<void>) => Promise<void>} */
async function should(name, body) {
  try {
    for (let run = 0; run < 20; run++) {
      [nodes, sockets, losses, shortestIntervalMs] = [[0, 1, 2].map((id) => ({ id, roundTripMs: 5, pausedUntilMs: 0 })), [], [], 0];
      await body();
      client.close();
      await pass(11_000);
      assert.deepEqual([timers.size, sockets.filter(({ readyState }) => readyState < 3)], [0, []]);
    }
  } catch (error) {
    console.log(`should ${name}: ${error.stack}`);
    process.exitCode = 1;
    timers.clear();
  }
}

await should('start beside a silent and an isolated node', async () => {
  nodes[0].pausedUntilMs = Infinity;
  nodes[1].isIsolated = true;
  assert.equal((await start(400))?.node, nodes[2]);
  assert.equal(senders('authenticate').length, 1);
});

await should('wait for two slow handshakes, and authenticate once', async () => {
  setAll({ pausedUntilMs: nowMs + 10_000 });
  assert.ok(await start(11_000));
  assert.deepEqual([sockets.length, senders('authenticate').length], [2, 1]);
});

await should('reconnect to another node with one slow handshake', async () => {
  const first = await start(100);
  setAll({ pausedUntilMs: nowMs + 2_900 });
  first.onclose({ code: 1006 });
  await pass(3_000);
  assert.notEqual(used().node, first.node);
  assert.equal(sockets.length, 2);
});

for (const hosts of [ALL, ['proxy']]) {
  await should(`leave a silent node of ${hosts}`, async () => {
    const first = await start(100 + 20_000 * Math.random(), hosts);
    first.node.pausedUntilMs = Infinity;
    await pass(6_400);
    assert.notEqual(used().node, first.node);
    assert.deepEqual([losses.length, client.connectionState], [1, 'connected']);
  });

  await should(`stay on an isolated node of ${hosts} until another accepts it`, async () => {
    setAll({ isIsolated: true });
    const first = await start(30_000, hosts);
    const other = Object.assign(nodes[(first.node.id + 1) % 3], { isIsolated: false, refusal: 4013 });
    await pass(30_000);
    assert.deepEqual([senders('subscribe'), losses], [[first], []]);
    other.refusal = undefined;
    await pass(33_000);
    assert.equal(used().node, other);
  });
}

await should('leave at once when its node is isolated', async () => {
  const first = await start(100);
  first.say({ type: 'nodeStatus', serving: false });
  await pass(50);
  assert.notEqual(used().node, first.node);
});

await should('pass over a node that refuses its reconnect, and end when all do', async () => {
  const first = await start(100);
  nodes[(first.node.id + 1) % 3].refusal = 4013;
  first.onclose({ code: 1006 });
  await pass(200);
  assert.equal(client.connectionState, 'connected');
  setAll({ refusal: 4013 });
  used().onclose({ code: 1006 });
  await pass(200);
  assert.equal(client.connectionState, 'closed');
});

for (const fullAt of ['upgrade', 'hello', 'subscribe']) {
  await should(`back off while full nodes refuse its ${fullAt}`, async () => {
    setAll({ fullAt });
    await start(60_000);
    assert.ok(sockets.length <= 22, `${sockets.length} attempts`);
    nodes[0].fullAt = undefined;
    await pass(31_000);
    assert.equal(used().node, nodes[0]);
  });
}

await should('leave sooner if records have just arrived', async () => {
  const first = await start(100);
  for (let left = 100 + 50 * Math.random(); left > 0; left--) {
    first.say({ type: 'placementChanged' });
    await pass(100);
  }
  first.node.pausedUntilMs = Infinity;
  await pass(4_400);
  assert.notEqual(used().node, first.node);
});

await should('skip nothing if a member reconnects before its first commit', async () => {
  const first = await start(100);
  client.subscribe({ topics: ['t'], group: 'g' });
  first.say({ type: 'assigned', streamId: 2, memberEpoch: 1, positions: [{ topic: 't', partition: 0, nextOffset: '10' }] });
  await pass(100);
  first.onclose({ code: 1006 });
  await pass(200);
  assert.deepEqual([used().last.start, used().last.offsets], ['offsets', [{ topic: 't', partition: 0, offset: '10' }]]);
});

await should('try a wrong password once', async () => {
  setAll({ refusal: 4013 });
  await start(1_000);
  assert.deepEqual([sockets.length, client.connectionState], [1, 'closed']);
});

for (const [name, hosts, ms, disturb] of [
  ['round trips of 2 s', ALL, 60_000, () => setAll({ roundTripMs: 2_000 })],
  ['a hidden tab', ALL, 600_000, () => (shortestIntervalMs = 60_000)],
  ['a pause of the only broker', ['n0'], 20_000, () => setAll({ pausedUntilMs: nowMs + 7_000 })],
  ['a long download', ALL, 10_000, () => (used().isBusy = true)],
  ['a long upload', ['proxy'], 10_000, () => Object.assign(used(), { isBusy: true, bufferedAmount: 1 })],
  ['a quota', ['proxy'], 10_000, () => {
    used().say({ type: 'throttle' });
    used().isBusy = true;
  }],
  ['a write that cannot be repeated', ALL, 10_000, () => {
    used().node.pausedUntilMs = Infinity;
    assert.rejects(client.send('t', [{ key: 'k', value: 'v' }], { ifKeyOffset: 1 }), { name: 'CLOSED' });
  }],
]) {
  await should(`keep its connection through ${name}`, async () => {
    const first = await start(100, hosts);
    disturb();
    await pass(ms);
    assert.deepEqual([senders('subscribe'), losses], [[first], []]);
  });
}

await should('leave a silent node soon in a tab whose intervals are throttled', async () => {
  globalThis.document = { hidden: true };
  globalThis.MessageChannel = class {
    port1 = { close() {} };
    port2 = { postMessage: () => schedule(this.port1.onmessage, 0) };
  };
  shortestIntervalMs = 60_000;
  const first = await start(100, ALL);
  await pass(30_000);
  first.node.pausedUntilMs = Infinity;
  await pass(8_000);
  assert.notEqual(used().node, first.node);
});
