// Programs that use plain HTTP.
import { bearer, numbers, run } from './broker.mjs';

/** @type {(name: string, type: string) => object} The body that registers a record with one field. */
const schemaOf = (name, type) => ({ schema: JSON.stringify({ type: 'record', name: 'Order', fields: [{ name, type }] }) });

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

  async schemaChanges({ ask, require }, topic) {
    for (const type of ['string', 'bytes']) await require(`/registry/subjects/${topic}-value/versions`, schemaOf('ref', type));
    const path = `/v1/topics/${topic}/records`;
    const { status } = await ask(`${path}?encode=schema`, { valueJson: { ref: '123e4567-e89b-12d3-a456-426614174000' } });
    // The version that stores the text is the first. Any other would hold other bytes.
    const first = await require(`/registry/subjects/${topic}-value/versions/1`);
    const { records } = await require(`${path}?decode=schema`);
    return { status, storedAsOtherBytes: records.some(({ schemaId }) => schemaId !== first.id) };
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

  async rejectedEvent({ url, require, ticket, problems }, topic) {
    const secret = 'DE89370400440532013000';
    await require(`/registry/subjects/${topic}-value/versions`, schemaOf('account', 'string'));
    const visitor = await ticket(topic, undefined, ['write']);
    // From an address of its own, since a diagnosis merges the refusals of one address.
    const { lines } = await run('curl', ['-sS', '--interface', '127.0.0.2', '--oauth2-bearer', visitor, '--json', `{"account":{"iban":"${secret}"}}`,
      `${url}/v1/topics/${topic}/events?encode=schema`]);
    return { shownToSender: lines.join().includes(secret), shownWithoutRead: (await problems(visitor)).includes(secret) };
  },

  async quota({ ask, ticket, stored }, topic) {
    const path = `/v1/topics/${topic}/events`;
    const visitor = bearer(await ticket(topic, 100));
    return { burst: await ask(path, numbers(200).join('\n'), visitor), next: await ask(path, '200', visitor), stored: await stored(topic) };
  },
};
