// Programs that use librdkafka, through kcat.
import { numbers, order, run } from './broker.mjs';

/** @type {(broker: import('./broker.mjs').Broker, words: string, input?: string[]) => ReturnType<typeof run>} */
function kcat({ kafka, login }, words, input) {
  const settings = login ? ['security.protocol=sasl_plaintext', 'sasl.mechanisms=SCRAM-SHA-512', 'sasl.username=admin', `sasl.password=${login.password}`] : [];
  return run('kcat', ['-b', kafka, ...settings.flatMap((setting) => ['-X', setting]), ...words.split(' ')], input);
}

/** @type {Record<string, import('./broker.mjs').Program>} */
export const everywhere = {
  async group(broker, topic) {
    const consume = async () => order((await kcat(broker, `-G ${topic} -X auto.offset.reset=earliest -e -q ${topic}`)).lines);
    return {
      produce: await kcat(broker, `-P -t ${topic} -z lz4`, numbers(5000)),
      tooLarge: await kcat(broker, `-P -t ${topic} -X message.max.bytes=2000000`, numbers(1, 1_100_000)),
      first: await consume(),
      idempotent: await kcat(broker, `-P -t ${topic} -X enable.idempotence=true`, ['5000']),
      resumed: await consume(),
    };
  },
};

/** @type {Record<string, import('./broker.mjs').Program>} */
export const secured = {
  // The first batch takes 55 s of the quota, and two more are in flight behind it.
  async quota(broker, topic) {
    await broker.limit(topic, 1000);
    const { code, errors } = await kcat(broker, `-P -t ${topic} -X client.id=${topic} -X batch.num.messages=1`, [...numbers(1, 55_000), '1', '2']);
    return { code, isThrottled: errors.includes('throttled request'), stored: await broker.stored(topic) };
  },
};
