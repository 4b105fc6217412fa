// The programs of ReleasedPrograms.java, which use the release's Java client.
import { order } from './broker.mjs';

/** @type {Record<string, import('./broker.mjs').Program>} */
export const everywhere = {
  async service(broker, topic) {
    if (broker.login) await broker.limit(topic, 20_000);
    const lines = await broker.java('io.millrace.server.ReleasedPrograms', broker.tcp, topic, broker.login?.token ?? '');
    const seen = JSON.parse(lines[lines.length - 1]);
    return Object.fromEntries(Object.entries(seen).map(([name, value]) => [name, Array.isArray(value) ? order(value) : value]));
  },
};
