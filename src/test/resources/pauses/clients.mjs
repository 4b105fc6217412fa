// The JavaScript clients of scripts/faults.sh --pauses. The arguments are the client's module and the addresses. KEYS has a key for each partition.
// It reads the commands "open TEAM", "close TEAM" and "newcomers", and prints the journal that report.mjs describes.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

// No package.json says that the guide's file is a module.
const { consume } = await import(`data:text/javascript;base64,${readFileSync('docs/examples/websocket/page.js', 'base64')}`);
const { Millrace } = await import(process.argv[2]);
const ADDRESSES = process.argv[3].split(',');
const KEYS = process.env.KEYS.split(' ');
const SEND_MS = 250;
const NEWCOMER_MS = 1_000;
let numbers = 0;

/** @type {(event: string, client: string, ...details: unknown[]) => void} */
const note = (event, client, ...details) => console.log(`${Date.now()} ${event} JavaScript/${client} ${details.join(' ')}`);

/** @param {string} client */
const errorsOf = (client) => (error) => note('error', client, error.name, error.message);

/** @param {string} client */
function connect(client) {
  class NotedSocket extends WebSocket {
    constructor(url, protocols) {
      super(url, protocols);
      note('dials', client, url.host);
    }
  }
  return new Millrace(ADDRESSES.map((each) => `http://${each}`), { WebSocket: NotedSocket, onDisconnected: ({ message }) => note('lost', client, message) });
}

/** @type {(client: string, action: (id: string) => Promise<unknown>, ...details: string[]) => Promise<void>} */
function call(client, action, ...details) {
  const id = `s${++numbers}`;
  note('call', client, id, ...details);
  return action(id).then(() => note('done', client, id), errorsOf(client));
}

/** @type {(millrace: Millrace, client: string, topic: string, key: string) => Promise<void>} */
const send = (millrace, client, topic, key) => call(client, (value) => millrace.send(topic, [{ key, value }]), topic, key);

function startNewcomers() {
  const [writer, reader] = [`new-producer/${numbers}`, `new-subscription/${numbers}`];
  const [producer, consumer] = [connect(writer), connect(reader)];
  send(producer, writer, 'gates', KEYS[Math.floor(Date.now() / NEWCOMER_MS) % KEYS.length]).then(() => producer.close());
  call(reader, () => consumer.subscribe({ topics: ['gates'], start: 'last', lastRecords: 1 })[Symbol.asyncIterator]().next()).then(() => consumer.close());
}

/** Clients of every kind, each with its own connection. */
class Team {
  #clients = [];
  #workers = [];
  #timers = [];
  #started = [];
  #calls = new Set();
  #isClosed = false;

  /** @param {string} name */
  constructor(name) {
    const producer = this.#connect(`producer/${name}`);
    this.#repeat(SEND_MS, (tick) => Promise.all([
      ...KEYS.map((key) => send(producer, `producer/${name}`, 'gates', key)),
      tick % 2 && send(producer, `producer/${name}`, 'jobs', KEYS[tick % KEYS.length]),
    ]));
    this.#read(`subscription/${name}`, {});
    this.#read(`table/${name}`, { start: 'table' });
    for (const key of KEYS) this.#read(`keyed/${name}/${key}`, { where: `key = '${key}'` });
    this.#read(`group/${name}`, { group: `js-group-${name}` }, 2);
    this.#work(`queue/${name}`, `js-queue-${name}`);
    if (!process.env.FAULTS_RELEASED_NODES) this.#readUrl(`URL/${name}`); // 0.7.0 refuses heartbeatMs.
    this.#started.push(this.#enter(`presence/${name}`, name));
    Promise.all(this.#started).then(() => note('ready', name));
  }

  #connect(client) {
    this.#clients.push(connect(client));
    return this.#clients.at(-1);
  }

  #repeat(everyMs, action) {
    let ticks = 0;
    this.#timers.push(setInterval(() => {
      const running = action(++ticks).then(() => this.#calls.delete(running));
      this.#calls.add(running);
    }, everyMs));
  }

  #recordsOf(client) {
    let onFirst;
    this.#started.push(new Promise((resolve) => (onFirst = resolve)));
    return ({ key, value, partition = KEYS.indexOf(key) }) => {
      note('got', client, value, partition);
      onFirst();
    };
  }

  async #follow(client, options, handle) {
    try {
      for await (const record of this.#connect(client).subscribe({ ...options, onGap: ({ cause }) => note('gap', client, cause) })) handle(record);
    } catch (error) {
      errorsOf(client)(error);
    }
  }

  #read(client, options, members = 1) {
    const handle = this.#recordsOf(client);
    for (let i = 0; i < members; i++) this.#follow(client, { topics: ['gates'], ...options }, handle);
  }

  #work(client, group) {
    const [millrace, handle] = [this.#connect(client), this.#recordsOf(client)];
    this.#workers = [1, 2].map(() => millrace.work({ group, topics: ['jobs'], concurrency: 32, onError: errorsOf(client) }, handle));
    for (const worker of this.#workers) worker.done.catch(errorsOf(client));
  }

  #readUrl(client) {
    const handle = this.#recordsOf(client);
    consume(ADDRESSES.map((each) => `ws://${each}`), (record) => {
      if (this.#isClosed) throw new Error('only an error ends the loop');
      handle(record);
    }).catch((error) => this.#isClosed || errorsOf(client)(error));
  }

  async #enter(client, room) {
    this.#follow(client, { topics: ['people'] }, ({ key, value }) => {
      if (value === null && key.startsWith(`${room}/`) && !this.#isClosed) note('error', client, 'a false departure');
    });
    const person = await this.#connect(client).enter('people', room, {}, { onError: errorsOf(client) });
    this.#repeat(2 * SEND_MS, (tick) => call(client, () => person.update({ tick })));
  }

  async close() {
    this.#isClosed = true;
    this.#timers.forEach(clearInterval);
    await Promise.all([...this.#calls, ...this.#workers.map((worker) => worker.stop())]);
    for (const client of this.#clients) client.close();
  }
}

/** @type {Map<string, Team>} */
const teams = new Map();
for await (const line of createInterface(process.stdin)) {
  const [command, name] = line.split(' ');
  if (command === 'open') teams.set(name, new Team(name));
  else if (command === 'close') teams.get(name).close();
  else if (command === 'newcomers') setInterval(startNewcomers, NEWCOMER_MS);
  else throw new Error(`no such command: ${line}`);
}
process.exit();
