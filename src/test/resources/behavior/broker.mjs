// A node as the programs reach it, and the forms in which they report.
import { execFile } from 'node:child_process';

export const LIMIT_MS = 120_000;

/** @typedef {(broker: Broker, topic: string) => Promise<object>} Program It gets an empty topic, and returns what it saw. */
/** @typedef {{ token: string, password: string, file: string }} Login The token of ann, and the password of admin with its file. */

export class Broker {
  /**
   * @param {number} port for TCP; those for HTTP and Kafka's protocol follow it
   * @param {{ folder: string, jar: string, nodeJar: string }} clients of the release, and the jar that the node runs
   * @param {Login} [login]
   */
  constructor(port, clients, login) {
    this.tcp = `127.0.0.1:${port}`;
    this.url = `http://127.0.0.1:${port + 1}`;
    this.kafka = `127.0.0.1:${port + 2}`;
    this.clients = clients;
    this.login = login;
  }

  /** @type {(path: string, body?: unknown, headers?: object) => Promise<Response>} A POST if it has a body, otherwise a GET. */
  fetch = (path, body, headers) => fetch(this.url + path, {
    method: body === undefined ? 'GET' : 'POST',
    body: typeof body === 'string' ? body : JSON.stringify(body),
    headers: { 'Content-Type': typeof body === 'string' ? 'text/plain' : 'application/json', ...(this.login && bearer(this.login.token)), ...headers },
  });

  /** @type {(path: string, body?: unknown, headers?: object) => Promise<any>} The response's members and its status. */
  ask = async (path, body, headers) => {
    const response = await this.fetch(path, body, headers);
    return { status: response.status, ...(await response.json()) };
  };

  /** @type {(path: string, body?: unknown) => Promise<any>} As ask, for a request that must succeed. */
  require = async (path, body) => {
    const response = await this.ask(path, body);
    if (response.error) throw new Error(`${path}: ${response.error.message}`);
    return response;
  };

  /** @type {(topic: string, values: string[]) => Promise<unknown>} */
  write = (topic, values) => this.require(`/v1/topics/${topic}/events`, values.join('\n'));

  /** @type {(topic: string) => Promise<string>} The order of a small topic's numbers. */
  stored = async (topic) => order((await this.require(`/v1/topics/${topic}/records?max=1000`)).records.map(valueOf));

  /** @type {(topic: string, producerByteRate?: number, operations?: string[]) => Promise<string>} */
  ticket = async (topic, producerByteRate, operations = ['read', 'write']) =>
    (await this.require('/v1/tickets', { topics: [topic], operations, subject: topic, producerByteRate })).ticket;

  /** @type {(ticket: string) => Promise<string>} The diagnostics that a page gets over its socket. */
  problems = (ticket) => new Promise((resolve, reject) => {
    const socket = new WebSocket(`${this.url.replace('http', 'ws')}/v1/stream`, 'millrace.json.v1');
    const send = (/** @type {object} */ message) => socket.send(JSON.stringify(message));
    socket.onerror = () => reject(new Error('the socket has failed'));
    socket.onopen = () => {
      send({ type: 'hello', minVersion: 1, maxVersion: 1, clientId: 'page', features: ['auth'] });
      send({ type: 'authenticate', mechanism: 'OAUTHBEARER', data: `n,,\x01auth=Bearer ${ticket}\x01\x01` });
    };
    socket.onmessage = ({ data }) => {
      const { type, requestId } = JSON.parse(data);
      if (type === 'welcome') send({ type: 'describeProblems', requestId: '1', about: '' });
      if (type === 'error') reject(new Error(data));
      if (requestId !== '1') return;
      resolve(data);
      socket.close();
    };
  });

  /** @type {(main: string, ...words: string[]) => Promise<string[]>} The output of a class that runs with the release's jar. */
  java = (main, ...words) => this.javaWith(this.clients.jar, main, ...words);

  /** @type {(jar: string, main: string, ...words: string[]) => Promise<string[]>} */
  javaWith = async (jar, main, ...words) => {
    const classPath = `${this.clients.folder}/classes:${jar}`;
    const { code, lines, errors } = await run('java', ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', classPath, main, ...words]);
    if (code !== 0) throw new Error(`${main} ended with ${code}: ${errors}`);
    return lines;
  };

  /** @type {(clientId: string, rate: number) => Promise<unknown>} */
  limit = (clientId, rate) =>
    this.java('io.millrace.Main', 'quota', 'set', '--client-id', clientId, `producer_byte_rate=${rate}`, '-b', this.tcp, ...(this.login ? ['--login', this.login.file] : []));
}

/** @type {(program: string, words: string[], input?: string[]) => Promise<{ code: number | null, lines: string[], errors: string }>} */
export const run = (program, words, input = []) => new Promise((resolve) => {
  const child = execFile(program, words, { timeout: LIMIT_MS, maxBuffer: 1 << 26 }, (_, output, errors) =>
    resolve({ code: child.exitCode, lines: output.split('\n').filter(Boolean), errors }));
  for (const line of input) child.stdin?.write(`${line}\n`);
  child.stdin?.end();
});

/** @param {string} token */
export const bearer = (token) => ({ Authorization: `Bearer ${token}` });

/** @param {{ value: string }} record */
export const valueOf = (record) => record.value;

/** @type {(count: number, bytes?: number) => string[]} The numbers from 0, as values of one size. */
export const numbers = (count, bytes = 100) => Array.from({ length: count }, (_, number) => String(number).padStart(bytes, '0'));

/** @type {(values: string[]) => string} Numbers as ranges, such as "0-7 9-9 8-8", which show each loss, duplicate and swap. */
export function order(values) {
  /** @type {number[][]} */
  const ranges = [];
  for (const number of values.map(Number)) {
    const last = ranges.at(-1);
    if (last?.[1] === number - 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map((range) => range.join('-')).join(' ');
}
