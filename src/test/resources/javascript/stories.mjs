// The applications of StoriesIT. Each line of the input is a call of Application.java, TableApplication.java or Instance.java, and each line of the output a result or an event.
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setImmediate as turn } from 'node:timers/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const tell = (...parts) => console.log(JSON.stringify(parts));

class Application {
  #id;
  #url;
  #settings;
  #client = null;
  #saved = null;
  #allowed = 0;
  #wake = () => {};
  #reader;
  #iterator;
  #loop;
  #table;
  #inHand = null;
  #isStopping = false;

  constructor(id) {
    this.#id = id;
  }

  open(url, settings) {
    this.#url = url;
    this.#settings = settings;
  }

  get #millrace() {
    return (this.#client ??= new Millrace(this.#url));
  }

  #start() {
    const { start, timestampMs } = this.#settings;
    if (this.#saved) return { start: start === 'TABLE' ? 'table' : this.#saved.offsets && 'continue', ...this.#saved };
    if (start === 'TABLE') tell('reset', this.#id);
    return { DEFAULT: {}, EARLIEST: { start: 'earliest' }, TIMESTAMP: { timestampMs }, COUNT: { lastRecords: 1 }, TABLE: { start: 'table' } }[start];
  }

  subscribe({ topics, pattern, where }) {
    const { group, commits, isStatic, credit } = this.#settings;
    this.#reader = this.#millrace.subscribe({
      ...(pattern ? { pattern } : { topics }),
      ...(group && { group, autoCommit: commits === 'AUTOMATICALLY', instanceId: isStatic ? 'only' : null }),
      ...this.#start(),
      where,
      creditRecords: credit,
      onGap: ({ topic, partition, fromOffset, toOffset, cause }) => tell('gap', this.#id, topic, partition, Number(fromOffset), Number(toOffset), cause),
      onReset: () => tell('reset', this.#id),
    });
    this.#isStopping = false;
    this.#iterator = this.#reader[Symbol.asyncIterator]();
    this.#loop = this.#read().catch((error) => error.name === 'UNKNOWN_TOPIC_OR_PARTITION' || tell('end', this.#id, String(error)));
  }

  /** While it may take nothing, it keeps the last record in hand. */
  async #read() {
    for (;;) {
      while (this.#allowed <= 0 && !this.#isStopping) await new Promise((wake) => (this.#wake = wake));
      this.#inHand = null;
      const { done, value: record } = await this.#iterator.next();
      if (done) return this.#isStopping || tell('end', this.#id, 'the loop is done');
      this.#allowed--;
      this.#inHand = record;
      tell('record', this.#id, record.topic, record.partition, Number(record.offset), record.key, record.value);
    }
  }

  awaitReady() {
    return this.#reader.ready.then(() => null, ({ name }) => name);
  }

  partitions() {
    return this.#reader.positions.length;
  }

  allow(records) {
    this.#allowed = records;
    this.#wake();
  }

  async send(records) {
    const bytes = new Uint8Array(5);
    const record = {};
    const batch = [record];
    await Promise.all(records.map(({ topic, partition, key, value, timestampMs }) => {
      new TextEncoder().encodeInto(value ?? '', bytes);
      Object.assign(record, { partition, key, value: value && bytes, timestampMs });
      return this.#millrace.send(topic, batch);
    }));
  }

  async commit(topic, partition, offset) {
    return (await this.#reader.commit([{ topic, partition, offset }])).length > 0;
  }

  async stop(way) {
    this.#isStopping = true;
    const unhandled = ['RETURN', 'THROW'].includes(way) && !this.#settings.group && this.#inHand;
    if (unhandled) tell('unhandled', this.#id, unhandled.topic, unhandled.partition, Number(unhandled.offset));
    if (way === 'FINISH') this.#reader.stop();
    else if (way === 'CLOSE_READER') this.#reader.close();
    else if (way === 'CLOSE_CLIENT') this.close();
    else if (way === 'RETURN') await this.#iterator.return();
    else await this.#iterator.throw('stopped').catch((thrown) => thrown === 'stopped' || Promise.reject(thrown));
    this.#wake();
    await this.#loop;
    const { group, savesPositions } = this.#settings;
    const { positions, resumeToken } = this.#reader;
    if (group) return;
    if (savesPositions) this.#saved = positions.length ? { offsets: JSON.parse(JSON.stringify(positions)) } : null;
    else this.#saved = resumeToken && { resumeToken };
  }

  show({ topic, keys, where, ticket }) {
    this.#client = new Millrace(this.#url, ticket ? { ticket } : {});
    this.#table = this.#client.table(topic, { keys, where, creditBytes: 100 });
    this.#table.addEventListener('change', () => this.#tellRows());
  }

  #tellRows() {
    const { error, rows } = this.#table;
    if (error) tell('failed', this.#id, String(error));
    else tell('rows', this.#id, Object.fromEntries(rows.map(({ partition, key, value }) => [`${partition}/${key}`, value])));
  }

  setKeys(keys) {
    this.#table.setKeys(keys);
  }

  async awaitRows() {
    await this.#table.ready;
    this.#tellRows();
  }

  close() {
    this.#isStopping = true;
    this.#client?.close();
    this.#client = null;
  }
}

/** The values whose first attempt has failed. */
const failed = new Set();

class Instance {
  #id;
  #client;
  #role;
  #source;
  #done;
  #isLeaving = false;

  constructor(id) {
    this.#id = id;
  }

  join(addresses, role) {
    this.#client = new Millrace(addresses.map((address) => `http://${address}`));
    this.#role = role;
    if (role.kind === 'QUEUE') {
      this.#source = this.#client.work({ group: role.topic, topics: [role.topic], concurrency: 3, backoffMs: 10, onError() {} }, (job) => this.#handle(job));
    }
    this.#done = (this.#source?.done ?? this.#read()).then(() => this.#isLeaving || Promise.reject(new Error('its loop is done')));
    this.#done = this.#done.catch((error) => tell('broken', this.#id, String(error)));
  }

  async #handle({ topic, partition, offset, value }) {
    await turn();
    const name = `${topic} ${value}`;
    if (value.endsWith('!') && !failed.has(name)) {
      failed.add(name);
      throw new RangeError('the story lets this handler fail');
    }
    tell('handled', this.#id, this.#role.name, partition, Number(offset));
  }

  /** After a failure it subscribes again, as a supervisor would. */
  async #read() {
    const { kind, topic, where } = this.#role;
    let offsets = this.#role.offsets.map((offset, partition) => ({ topic, partition, offset }));
    while (!this.#isLeaving) {
      const start = kind === 'GROUP' ? { start: 'earliest', where } : { offsets, autoCommit: false };
      this.#source = this.#client.subscribe({ topics: [topic], group: topic, creditRecords: 3, ...start });
      try {
        for await (const record of this.#source) await this.#handle(record);
        return;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        const { positions } = this.#source;
        offsets = offsets.map((before) => positions.find(({ partition }) => partition === before.partition) ?? before);
      }
    }
  }

  async awaitJoined() {
    while (this.#client.connectionState !== 'connected') await once(this.#client, 'connectionstatechange');
    await this.#source.ready;
  }

  async leave() {
    this.#isLeaving = true;
    await this.#source.stop();
    await this.#done;
    this.#client.close();
  }

  close() {
    this.#isLeaving = true;
    this.#client.close();
  }
}

const applications = new Map();

async function run(callId, id, method, parameters) {
  if (!applications.has(id)) applications.set(id, new (method === 'join' ? Instance : Application)(id));
  try {
    tell('result', callId, await applications.get(id)[method](...parameters));
  } catch (error) {
    tell('error', callId, `${method}: ${error?.stack ?? error}`);
  }
}

for await (const line of createInterface({ input: process.stdin })) run(...JSON.parse(line));
