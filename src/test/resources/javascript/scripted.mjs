// A client whose sockets, clock and page are in a test's hand.
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const FEATURES = ['latestRows'];

let nowMs = 0;
const timers = new Set();
const addTimer = (timer) => [...timers.add(timer)].at(-1);
export const page = new EventTarget();
export const warnings = [];
performance.now = () => nowMs;
console.warn = (text) => warnings.push(text);
Object.assign(globalThis, {
  addEventListener: page.addEventListener.bind(page),
  removeEventListener: page.removeEventListener.bind(page),
  setTimeout: (action, delayMs) => addTimer({ action, dueMs: nowMs + delayMs }),
  setInterval: (action, periodMs) => addTimer({ action, dueMs: nowMs + periodMs, periodMs }),
  clearTimeout: (timer) => timers.delete(timer),
  clearInterval: (timer) => timers.delete(timer),
});

export async function pass(ms) {
  await turn();
  nowMs += ms;
  for (const timer of timers) {
    if (timer.dueMs > nowMs) continue;
    if (timer.periodMs) timer.dueMs = nowMs + timer.periodMs;
    else timers.delete(timer);
    timer.action();
  }
  await turn();
}

/** The name of a call's error, or "done" or "waiting"; kept up to date in the returned array. */
export function states(...calls) {
  const all = calls.map(() => 'waiting');
  calls.forEach((call, at) => call.then(() => 'done', ({ name }) => name).then((state) => (all[at] = state)));
  return all;
}

/** Runs a case with a client of its own. A case that waits for ever ends Node with the status 13. */
export async function should(name, body, options = {}) {
  const sent = [];
  let socket;
  class WebSocket {
    readyState = 1;
    constructor() {
      socket = this;
    }
    send = (text) => sent.push(JSON.parse(text));
    close(code) {
      if (this.readyState === 1) sent.push({ type: 'close', code });
      this.readyState = 2;
    }
  }
  const client = new Millrace('http://127.0.0.1', { WebSocket, ...options });
  const tell = (message) => socket.onmessage({ data: JSON.stringify(message) });
  const welcome = (more = []) => tell({ type: 'welcome', clusterId: 'c', maxFrameBytes: 4 << 20, features: [...FEATURES, ...more] });
  const last = (type) => sent.findLast((message) => message.type === type);
  const answer = async (type, reply) => {
    await turn();
    tell({ requestId: last(type).requestId, ...reply });
    await turn();
  };
  const lose = () => socket.onclose({ code: 1006 });
  const reconnect = async () => {
    lose();
    await pass(100);
    welcome();
    await turn();
  };
  console.log(`should ${name}`);
  try {
    await body({ client, sent, last, welcome, answer, tell, lose, reconnect, greet: () => socket.onopen() });
    client.close();
    assert.equal(timers.size, 0, 'a timer would keep Node alive');
  } catch (error) {
    console.log(error.stack);
    process.exitCode = 1;
    client.close();
    timers.clear();
  }
  warnings.length = 0;
}
