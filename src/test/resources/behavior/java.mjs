// The programs of ReleasedPrograms.java and ReleasedMembers.java, which are compiled against the release's Java client.
import { order } from './broker.mjs';

const MEMBERS = 'io.millrace.server.ReleasedMembers';

/** @param {string[]} lines a program's output, which ends with a JSON object */
function report(lines) {
  const seen = JSON.parse(lines[lines.length - 1]);
  return Object.fromEntries(Object.entries(seen).map(([name, value]) => [name, Array.isArray(value) ? order(value) : value]));
}

/** @type {Record<string, import('./broker.mjs').Program>} */
export const everywhere = {
  async service(broker, topic) {
    if (broker.login) await broker.limit(topic, 20_000);
    return report(await broker.java('io.millrace.server.ReleasedPrograms', broker.tcp, topic, broker.login?.token ?? ''));
  },
};

/** @type {Record<string, import('./broker.mjs').Program>} */
export const open = {
  members: async (broker, topic) => report(await broker.java(MEMBERS, broker.tcp, topic)),
  upgradedMembers: async (broker, topic) => report(await broker.javaWith(broker.clients.nodeJar, MEMBERS, broker.tcp, topic)),
};
