// The loads of clients.sh over one WebSocket, through the JavaScript client of Millrace or of NATS JetStream, with default settings.
// Each line of the input names a case, its seconds of warm-up and its measured seconds. The answer has the records a second, and the
// microseconds of CPU time for a record in the client and in the server.
//
//   node clients.mjs millrace|nats URL SERVER_PID NATS_MODULES
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Millrace } from '../../../src/main/resources/io/millrace/javascript/millrace.js';
import { cpuMicros } from './processes.mjs';

const BACKLOG_RECORDS = 300_000;
const [system, url, serverPid, natsModules] = process.argv.slice(2);

/**
 * @typedef {object} Client
 * @property {(topic: string) => Promise<unknown>} create
 * @property {(topic: string, key: string, event: object) => Promise<unknown>} send
 * @property {(topic: string) => AsyncGenerator<object>} read
 */

/** @returns {Client} */
function connectMillrace() {
  const millrace = new Millrace(url);
  return {
    create: (topic) => fetch(`${url}/v1/topics/${topic}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"partitions":1}' }),
    send: (topic, key, valueJson) => millrace.send(topic, [{ key, valueJson }]),
    async *read(topic) {
      for await (const { value } of millrace.subscribe({ topics: [topic], start: 'earliest' })) yield JSON.parse(value);
    },
  };
}

/** @returns {Promise<Client>} */
async function connectNats() {
  const load = createRequire(`${natsModules}/`);
  const connection = await load('@nats-io/nats-core').wsconnect({ servers: url });
  const streams = load('@nats-io/jetstream').jetstream(connection);
  const manager = await streams.jetstreamManager();
  return {
    create: (name) => manager.streams.add({ name, subjects: [`${name}.*`] }),
    send: (topic, key, event) => streams.publish(`${topic}.${key}`, JSON.stringify(event)),
    async *read(topic) {
      const messages = await (await streams.consumers.get(topic)).consume({ max_messages: 1000 });
      try {
        for await (const message of messages) yield message.json();
      } finally {
        messages.stop();
      }
    },
  };
}

const client = system === 'nats' ? await connectNats() : connectMillrace();
let records = 0;
let topics = 0;
let isRunning = false;

/** @param {string} topic */
const sendNext = (topic) => client.send(topic, `k${records % 1000}`, { id: records, gate: `B${records % 40}`, status: 'boarding', note: 'x'.repeat(130) });

/** @type {(topic: string, writers: number, goesOn?: () => boolean) => Promise<unknown>} */
const write = (topic, writers, goesOn = () => isRunning) => Promise.all(Array.from({ length: writers }, async () => {
  for (; goesOn(); records++) await sendNext(topic);
}));

/** @type {Record<string, (topic: string) => Promise<unknown>>} */
const CASES = {
  'send-1': (topic) => write(topic, 1),
  'send-200': (topic) => write(topic, 200),
  async echo(topic) {
    const events = client.read(topic);
    for (; isRunning; records++) await Promise.all([sendNext(topic), events.next()]);
    await events.return();
  },
  async drain(topic) {
    while (isRunning) {
      const events = client.read(topic);
      for (const end = records + BACKLOG_RECORDS; isRunning && records < end; records++) await events.next();
      await events.return();
    }
  },
};

/** @param {number} backlogRecords */
async function newTopic(backlogRecords) {
  const topic = `events${topics++}`;
  await client.create(topic);
  records = 0;
  await write(topic, 500, () => records < backlogRecords);
  return topic;
}

const counters = () => [records, performance.now() / 1000, cpuMicros(process.pid), cpuMicros(serverPid)];

let backlog;
for await (const line of createInterface(process.stdin)) {
  const [name, warmUpSeconds, measuredSeconds] = line.split(' ');
  const topic = name === 'drain' ? (backlog ??= await newTopic(BACKLOG_RECORDS)) : await newTopic(0);
  isRunning = true;
  const load = CASES[name](topic);
  await sleep(warmUpSeconds * 1000);
  const before = counters();
  await sleep(measuredSeconds * 1000);
  const [count, seconds, ofClient, ofServer] = counters().map((counter, at) => counter - before[at]);
  isRunning = false;
  await load;
  console.log([count / seconds, ofClient / count, ofServer / count].map((figure) => figure.toFixed(2)).join('\t'));
}
process.exit(0);
