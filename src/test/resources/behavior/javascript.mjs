// Programs that use the release's JavaScript client.
import { setTimeout as pace } from 'node:timers/promises';
import { numbers, order } from './broker.mjs';

/** @type {(broker: import('./broker.mjs').Broker, options?: object) => Promise<any>} */
async function connect({ url, clients, login }, options = login && { token: login.token }) {
  const { Millrace } = await import(`${clients.folder}/millrace.mjs`);
  return new Millrace(url, options);
}

/** @param {Promise<unknown>} call */
const outcome = (call) => call.catch(({ name, message }) => ({ name, message }));

/** @type {(records: AsyncIterable<any>, last: number, workMs?: number) => Promise<string>} */
async function readUpTo(records, last, workMs) {
  const values = [];
  for await (const { value } of records) {
    values.push(value);
    if (Number(value) === last) break;
    if (workMs) await pace(workMs);
  }
  return order(values);
}

/** @type {Record<string, import('./broker.mjs').Program>} */
export const everywhere = {
  async sends(broker, topic) {
    const client = await connect(broker);
    const sent = await Promise.all(numbers(500).map((value) => client.send(topic, [{ key: 'k', value }])));
    return {
      lastResult: sent.at(-1).map((result) => ({ ...result })),
      unknownPartition: await outcome(client.send(topic, [{ value: 'x', partition: 9 }])),
      group: await readUpTo(client.subscribe({ topics: [topic], group: topic, start: 'earliest' }), 499),
      lastRecords: await readUpTo(client.subscribe({ topics: [topic], lastRecords: 10 }), 499),
    };
  },

  async slowReader(broker, topic) {
    const client = await connect(broker);
    /** @type {string[]} */
    const callbacks = [];
    await broker.write(topic, numbers(3000, 1000));
    const records = client.subscribe({ topics: [topic], start: 'earliest', onGap: () => callbacks.push('onGap') });
    return { records: await readUpTo(records, 2999, 4), callbacks };
  },
};

/** @type {Record<string, import('./broker.mjs').Program>} */
export const secured = {
  async quota(broker, topic) {
    const client = await connect(broker, { ticket: await broker.ticket(topic, 2000) });
    const otherTopic = await outcome(client.send('other', [{ value: 'x' }]));
    for (const value of numbers(30, 1000)) await client.send(topic, [{ value }]);
    return { otherTopic, stored: await broker.stored(topic) };
  },
};
