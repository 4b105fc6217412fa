/**
 * Client of Millrace for browsers and Node, without dependencies. It speaks the stream protocol in JSON over one WebSocket, and connects again
 * when that ends. Its types and how to use it: millrace.d.ts.
 *
 * In the sources it consists of several modules. A broker serves them as one file, /millrace.js, which can be copied on its own.
 */
import { clientOptions, jobOptions, lookupOptions, queueOptions, refuseSurplus, subscriptionOptions, tableOptions } from './arguments.js';
import { Connection } from './connection.js';
import { describeErasure, erase, previewErasure } from './erasure.js';
import { MillraceError } from './errors.js';
import { readHistory } from './history.js';
import { endTickets, issueTicket } from './issuer.js';
import { LiveTable } from './live-table.js';
import { OutputReader, openOutput, outputName } from './outputs.js';
import { PresenceRows } from './presence.js';
import { QueueStream } from './queue.js';
import { Reader } from './reader.js';
import { keyAtCall, parseExactly, toLookup, toRecord } from './records.js';
import { readRows } from './rows.js';
import { withStartOfToken } from './starts.js';
import { JobWorker, QueueWorker } from './workers.js';
import { Writes } from './writes.js';

export { MillraceError };

const pageUrl = () => globalThis.document?.baseURI ?? globalThis.location?.href;

/** @param {string | URL} address */
const isRelative = (address) => /^[./]/.test(String(address));

/**
 * The URL of the stream below a broker's address, whose path is the prefix of a proxy.
 * @param {string | URL} address in a page, it may begin with a slash or a dot. It may end with the stream's own path, a page or a script
 * @returns {URL}
 */
function streamUrl(address) {
  const url = isRelative(address) ? new URL(address, pageUrl()) : new URL(address);
  url.pathname = url.pathname.replace(/(\/v1\/stream|\/[^/]*\.(html|js))?\/*$/, '/');
  url.protocol = url.protocol.replace('http', 'ws');
  return new URL('v1/stream', url);
}

export class Millrace extends EventTarget {
  /** Null where a server renders a page, whose relative address has no meaning there. */
  #urls;
  #options;
  #connection;
  #requests;
  #writes;
  #presence = new PresenceRows((message) => this.#requests.add(message));

  /** Each worker with a handler has a client of its own, since its locks outlast a lost connection and those of a loop do not. So has one that starts at the end, which is a feature of its connection. */
  #ofWorkers = new Set();

  constructor(urls, options = {}) {
    super();
    const addresses = [urls].flat();
    this.#urls = addresses.some(isRelative) && !pageUrl() ? null : addresses.map(streamUrl);
    this.#options = clientOptions(options ?? {});
    this.#connection = new Connection(this.#urls, this.#options, {
      onUse: () => this.connect(),
      dispatch: (type) => this.dispatchEvent(new Event(type)),
      hasPresence: () => !this.#presence.isEmpty,
      onPresenceLost: (message) => this.#presence.onLost(message),
      onWelcome: () => this.#presence.rewriteAll(),
      onBeat: () => this.#writes.onBeat(),
      onDisconnected: () => this.#writes.onDisconnected(),
      onPageLeft: () => this.#writes.onPageLeft(),
      // One person's unsent message must not be written in the name of the next.
      onOtherPerson: (reason) => {
        this.#presence.endAll(reason);
        this.#writes.cancel(reason);
      },
      onEnd: (reason) => {
        for (const client of this.#ofWorkers) client.#connection.end(reason);
        this.#presence.endAll(reason);
      },
    });
    this.#requests = this.#connection.requests;
    this.#writes = new Writes(this.#requests);
    if (this.#urls && !this.#options.lazyConnect) this.connect();
  }

  connect() {
    this.#connection.start();
  }

  get connectionState() {
    return this.#connection.state;
  }

  subscribe(options, surplus) {
    refuseSurplus(surplus);
    return this.#addReader(Reader, subscriptionOptions(withStartOfToken(options)));
  }

  table(topic, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    const checked = tableOptions(topic, options);
    if (this.#connection.closed) throw this.#connection.closed;
    return new LiveTable(this, topic, checked);
  }

  work(options, handler, surplus) {
    refuseSurplus(handler);
    refuseSurplus(surplus);
    if (typeof handler !== 'function') {
      const subscription = queueOptions(options);
      const client = subscription.fromEarliest === false ? this.#addClient(subscription, []) : this;
      return new QueueWorker(client.#addReader(QueueStream, subscription), Number(options.creditRecords ?? 1), () => this.#removeClient(client));
    }
    const { subscription, settings } = jobOptions(options);
    const client = this.#addClient(subscription, ['keepLocks']);
    return new JobWorker(client.#addReader(QueueStream, subscription), settings, handler, () => {
      this.#removeClient(client);
      return this.#connection.closed !== null;
    });
  }

  #addClient({ fromEarliest }, features) {
    this.connect();
    if (this.#connection.closed) throw this.#connection.closed;
    const client = new Millrace(this.#urls, this.#options);
    client.#connection.features.push(...features, ...(fromEarliest === false ? ['queuesFromLatest'] : []));
    this.#ofWorkers.add(client);
    return client;
  }

  #removeClient(client) {
    if (this.#ofWorkers.delete(client)) client.close();
  }

  #addReader(Kind, subscription) {
    this.connect();
    return this.#connection.addStream(Kind, subscription);
  }

  async latest(topic, givenKey, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    const key = keyAtCall(givenKey);
    const { decode, ...rest } = lookupOptions(options);
    const isDecoded = decode === 'schema';
    const reply = await this.#requests.read({ type: isDecoded ? 'getLatestDecoded' : 'getLatest', ...toLookup(topic, key, isDecoded), ...rest });
    const found = isDecoded ? parseExactly(reply.record ?? 'null') : { ...reply, key };
    return !found || found.offset < 0 ? null : toRecord({ topic, partition: found.partition, offset: BigInt(found.offset) }, found, isDecoded || decode === 'json');
  }

  async history(topic, key, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return readHistory((message) => this.#requests.read(message), topic, keyAtCall(key), options);
  }

  async rows(topic, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return readRows((message) => this.#requests.read(message), topic, options);
  }

  async send(topic, records, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return this.#writes.send(topic, records, options);
  }

  async sendTransaction(recordsByTopic, options, surplus) {
    refuseSurplus(surplus);
    return this.#writes.sendTransaction(recordsByTopic, options);
  }

  flush() {
    return this.#writes.flush();
  }

  async openOutput(topic, owner, surplus = undefined) {
    refuseSurplus(surplus);
    return openOutput(this.#requests, topic, owner);
  }

  output(topic, key, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return new OutputReader((Kind, subscription) => this.#addReader(Kind, subscription), outputName(topic, key), options);
  }

  async cancelOutput(topic, key, surplus = undefined) {
    refuseSurplus(surplus);
    return (await this.#requests.add({ type: 'cancelOutput', ...outputName(topic, key) })).state;
  }

  async erase(topic, target, surplus = undefined) {
    refuseSurplus(surplus);
    return erase((message) => this.#requests.add(message), topic, target);
  }

  async previewErasure(topic, target, surplus = undefined) {
    refuseSurplus(surplus);
    return previewErasure((message) => this.#requests.add(message, performance.now(), { changes: '' }), topic, target);
  }

  async describeErasure(topic, id, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return describeErasure((message) => this.#requests.add(message), topic, id, options);
  }

  async enter(topic, room, data = {}, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return this.#presence.enter(topic, room, data, options);
  }

  async issueTicket(request, surplus) {
    refuseSurplus(surplus);
    return issueTicket(this.#connection, request);
  }

  async endTickets(target, surplus) {
    refuseSurplus(surplus);
    return endTickets(this.#connection, this.#options.timeoutMs, target);
  }

  async renewTicket() {
    this.connect();
    await this.#connection.renewTicket();
  }

  close() {
    this.#connection.end(new MillraceError('CLOSED', 'the client is closed'));
  }

  [Symbol.dispose]() {
    this.close();
  }

  async [Symbol.asyncDispose]() {
    await this.flush();
    this.close();
  }
}
