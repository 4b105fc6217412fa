// The applications of StoriesIT. Each line of the input is a call of Application.java or TableApplication.java, and each line of the output a result or an event.
import { createInterface } from 'node:readline';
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
      const { done, value: record } = await this.#iterator.next();
      if (done) return this.#isStopping || tell('end', this.#id, 'the loop is done');
      this.#allowed--;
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
    if (way === 'CLOSE_READER') this.#reader.close();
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

const applications = new Map();

async function run(callId, id, method, parameters) {
  if (!applications.has(id)) applications.set(id, new Application(id));
  try {
    tell('result', callId, await applications.get(id)[method](...parameters));
  } catch (error) {
    tell('error', callId, `${method}: ${error?.stack ?? error}`);
  }
}

for await (const line of createInterface({ input: process.stdin })) run(...JSON.parse(line));
