// The choice of addresses, the moves between nodes and the pings, with sockets that are in the test's hand. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

/** @type {Socket[]} */
const sockets = [];

class Socket {
  readyState = 1;
  /** @type {Record<string, any>[]} */
  sent = [];

  /** @param {URL} url */
  constructor(url) {
    this.host = url.hostname;
    sockets.push(this);
  }

  /** @param {string} text */
  send(text) {
    this.sent.push(JSON.parse(text));
  }

  /** @param {number} [code] */
  close(code) {
    Object.assign(this, { readyState: 3, code });
  }

  /** @param {object} message */
  say(message) {
    this.onmessage({ data: JSON.stringify(message) });
  }
}

/** @type {(nodeId: number) => object} */
const welcome = (nodeId) => ({ type: 'welcome', clusterId: 'c', nodeId, maxFrameBytes: 1e6, features: ['latestRows'] });

function connect(onDisconnected = assert.fail) {
  sockets.length = 0;
  const client = new Millrace('http://proxy.test', { WebSocket: Socket, onDisconnected });
  sockets[0].onopen();
  sockets[0].say(welcome(1));
  return client;
}

/**
 * Asks the client to move to node 2, and returns the socket that it opens, which leads to this node.
 * @type {(nodeId: number, clusterId?: string) => Socket | undefined}
 */
function hint(nodeId, clusterId = 'c') {
  const before = sockets.length;
  sockets[0].say({ type: 'moveHint', nodeIds: [2] });
  sockets[before]?.onopen();
  sockets[before]?.say({ type: 'identified', clusterId, nodeId });
  return sockets[before];
}

/** @type {(socket: Socket) => string[]} */
const types = (socket) => socket.sent.map(({ type }) => type).filter((type) => type !== 'ping');

// Clients start at all addresses.
for (let i = 0; i < 90; i++) new Millrace(['http://a.test', 'http://b.test', 'http://c.test'], { WebSocket: Socket }).close();
assert.equal(new Set(sockets.map(({ host }) => host)).size, 3);

// Another cluster is told nothing, and a sticky proxy ends the attempts.
let client = connect();
assert.deepEqual(types(hint(2, 'other')), ['identify']);
assert.equal(hint(1).readyState, 3);
assert.equal(hint(2), undefined);
assert.equal(sockets[0].readyState, 1);
client.close();

// The worker of a queue stays.
client = connect();
client.work({ group: 'q', topics: ['t'] });
assert.equal(hint(2), undefined);
client.close();

// A member commits first, and stays the same member. Its old node does not take the close for a departure.
client = connect();
client.subscribe({ group: 'g', topics: ['t'] });
sockets[0].say({ type: 'subscribed', streamId: 1, positions: [] });
sockets[0].say({ type: 'assigned', streamId: 1, memberEpoch: 4, positions: [{ topic: 't', partition: 0, nextOffset: '7' }] });
let next = hint(2);
next.say(welcome(2));
assert.deepEqual([types(sockets[0]), types(next)], [['hello', 'subscribe', 'commit'], ['identify', 'hello']]);
sockets[0].say({ type: 'committed', requestId: '0', streamId: 1, offsets: [] });
while (sockets[0].readyState === 1) await turn();
assert.deepEqual([client.connectionState, sockets[0].code], ['connected', undefined]);
assert.deepEqual(next.sent.at(-1), { ...sockets[0].sent[1], memberEpoch: 4, start: 'offsets', offsets: [{ topic: 't', partition: 0, offset: '7' }], lastRecords: null, resumeToken: 'AQFjAIQY_p4' });
client.close();

// A request in flight is answered first.
client = connect();
const lookup = client.latest('t', 'k');
next = hint(2);
next.say(welcome(2));
assert.equal(sockets[0].readyState, 1);
sockets[0].say({ type: 'latestReply', requestId: sockets[0].sent.at(-1).requestId, offset: -1 });
assert.equal(await lookup, null);
while (sockets[0].readyState === 1) await turn();
assert.deepEqual(types(next), ['identify', 'hello']);
client.close();

// A node that refuses the client costs it nothing, and is not tried without end.
client = connect();
for (let i = 0; i < 3; i++) hint(2).onclose({ code: 4013 });
assert.deepEqual([hint(2), client.connectionState, sockets[0].readyState], [undefined, 'connected', 1]);
client.close();

// A reader pings less while messages arrive, and a worker does not. Both give up a silent broker after 12 s.
let beats = [];
globalThis.setInterval = (task, ms) => void (ms === 1_000 && beats.push(task));
const passThreeSeconds = () => [1, 2, 3].forEach(beats[0]);
for (const [use, pings] of [[() => client.subscribe({ topics: ['t'] }), 2], [() => client.work({ topics: ['t'], group: 'g' }), 8]]) {
  beats = [];
  client = connect(() => {});
  use();
  for (let i = 0; i < 24; i++) {
    beats[0]();
    sockets[0].say({ type: 'pong' });
  }
  assert.equal(sockets[0].sent.filter(({ type }) => type === 'ping').length, pings);
  for (const state of ['connected', 'connected', 'connected', 'reconnecting']) {
    passThreeSeconds();
    assert.equal(client.connectionState, state);
  }
  client.close();
}
process.exit();
