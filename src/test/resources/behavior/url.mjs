// Programs that subscribe by a topic's URL, without a client library.
import { on } from 'node:events';
import { setTimeout as pace } from 'node:timers/promises';
import { numbers, order, valueOf } from './broker.mjs';

/** @type {(broker: import('./broker.mjs').Broker, path: string) => AsyncGenerator<any>} */
async function* messages({ url, login }, path) {
  const socket = new WebSocket(url.replace('http', 'ws') + path, login ? ['millrace.json.v1', `millrace.auth.${login.token}`] : []);
  try {
    for await (const [{ data }] of on(socket, 'message')) yield JSON.parse(data);
  } finally {
    socket.close();
  }
}

/** @type {Record<string, import('./broker.mjs').Program>} */
export const everywhere = {
  // It lasts over 12 s, so that periodic messages show.
  async live(broker, topic) {
    const values = [];
    /** @type {Record<string, string>} */
    const types = {};
    await broker.write(topic, numbers(3));
    for await (const { type, records = [] } of messages(broker, `/v1/topics/${topic}?from=earliest`)) {
      const isLive = 'caughtUp' in types;
      types[type] = type in types ? 'repeatedly' : 'once';
      values.push(...records.map(valueOf));
      if (values.length >= 15) break;
      if (type === (isLive ? 'records' : 'caughtUp')) await pace(1000).then(() => broker.write(topic, [String(values.length)]));
    }
    return { records: order(values), messages: Object.entries(types).map((each) => each.join(' ')).join(', ') };
  },

  async resume(broker, topic) {
    let token;
    await broker.write(topic, numbers(3));
    for await (const message of messages(broker, `/v1/topics/${topic}?from=earliest`)) {
      token = message.resumeToken;
      if (message.type === 'caughtUp') break;
    }
    await broker.write(topic, ['3']);
    for await (const message of messages(broker, `/v1/topics/${topic}?from=resume:${token}`)) {
      if (message.records) return { first: message.records };
    }
    throw new Error('the stream has ended');
  },

  // The backlog exceeds what the sockets hold.
  async slowEventStream(broker, topic) {
    const all = numbers(1200, 10_000);
    await broker.write(topic, all.slice(0, 600));
    await broker.write(topic, all.slice(600));
    const response = await broker.fetch(`/v1/topics/${topic}?from=earliest`, undefined, { Accept: 'text/event-stream' });
    let text = '';
    for await (const chunk of /** @type {any} */ (response.body).pipeThrough(new TextDecoderStream())) {
      const tail = text.slice(-20) + chunk;
      text += chunk;
      if (tail.includes('caughtUp')) break;
      await pace(chunk.length / 1000);
    }
    const values = Array.from(text.matchAll(/"value":"(\d+)"/g), (match) => match[1]);
    return { status: response.status, events: [...new Set(text.match(/(?<="type":")\w+/g))], records: order(values) };
  },
};
