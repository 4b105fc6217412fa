// Programs that use plain HTTP.
import { bearer, numbers } from './broker.mjs';

/** @type {Record<string, import('./broker.mjs').Program>} */
export const everywhere = {
  async records({ ask }, topic) {
    const path = `/v1/topics/${topic}/records`;
    const records = [{ key: 'a', value: 'Zürich', headers: [{ name: 'h', value: '1' }] }, { valueBase64: '/wA=' }, { key: 'a', value: null }];
    return {
      write: await ask(path, records),
      conflict: await ask(`${path}?ifEndOffset=1&acks=all`, { value: 'late', partition: 0 }),
      tooLarge: await ask(path, { value: 'x'.repeat(1_100_000) }),
      unknownTopic: await ask('/v1/topics/missing/records'),
      unknownPartition: await ask(path, { value: 'x', partition: 9 }),
      read: await ask(path),
      filtered: await ask(`${path}?where=${encodeURIComponent("key = 'a'")}`),
    };
  },

  async events({ ask }, topic) {
    const path = `/v1/topics/${topic}/events?keyField=id`;
    return {
      lines: await ask(path, '{"id":1}\n{"id":2}'),
      array: await ask(path, [{ id: 3 }]),
      withoutKey: await ask(path, [{ id: 4 }, {}]),
      foreignPage: await ask(path, '{"id":5}', { Origin: 'https://other.example.org' }),
      read: await ask(`/v1/topics/${topic}/records`),
    };
  },
};

/** @type {Record<string, import('./broker.mjs').Program>} */
export const secured = {
  async permissions({ ask, ticket }, topic) {
    const path = `/v1/topics/${topic}/events`;
    return {
      wrongPassword: await ask(path, '0', { Authorization: `Basic ${btoa('admin:wrong')}` }),
      otherTopic: await ask(path, '0', bearer(await ticket('other'))),
      beacon: await ask(path, `${await ticket(topic)}\n0`, { Origin: 'http://localhost' }),
      nullOriginWithProxyToken: (await ask(path, '1', { Origin: 'null' })).status,
    };
  },

  async quota({ ask, ticket, stored }, topic) {
    const path = `/v1/topics/${topic}/events`;
    const visitor = bearer(await ticket(topic, 100));
    return { burst: await ask(path, numbers(200).join('\n'), visitor), next: await ask(path, '200', visitor), stored: await stored(topic) };
  },
};
