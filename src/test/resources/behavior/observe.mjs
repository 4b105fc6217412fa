// Runs all programs at once against an open node and a secured one, and prints what they saw as JSON.
import { readFileSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import { Broker, LIMIT_MS } from './broker.mjs';

/** Members whose values differ from run to run. Only their types are compared. */
const VARYING = new Set(['timestampMs', 'topicId', 'resumeToken']);

const [folder, jar, nodeJar, openPort, securedPort, file] = process.argv.slice(2);
const password = readFileSync(file, 'utf8').replace(/.*password="(.*?)".*/s, '$1');
const brokers = {
  open: new Broker(Number(openPort), { folder, jar, nodeJar }),
  secured: new Broker(Number(securedPort), { folder, jar, nodeJar }, { token: readFileSync(`${folder}/token`, 'utf8'), password, file }),
};

/** @type {(broker: Broker, name: string, program: import('./broker.mjs').Program) => Promise<[string, object]>} */
async function observe(broker, name, program) {
  const seen = broker.require(`/v1/topics/${name}`, { partitions: 1 }).then(() => program(broker, name));
  return [name, await Promise.race([seen.catch((error) => ({ failure: error.stack })), after(LIMIT_MS, { failure: 'it did not end' })])];
}

const runs = [];
for (const client of ['http', 'url', 'javascript', 'java', 'librdkafka']) {
  const programs = await import(`./${client}.mjs`);
  for (const [mode, broker] of Object.entries(brokers)) {
    for (const [name, program] of Object.entries({ ...programs.everywhere, ...programs[mode] })) runs.push(observe(broker, `${mode}.${client}.${name}`, program));
  }
}

/** @type {(name: string, value: unknown) => unknown} */
const stable = (name, value) => (VARYING.has(name) ? typeof value : typeof value === 'bigint' ? `${value}n` : value);
process.stdout.write(JSON.stringify(Object.fromEntries(await Promise.all(runs)), stable, 1), () => process.exit());
