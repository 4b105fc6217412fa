// Subscriptions by URL, over WebSocket and server-sent events, which resume with tokens.
import { setTimeout as sleep } from 'node:timers/promises';
import { awaitSignal, has } from './folder.mjs';

/**
 * @typedef {Record<string, any>} Message
 * @typedef {(url: string, signal: AbortSignal, onMessage: (message: Message) => void) => Promise<unknown>} Transport resolves when it is closed
 */

/** @type {Transport} */
export function webSocket(url, signal, onMessage) {
  const socket = new WebSocket(url.replace('http', 'ws'));
  socket.onmessage = ({ data }) => onMessage(JSON.parse(data));
  return new Promise((closed) => {
    socket.onclose = socket.onerror = closed;
    signal.onabort = () => closed(socket.close());
  });
}

/** @type {Transport} */
export async function events(url, signal, onMessage) {
  for await (const event of eventsOf(url, signal)) {
    const data = /^data: (.*)/m.exec(event)?.[1];
    if (data) onMessage({ ...JSON.parse(data), resumeToken: /^id: (.*)/m.exec(event)?.[1] });
  }
}

/**
 * @param {string} url
 * @param {AbortSignal} signal
 */
async function* eventsOf(url, signal) {
  try {
    const response = await fetch(url, { headers: { Accept: 'text/event-stream' }, signal });
    if (!response.ok) throw new Error(await response.text());
    let rest = '';
    for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
      const whole = (rest + text).split('\n\n');
      rest = whole.pop();
      yield* whole;
    }
  } catch (error) {
    if (!signal.aborted && error.cause?.code !== 'ECONNREFUSED') console.warn(`events: ${error.cause ?? error}`);
  }
}

/**
 * Reads a topic from its beginning, from the nodes in turn. It leaves the first node when the cluster has grown. To lag, it stays away each
 * time it has caught up. If it only read slowly, its socket would hold the backlog, and the broker would see no lag.
 * @param {Transport} transport
 * @param {string[]} urls the topic on each node
 * @param {number} awayMs 0 for a reader that keeps up
 * @param {(record: Message) => void} handle
 */
export async function follow(transport, urls, awayMs, handle) {
  let from = 'earliest';
  for (let turn = 0; ; turn++) {
    const connection = new AbortController();
    const hadGrown = has('grown');
    const url = `${urls[turn % urls.length]}?tokens=true&from=${from}`;
    let isLeaving = false;
    await transport(url, connection.signal, (message) => {
      if (connection.signal.aborted) return;
      if (message.type === 'gap' || (message.type === 'error' && !message.retriable)) throw new Error(`${url}: ${JSON.stringify(message)}`);
      for (const record of message.records ?? []) handle({ ...record, partition: message.partition });
      if (message.resumeToken) from = `resume:${message.resumeToken}`;
      isLeaving = awayMs > 0 && message.type === 'caughtUp' && !has('stop');
      if (isLeaving || (!awayMs && !hadGrown && has('grown'))) connection.abort();
    });
    if (isLeaving) await awaitSignal('write');
    const backMs = Date.now() + (isLeaving ? awayMs : 0);
    do await sleep(50); while (Date.now() < backMs && !has('stop'));
  }
}
