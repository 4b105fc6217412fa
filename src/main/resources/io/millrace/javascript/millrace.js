/**
 * Client of Millrace for browsers and Node, without dependencies. It speaks the stream protocol in JSON over one WebSocket, and connects again
 * when that ends. Its types and how to use it: millrace.d.ts.
 */
const RETRY_MS = 100;
const RETRY_MAX_MS = 10_000;
const PING_MS = 3_000;
const MAX_SILENT_PINGS = 3;
const COMMIT_MS = 5_000;
const BUFFER_BYTES = 32 << 20;
const MAX_BLOCK_MS = 60_000;
const TRANSACTION_RETRIES_MS = 120_000;
const MAX_ACKNOWLEDGED_RECORDS = 10_000;
const MAX_DELAY_MS = 3_650 * 86_400_000;

/** Close codes after which the same would fail again: wrong messages, no common version, a refused log-in. */
const FINAL_CODES = [4000, 4001, 4002, 4003, 4013];
const EXPIRED = 4014;

/** Messages that only servers with the feature keys know. */
const OF_KEYS = ['getLatest', 'produceIf'];

/** @typedef {{name: string, fits: (value: any) => boolean}} Kind the values that a member of a message can have */
/** @type {Kind} */
const TEXT = { name: 'a string of whole characters', fits: (value) => typeof value === 'string' && !/\p{Surrogate}/u.test(value) };
/** @type {(bits: number) => Kind} */
const wholeOf = (bits) => ({
  name: `a whole number of ${bits} bits`,
  fits: (value) => typeof value !== 'object' && /^-?\d{1,19}$/.test(value) && BigInt.asIntN(bits, BigInt(String(value))) === BigInt(String(value)),
});
const WHOLE = wholeOf(64);
const INT = wholeOf(32);
/** @type {(name: string, fits: Kind['fits']) => Kind} */
const listOf = (name, fits) => ({ name: `an array of ${name}`, fits: (value) => Array.isArray(value) && value.every(fits) });
/** @type {(kind: Kind, names: string) => Record<string, Kind>} */
const allOf = (kind, names) => Object.fromEntries(names.split(' ').map((name) => [name, kind]));

const CONDITIONS = allOf(WHOLE, 'ifKeyOffset ifEndOffset');
const OF_STREAMS = { topics: listOf('strings', TEXT.fits), group: TEXT, ...allOf(WHOLE, 'creditRecords creditBytes') };
const OF_QUEUES = { ...OF_STREAMS, fromEarliest: { name: 'a boolean', fits: (value) => typeof value === 'boolean' } };
const OF_SUBSCRIPTIONS = {
  ...OF_STREAMS,
  partitions: listOf('whole numbers', INT.fits),
  offsets: listOf('positions', (each) => TEXT.fits(each?.topic) && INT.fits(each.partition) && WHOLE.fits(each.offset)),
  ...allOf(TEXT, 'pattern start where select resumeToken onSlow onOutOfRange memberId instanceId assignor'),
  ...allOf(WHOLE, 'timestampMs lastRecords'),
  ...allOf(INT, 'memberEpoch autoCommitIntervalMs maxPollIntervalMs rebalanceTimeoutMs'),
};
const OF_RECORDS = { topic: TEXT, select: TEXT, partition: INT, timestampMs: WHOLE };
const RECORD_MEMBERS = 'key keyJson keyBase64 value valueJson valueBase64 headers partition timestampMs'.split(' ');

/** The starts that use each kind of position; the first is meant if none is given. */
const STARTS = { offsets: ['continue', 'offsets', 'table'], timestampMs: ['timestamp'], lastRecords: ['last'], resumeToken: ['resume', 'table'] };

/**
 * Throws for members that the server would take for a broken message, and answer by closing the connection of all calls.
 * @type {(members: object, kinds: Record<string, Kind>) => void}
 */
function check(members, kinds) {
  for (const [name, value] of Object.entries(members)) {
    if (value == null || (typeof value === 'function' && /^on[A-Z]/.test(name))) continue;
    if (!Object.hasOwn(kinds, name)) throw new TypeError(`${name} is unknown, expected one of ${Object.keys(kinds).join(', ')}`);
    if (!kinds[name].fits(value)) throw new TypeError(`${name} is ${toJson(value) ?? `a ${typeof value}`}, expected ${kinds[name].name}`);
  }
}

/** @type {(name: string) => string} */
const folded = (name) => name.toLowerCase().replace(/[-_]/g, '');

/**
 * Throws for a member that would be ignored although it is a known one misspelt, or one that belongs elsewhere. Other extras pass.
 * @type {(members: object, known: string[], misplaced: string[]) => void}
 */
function refuseIgnored(members, known, misplaced) {
  for (const [name, value] of Object.entries(members)) {
    if (value !== undefined && !known.includes(name) && [...known, ...misplaced].map(folded).includes(folded(name))) {
      throw new TypeError(`${name} has no effect here, expected one of ${known.join(', ')}`);
    }
  }
}

/**
 * The start of a subscription, which its position implies if it names none.
 * @type {(options: Record<string, any>) => string | undefined}
 */
function startOf(options) {
  let { start } = options;
  for (const [name, starts] of Object.entries(STARTS)) {
    if (options[name] == null || options[name].length === 0) continue;
    start ??= starts[0];
    if (!starts.includes(start)) throw new TypeError(`${name} has no effect with start ${start}; it needs start ${starts.join(' or ')}`);
  }
  return start;
}

const utf8 = new TextEncoder();
const toJson = (message) => JSON.stringify(message, (name, value) => (typeof value === 'bigint' ? String(value) : value));

function randomId() {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** A field of bytes in JSON: text if it is UTF-8, otherwise base64. */
function read(fields, name) {
  const base64 = fields[`${name}Base64`];
  return base64 === undefined ? fields[name] ?? null : Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
}

function write(name, value) {
  if (value instanceof Uint8Array) return { [`${name}Base64`]: btoa(Array.from(value, (byte) => String.fromCharCode(byte)).join('')) };
  if (value != null && typeof value !== 'string') throw new TypeError(`a record's ${name} must be a string, a Uint8Array or null`);
  if (value != null && !TEXT.fits(value)) throw new TypeError(`a record's ${name} has half of a character, as when an emoji is cut`);
  return { [name]: value ?? null };
}

/** @type {(fields: Record<string, any>, name: string) => string[]} */
const formsOf = (fields, name) => [name, `${name}Json`, `${name}Base64`].filter((form) => fields[form] !== undefined);

/**
 * A key or value as the server takes it, from whichever of its three forms is given.
 * @type {(fields: Record<string, any>, name: string) => object}
 */
function content(fields, name) {
  const [form = name, other] = formsOf(fields, name);
  if (other) throw new TypeError(`a record has both ${form} and ${other}, expected one of them`);
  if (form === name) return write(name, fields[name]);
  if (form === `${name}Json`) {
    const json = toJson(fields[form]);
    if (json === undefined) throw new TypeError(`a record's ${form} cannot be written as JSON`);
    return write(name, json);
  }
  if (!TEXT.fits(fields[form])) throw new TypeError(`a record's ${form} must be a string`);
  try {
    return { [form]: btoa(atob(fields[form])) };
  } catch (cause) {
    throw new TypeError(`a record's ${form} is not base64`, { cause });
  }
}

function toPlainRecord(record) {
  const { headers = [], partition, timestampMs } = record;
  check({ partition, timestampMs }, OF_RECORDS);
  if (!formsOf(record, 'value').length) {
    throw new TypeError(`the record {${Object.keys(record).join(', ')}} has no value, valueJson or valueBase64; value: null deletes its key`);
  }
  refuseIgnored(record, RECORD_MEMBERS, ['header', 'timestamp', ...Object.keys(CONDITIONS)]);
  if (!headers.every((header) => TEXT.fits(header?.name))) throw new TypeError('each header must be {name, value}, with a string as its name');
  const named = headers.map((header) => ({ name: header.name, ...content(header, 'value') }));
  return { ...content(record, 'key'), ...content(record, 'value'), headers: named, partition, timestampMs };
}

function toRecord(position, fields) {
  const headers = (fields.headers ?? []).map((header) => ({ name: header.name, value: read(header, 'value') }));
  return { ...position, timestampMs: BigInt(fields.timestampMs), key: read(fields, 'key'), value: read(fields, 'value'), headers };
}

/** @type {(what: string) => MillraceError} */
const unsupported = (what) => new MillraceError('UNSUPPORTED_VERSION', `the broker runs a release without ${what}; upgrade it`);

/** @type {(paths?: string | string[]) => string | undefined} */
const joined = (paths) => (Array.isArray(paths) ? paths.join(',') : paths);

export class MillraceError extends Error {
  constructor(name, message, retriable = false) {
    super(message);
    this.name = name;
    this.retriable = retriable;
  }
}

export class Millrace {
  #urls;
  #options;
  #socket = null;
  #welcomed = null;
  #isGoingAway = false;
  #closed = null;
  #error = null;
  #attempts = 0;
  #retryMs = RETRY_MS;
  #retry = null;
  #lastId = 0;
  #readers = new Map();
  #requests = new Map();
  #requestBytes = 0;
  #transaction = { transactionalId: randomId(), previousCommitId: '' };
  #lastCommit = Promise.resolve();
  #leave = () => {
    this.#readers.forEach((reader) => reader.leave());
    this.#socket?.close();
  };

  constructor(urls, options = {}) {
    this.#urls = [urls].flat().map((each) => {
      const url = new URL('/v1/stream', each);
      url.protocol = url.protocol.replace('http', 'ws');
      return url;
    });
    this.#options = { clientId: 'millrace.js', bufferBytes: BUFFER_BYTES, maxBlockMs: MAX_BLOCK_MS, ...options };
    globalThis.addEventListener?.('pagehide', this.#leave);
    this.#connect();
  }

  subscribe(options) {
    if (this.#closed) throw this.#closed;
    check({ ...options, select: joined(options.select) }, OF_SUBSCRIPTIONS);
    const id = ++this.#lastId;
    const reader = new Reader({ ...options, start: startOf(options) }, (message) => this.#send({ ...message, streamId: id }), () => this.#readers.delete(id), () => this.#welcomed.features.includes('filters'));
    this.#readers.set(id, reader);
    if (this.#welcomed) reader.open();
    return reader;
  }

  /** @param {import('./millrace.js').QueueSubscription} options */
  work(options) {
    if (this.#closed) throw this.#closed;
    check(options, OF_QUEUES);
    const streamId = ++this.#lastId;
    const worker = new QueueWorker(options, {
      send: (message) => this.#send({ ...message, streamId }),
      request: (message) => this.#request({ ...message, streamId }, true),
      forget: () => this.#readers.delete(streamId),
      hasQueues: () => this.#welcomed.features.includes('queues'),
    });
    this.#readers.set(streamId, worker);
    if (this.#welcomed) worker.open();
    return worker;
  }

  /**
   * @param {string} topic
   * @param {string | Uint8Array} key
   * @param {import('./millrace.js').LatestOptions} options
   */
  async latest(topic, key, options = {}) {
    const { partition, select } = options;
    refuseIgnored(options, ['partition', 'select'], ['where', 'filter', 'decode']);
    if (topic == null || key == null) throw new TypeError('latest needs a topic and a key');
    check({ topic, partition, select: joined(select) }, OF_RECORDS);
    const reply = await this.#request({ type: 'getLatest', topic, ...write('key', key), partition, select: joined(select) }, true);
    const offset = BigInt(reply.offset);
    return offset < 0n ? null : { ...toRecord({ topic, partition: reply.partition, offset }, reply), key };
  }

  async send(topic, records, condition = {}) {
    // An offset that is undefined by mistake must not make the write unconditional.
    const names = Object.keys(condition);
    if (typeof condition !== 'object' || !names.every((name) => WHOLE.fits(condition[name]))) {
      throw new TypeError(`the condition must be an object with an offset as ${Object.keys(CONDITIONS).join(' or ')}`);
    }
    check(condition, CONDITIONS);
    if (!TEXT.fits(topic)) throw new TypeError(`topic is ${topic}, expected ${TEXT.name}`);
    const reply = await this.#request({ type: names.length ? 'produceIf' : 'produceRecords', topic, records: records.map(toPlainRecord), ...condition });
    const { type, results, message } = reply;
    if (type === 'conditionFailed') {
      throw Object.assign(new MillraceError('APPEND_CONDITION_FAILED', message), { partition: reply.partition, actualOffset: BigInt(reply.actualOffset) });
    }
    const written = [];
    for (const { partition, baseOffset, count, indexes } of results) {
      for (let i = 0; i < count; i++) written[indexes.length ? indexes[i] : i] = { partition, offset: BigInt(baseOffset) + BigInt(i) };
    }
    return written;
  }

  async sendTransaction(recordsByTopic, unused) {
    const [option] = Object.keys(unused ?? {});
    if (option) throw new TypeError(`${option} has no effect: a transaction takes no conditions or options`);
    for (const topic of Object.keys(recordsByTopic)) check({ topic }, OF_RECORDS);
    const topics = Object.entries(recordsByTopic).map(([topic, records]) => ({ topic, records: records.map(toPlainRecord) }));
    const committed = this.#lastCommit.then(() => this.#commit(topics));
    this.#lastCommit = committed.catch(() => {}); // for whoever called this one, not for the next
    return committed;
  }

  /** One at a time, each naming the last one that was committed, so that a late copy of a request cannot write anything. */
  async #commit(topics) {
    const commitId = randomId();
    const write = () => this.#request({ type: 'produceTransaction', topics, ...this.#transaction, commitId }, true);
    try {
      await write();
    } catch (error) {
      // The server forgets ids that are not used for days; it has written nothing then.
      if (error.name !== 'PRODUCER_FENCED' || !this.#transaction.previousCommitId) throw error;
      this.#transaction = { transactionalId: randomId(), previousCommitId: '' };
      await write();
    }
    this.#transaction.previousCommitId = commitId;
  }

  close() {
    this.#end(new MillraceError('CLOSED', 'the client is closed'));
  }

  #end(reason) {
    if (this.#closed) return;
    this.#closed = reason;
    clearTimeout(this.#retry);
    globalThis.removeEventListener?.('pagehide', this.#leave);
    for (const reader of this.#readers.values()) reader.end(reason.name === 'CLOSED' ? null : reason);
    for (const request of this.#requests.values()) this.#settle(request, reason);
    this.#socket?.close(1000);
  }

  async #connect() {
    const { token, ticket = token, user, clientId, WebSocket = globalThis.WebSocket } = this.#options;
    if (!WebSocket) {
      return void this.#end(new MillraceError('NO_WEBSOCKET', 'there is no WebSocket here: use Node 22, or start Node 20 with --experimental-websocket'));
    }
    const url = this.#urls[this.#attempts++ % this.#urls.length];
    const protocols = ['millrace.json.v1'];
    let socket;
    try {
      if (ticket) protocols.push(`millrace.auth.${typeof ticket === 'function' ? await ticket() : ticket}`);
    } catch (error) {
      return void this.#disconnected(error); // whoever gives tickets may be back later
    }
    if (this.#closed) return;
    try {
      socket = new WebSocket(url, protocols);
    } catch (error) {
      return void this.#end(error);
    }
    this.#socket = socket;
    this.#error = null;
    let silentPings = 0;
    // Whoever only listens learns by this alone that the other machine is gone.
    const pings = setInterval(() => {
      if (++silentPings > MAX_SILENT_PINGS) end({ reason: 'no answer' });
      else this.#send({ type: 'ping' });
    }, PING_MS);
    const end = ({ code, reason }) => {
      clearInterval(pings);
      socket.onclose = socket.onmessage = socket.onopen = null;
      socket.close();
      const cause = reason || (this.#welcomed ? `closed with ${code}` : 'cannot connect');
      this.#disconnected(this.#error ?? new MillraceError('CONNECTION_LOST', `${url}: ${cause}`, true), code);
    };
    socket.onopen = () => {
      const features = user === undefined ? [] : ['auth'];
      socket.send(toJson({ type: 'hello', minVersion: 1, maxVersion: 1, clientId, features }));
    };
    socket.onmessage = ({ data }) => {
      silentPings = 0;
      this.#receive(JSON.parse(data));
    };
    socket.onerror = () => {}; // close follows
    socket.onclose = end;
  }

  #disconnected(error, code) {
    this.#socket = null;
    this.#welcomed = null;
    this.#isGoingAway = false;
    if (this.#closed) return;
    const isFinal = FINAL_CODES.includes(code) || (code === EXPIRED && typeof (this.#options.ticket ?? this.#options.token) !== 'function');
    if (isFinal) return void this.#end(error);
    for (const reader of this.#readers.values()) reader.disconnected();
    for (const request of this.#requests.values()) {
      Object.assign(request, { isInDoubt: request.isSent, failedMs: null });
      if (!request.isSent || request.type === 'getLatest') {
        if (performance.now() - request.sinceMs > this.#options.maxBlockMs) this.#settle(request, error);
      } else if (!request.isRepeatable) {
        this.#settle(request, new MillraceError('UNKNOWN_OUTCOME', 'the connection ended before the reply; the records may have been written'));
      }
    }
    this.#retry = setTimeout(() => this.#connect(), this.#retryMs * (0.5 + Math.random() / 2));
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MAX_MS);
    this.#options.onDisconnected?.(error);
  }

  #send(message) {
    if (this.#welcomed) this.#write(toJson(message));
  }

  #write(text) {
    if (this.#socket.readyState === 1) this.#socket.send(text);
  }

  #request(message, isRepeatable = false) {
    if (this.#closed) return Promise.reject(this.#closed);
    const requestId = String(++this.#lastId);
    const text = toJson({ ...message, requestId });
    const bytes = utf8.encode(text).length;
    if (this.#requestBytes + bytes > this.#options.bufferBytes) {
      const waiting = `${this.#requestBytes} bytes of other records wait to be written, and bufferBytes is ${this.#options.bufferBytes}`;
      return Promise.reject(new MillraceError('BUFFER_EXHAUSTED', waiting, true));
    }
    this.#requestBytes += bytes;
    return new Promise((resolve, reject) => {
      const request = { requestId, type: message.type, text, bytes, isRepeatable, isSent: false, sinceMs: performance.now(), retry: null, resolve, reject };
      this.#requests.set(requestId, request);
      // A server that stops refuses new requests: they wait for the next connection.
      if (this.#welcomed && !this.#isGoingAway) this.#post(request);
    });
  }

  #post(request) {
    clearTimeout(request.retry);
    if (!this.#welcomed) return; // sent again after the next welcome
    const { maxFrameBytes, features } = this.#welcomed;
    if (OF_KEYS.includes(request.type) && !features.includes('keys')) {
      this.#settle(request, unsupported('latest values and conditional writes'));
    } else if (request.bytes > maxFrameBytes) {
      this.#settle(request, new MillraceError('FRAME_TOO_LARGE', `the records have ${request.bytes} bytes as JSON, the server takes ${maxFrameBytes}`));
    } else {
      request.isSent = true;
      this.#write(request.text);
    }
  }

  #settle(request, error, reply) {
    clearTimeout(request.retry);
    this.#requests.delete(request.requestId);
    this.#requestBytes -= request.bytes;
    if (error) request.reject(error);
    else request.resolve(reply);
  }

  #receive(message) {
    const { type, requestId, streamId } = message;
    const request = this.#requests.get(requestId);
    if (type === 'authentication') {
      if (!message.done) this.#logIn(message.mechanisms);
    } else if (type === 'welcome') {
      this.#welcomed = message;
      this.#retryMs = RETRY_MS;
      for (const reader of this.#readers.values()) reader.open();
      for (const waiting of this.#requests.values()) this.#post(waiting);
    } else if (type === 'goaway') {
      this.#isGoingAway = true;
    } else if (request) {
      this.#reply(request, message);
    } else if (streamId != null) {
      // An error with a requestId is that of a commit, which the next one makes up for.
      if (requestId == null || type === 'committed') this.#readers.get(streamId)?.receive(message);
    } else if (type === 'error') {
      this.#error = new MillraceError(message.name, message.message, message.retriable);
    }
  }

  #reply(request, message) {
    if (message.type !== 'error') this.#settle(request, null, message);
    else if (request.type === 'produceTransaction') this.#transactionFailed(request, message);
    // The server has tried a lookup for its whole timeout, or does not know the topic.
    else if (request.isRepeatable && request.type !== 'getLatest' && (message.retriable || message.name === 'UNKNOWN_OUTCOME')) {
      request.retry = setTimeout(() => this.#post(request), RETRY_MS);
    } else this.#settle(request, new MillraceError(message.name, message.message, message.retriable));
  }

  /** Sends a transaction again for a while. If an attempt may have been committed, a later refusal does not prove that nothing is written. */
  #transactionFailed(request, { name, message, retriable }) {
    request.isInDoubt ||= name === 'UNKNOWN_OUTCOME';
    request.failedMs ??= performance.now();
    const mayPass = (retriable || name === 'UNKNOWN_OUTCOME') && name !== 'UNKNOWN_TOPIC_OR_PARTITION';
    if (mayPass && performance.now() - request.failedMs < TRANSACTION_RETRIES_MS) {
      request.retry = setTimeout(() => this.#post(request), RETRY_MS);
    } else if (request.isInDoubt) {
      this.#transaction = { transactionalId: randomId(), previousCommitId: '' };
      this.#settle(request, new MillraceError('UNKNOWN_OUTCOME', `the transaction may have been written; its last attempt failed: ${message}`));
    } else this.#settle(request, new MillraceError(name, message, retriable));
  }

  #logIn(mechanisms) {
    const { user, password } = this.#options;
    if (mechanisms.includes('PLAIN')) this.#write(toJson({ type: 'authenticate', mechanism: 'PLAIN', data: `\0${user}\0${password}` }));
    else this.#end(new MillraceError('AUTHENTICATION_FAILED', 'the server takes passwords only over TLS: use https://'));
  }
}

const keyOf = ({ topic, partition }) => `${topic}/${partition}`;

/**
 * The records of one stream. What was received waits in a queue, and its credit goes back to the server when the loop has processed it. The
 * positions are behind the records that the loop got: what still waits when the connection ends is dropped, and comes again.
 */
class Reader {
  #options;
  #send;
  #forget;
  #hasFilters;
  #isOpen = false;
  #wasOpen = false;
  #isEnded = false;
  #queue = [];
  #wake = () => {};
  #retry = null;
  #positions = new Map();

  /** The message whose records the loop gets, and the one that it has now. */
  #current = null;
  #inHand = null;

  #memberId = null;
  #memberEpoch = 0;
  #releasing = [];
  #committedMs = performance.now();

  /** A member's positions when its connection ended, and those that it knows the group to have, by partition. */
  #kept = new Map();
  #committed = new Map();

  /** Of a table: the ids of its topics; whether it waits for the end of its stream to begin afresh; whether the loop has to be told of that. */
  #topicIds = new Map();
  #isRestarting = false;
  #isReset = false;

  /** Of all streams, and of the open one. */
  undecodableRecords = 0;
  #undecodableOfStream = 0;

  constructor(options, send, forget, hasFilters) {
    this.#options = { creditRecords: 1000, creditBytes: 1 << 20, ...options, select: joined(options.select) };
    this.#hasFilters = hasFilters;
    this.#send = send;
    this.#forget = forget;
    if (options.group && !options.instanceId) this.#memberId = randomId();
  }

  get positions() {
    return [...this.#positions.values()];
  }

  open() {
    clearTimeout(this.#retry);
    const { where, select, start, ...rest } = this.#options;
    const isFiltered = where != null || select != null || start === 'table';
    if (isFiltered && !this.#hasFilters()) return void this.end(unsupported('filters and tables'));
    const message = isFiltered ? { type: 'subscribeFiltered', ...this.#options } : { type: 'subscribe', start, ...rest };
    this.#undecodableOfStream = 0;
    this.#isRestarting = false;
    if (this.#memberId) Object.assign(message, { memberId: this.#memberId, memberEpoch: this.#memberEpoch });
    else if (!this.#options.group && this.#wasOpen) {
      Object.assign(message, { start: start === 'table' ? start : 'continue', offsets: this.positions, timestampMs: null, lastRecords: null, resumeToken: null });
    }
    this.#send(message);
  }

  disconnected() {
    clearTimeout(this.#retry);
    this.#isOpen = false;
    this.#queue = [];
    this.#releasing = [];
    if (this.#current) Object.assign(this.#current, { isDropped: true, isOfLostConnection: true });
    if (!this.#options.group) return;
    this.#kept = new Map([...this.#kept, ...this.#positions]);
    this.#positions.clear();
  }

  receive(message) {
    if (this.#isRestarting) return void (message.type === 'unsubscribed' && this.open());
    const doubt = this.#options.start === 'table' && this.#doubt(message);
    if (doubt) return void this.#restartTable(doubt);
    switch (message.type) {
      case 'subscribed':
        this.#isOpen = this.#wasOpen = true;
        for (const position of message.positions) this.#move(position, position.nextOffset);
        break;
      case 'assigned':
        this.#assigned(message);
        break;
      case 'revoked':
        this.#revoked(message);
        break;
      case 'error':
        this.#failed(message);
        break;
      case 'committed':
        for (const each of message.offsets) if (!each.errorCode) this.#committed.set(keyOf(each), BigInt(each.offset));
        break;
      case 'progress':
        this.#progress(message);
        break;
      case 'caughtUp':
        if (this.#options.onCaughtUp) this.#enqueue([{ type: 'caughtUp' }], (waiting) => waiting.type === 'caughtUp');
        break;
      case 'unsubscribed': // such as by the end of the topic: what came before it is still read
        this.#forget();
      // falls through
      case 'records':
      case 'gap':
        this.#queue.push(message);
        this.#wake();
    }
  }

  /** Why a table may have rows that are deleted, if this message shows that. A damaged batch would be met again. */
  #doubt({ type, cause, positions }) {
    if (type === 'gap') return cause !== 'damaged' && cause;
    if (type !== 'subscribed') return false;
    const isReplaced = positions.some(({ topic, topicId }) => (this.#topicIds.get(topic) ?? topicId) !== topicId);
    this.#topicIds = new Map(positions.map(({ topic, topicId }) => [topic, topicId]));
    return isReplaced && 'deleted';
  }

  #restartTable(cause) {
    if (!this.#options.onReset) {
      return void this.end(new MillraceError('OFFSET_OUT_OF_RANGE', `the table may have missed deletions (${cause}): forget its rows and subscribe again, or set onReset`));
    }
    this.disconnected();
    this.#positions.clear();
    this.#topicIds.clear();
    Object.assign(this.#options, { offsets: [], resumeToken: null });
    this.#wasOpen = false;
    this.#isRestarting = this.#isReset = true;
    this.#send({ type: 'unsubscribe' });
  }

  /** Skipped records wait behind the others as messages without records, so that no position passes a record that is not processed. */
  #progress({ positions, undecodableRecords }) {
    this.undecodableRecords += Number(undecodableRecords) - this.#undecodableOfStream;
    this.#undecodableOfStream = Number(undecodableRecords);
    const releasing = this.#releasing.map(keyOf);
    const own = positions.filter((each) => !this.#options.group || (this.#positions.has(keyOf(each)) && !releasing.includes(keyOf(each))));
    const keys = new Set(own.map(keyOf));
    this.#enqueue(own.map((each) => ({ ...each, type: 'progress', records: [] })), (waiting) => keys.has(keyOf(waiting)));
  }

  /** Adds messages that use no credit, in place of those behind the last records that they make needless. */
  #enqueue(messages, isReplaced) {
    const free = this.#queue.splice(this.#queue.findLastIndex(({ type }) => type !== 'progress' && type !== 'caughtUp') + 1);
    this.#queue = this.#queue.concat(free.filter((waiting) => !isReplaced(waiting)), messages);
    this.#wake();
  }

  /** After a lost connection the group begins at its last commit. What the loop got behind that is skipped, unless the group was reset. */
  #assigned({ memberEpoch, positions }) {
    this.#memberEpoch = memberEpoch;
    for (const position of positions) {
      const key = keyOf(position);
      const start = BigInt(position.nextOffset);
      const kept = this.#kept.get(key)?.offset ?? start;
      this.#move(position, kept > start && start >= this.#committed.get(key) ? kept : start);
      this.#committed.set(key, start);
      this.#kept.delete(key);
    }
  }

  #revoked({ partitions, lost }) {
    const keys = partitions.map(keyOf);
    const isRevoked = (of) => of !== null && keys.includes(keyOf(of));
    for (const message of [this.#current, ...this.#queue]) if (isRevoked(message)) message.isDropped = true;
    if (lost) {
      if (isRevoked(this.#inHand)) this.#inHand = null;
      for (const key of keys) this.#positions.delete(key);
    } else {
      this.#releasing.push(...partitions);
      this.#release();
    }
  }

  /** Gives partitions back, but not before the record in hand is processed, so that the next member begins behind it. */
  #release() {
    const keys = this.#releasing.map(keyOf);
    if (!keys.length || (this.#inHand && keys.includes(keyOf(this.#inHand)))) return;
    this.#commit(keys.map((key) => this.#positions.get(key)));
    this.#send({ type: 'released', partitions: this.#releasing.map(({ topic, partition }) => ({ topic, partition })) });
    for (const key of keys) this.#positions.delete(key);
    this.#releasing = [];
  }

  #commit(positions) {
    const offsets = positions.filter((position) => position);
    if (offsets.length) this.#send({ type: 'commit', requestId: 0, offsets }); // without any it would commit all that was sent
  }

  /** Credit commits whole messages: this is for loops that take long for one. It also tells the group that the member is alive. */
  #commitAtTimes() {
    if (!this.#options.group || performance.now() - this.#committedMs < COMMIT_MS) return;
    this.#committedMs = performance.now();
    this.#commit([this.#positions.get(keyOf(this.#current))]);
  }

  #failed({ name, message, retriable }) {
    if (retriable && this.#isOpen) return; // the server goes on trying
    if (name === 'UNKNOWN_STREAM' && this.#isReset) return; // the server had ended the last stream of a table by itself
    if (!retriable || name === 'UNKNOWN_TOPIC_OR_PARTITION') this.end(new MillraceError(name, message, retriable));
    else if (!this.#options.group) this.#retry = setTimeout(() => this.open(), 1000); // for a member the server goes on here, too
  }

  /** Whether the loop has got past this offset already, before a connection was lost. */
  #isBehind = (message, offset) => BigInt(offset) < this.#positions.get(keyOf(message))?.offset;

  #move({ topic, partition }, offset) {
    this.#positions.set(keyOf({ topic, partition }), { topic, partition, offset: BigInt(offset) });
  }

  /** Lets other members have the partitions when the page is closed; should the browser show it again, it joins again. */
  leave() {
    if (this.#options.group) this.#send({ type: 'unsubscribe' });
  }

  close = () => this.end(null);

  end(error) {
    if (this.#isEnded) return;
    this.#isEnded = true;
    clearTimeout(this.#retry);
    // The record in hand may not be processed: the group continues with it.
    if (this.#options.group && this.#inHand) this.#commit([this.#inHand]);
    this.#send({ type: 'unsubscribe' });
    this.#forget();
    if (this.#current) this.#current.isDropped = true;
    this.#queue = [{ type: 'unsubscribed', error }];
    this.#wake();
  }

  async *[Symbol.asyncIterator]() {
    try {
      for (;;) {
        while (!this.#queue.length) await new Promise((wake) => (this.#wake = wake));
        const message = this.#queue.shift();
        // Not earlier: the loop may still add the record that it has in hand.
        if (this.#isReset) this.#options.onReset();
        this.#isReset = false;
        if (message.type === 'unsubscribed') {
          if (message.error) throw message.error;
          return;
        }
        if (message.type === 'gap') this.#skip(message);
        else if (message.type === 'caughtUp') this.#options.onCaughtUp();
        else yield* this.#records(message);
      }
    } finally {
      this.close();
    }
  }

  #skip(gap) {
    if (gap.isDropped) return;
    if (gap.cause === 'deleted') this.#positions.delete(keyOf(gap));
    else this.#move(gap, gap.toOffset);
    this.#options.onGap?.({ ...gap, fromOffset: BigInt(gap.fromOffset), toOffset: BigInt(gap.toOffset) });
  }

  *#records(message) {
    this.#current = message;
    const { topic, partition } = message;
    for (const fields of message.records) {
      if (message.isDropped) break;
      const position = { topic, partition, offset: BigInt(fields.offset) };
      if (this.#isBehind(message, position.offset)) continue;
      this.#move(message, position.offset + 1n);
      this.#inHand = position;
      yield toRecord(position, fields);
      this.#inHand = null;
      this.#commitAtTimes();
    }
    if (!message.isDropped && !this.#isBehind(message, message.nextOffset)) this.#move(message, message.nextOffset);
    this.#current = null;
    this.#release();
    if (message.type === 'records' && !message.isOfLostConnection && !this.#isEnded) this.#send({ type: 'credit', records: message.creditRecords, bytes: message.creditBytes });
  }
}

/**
 * @typedef {object} WorkerStream the messages of one stream
 * @property {(message: object) => void} send drops the message if there is no connection
 * @property {(message: object) => Promise<any>} request sends it again on the next connection
 * @property {() => void} forget
 * @property {() => boolean} hasQueues whether the server that is connected has queues
 *
 * @typedef {object} Item the acknowledgement of a range of records, as in the message acknowledge
 * @property {string} topic
 * @property {string} topicId
 * @property {number} partition
 * @property {bigint} first
 * @property {bigint} last
 * @property {number} deliveryCount
 * @property {string} type
 * @property {number} [delayMs]
 */

/** @type {(one: Item, other: Item) => boolean} */
const isAlike = (one, other) => keyOf(one) === keyOf(other) && one.deliveryCount === other.deliveryCount && one.type === other.type;

/** The records of a queue that are locked for one loop. Acknowledgements that are made together share a request, and none waits for another. */
class QueueWorker {
  #options;
  #stream;
  #isOpen = false;
  #isEnded = false;
  #error = null;
  #retry;
  #wake = () => {};
  #lostConnections = 0;

  /** @type {{record: import('./millrace.js').QueueRecord, lockMs: number, endMs: number}[]} */
  #queue = [];

  /** @type {{item: Item, resolve: () => void, reject: (error: Error) => void}[]} */
  #unsent = [];

  /** A loop that is stuck gets no more records, since each would lose an attempt. */
  #isStuck = false;
  #stuckTimer;
  #credit = 0;

  /**
   * @param {import('./millrace.js').QueueSubscription} options
   * @param {WorkerStream} stream
   */
  constructor(options, stream) {
    this.#options = { ...options, creditRecords: Number(options.creditRecords ?? 1) };
    this.#stream = stream;
  }

  open() {
    clearTimeout(this.#retry);
    if (!this.#stream.hasQueues()) return void this.end(new MillraceError('UNSUPPORTED_VERSION', 'the cluster has no queues: upgrade all of its brokers'));
    this.#credit = this.#isStuck ? 0 : this.#options.creditRecords;
    this.#stream.send({ type: 'subscribeQueue', ...this.#options, creditRecords: this.#credit });
  }

  disconnected() {
    clearTimeout(this.#retry);
    this.#isOpen = false;
    this.#lostConnections++;
    // In key order, or if the broker has died, they would stay locked. Otherwise they are free already, and this is refused.
    for (const { record } of this.#queue.splice(0)) record.release(0).catch(() => {});
  }

  /** @param {any} message */
  receive(message) {
    const { type, topic, topicId, partition, lockMs } = message;
    if (type === 'subscribed') {
      this.#isOpen = true;
      this.#setStuck(this.#isStuck);
    } else if (type === 'queueRecords') {
      const endMs = performance.now() + lockMs;
      for (const fields of message.records) this.#queue.push({ record: this.#record({ topic, topicId, partition }, fields, lockMs), lockMs, endMs });
      this.#wake();
    } else if (type === 'unsubscribed') {
      this.end(null);
    } else if (type === 'error') {
      this.#failed(new MillraceError(message.name, message.message, message.retriable));
    }
  }

  /** @param {MillraceError} error */
  #failed(error) {
    if (this.#isOpen && (error.retriable || error.name === 'CORRUPT_MESSAGE')) this.#options.onError?.(error); // the server goes on
    else if (!error.retriable || error.name === 'UNKNOWN_TOPIC_OR_PARTITION') this.end(error);
    else this.#retry = setTimeout(() => this.open(), 1000);
  }

  /** @param {boolean} isStuck */
  #setStuck(isStuck) {
    this.#isStuck = isStuck;
    const records = (isStuck ? 0 : this.#options.creditRecords) - this.#credit;
    if (!this.#isOpen || !records) return;
    this.#credit += records;
    this.#stream.send({ type: 'credit', records, bytes: 0 });
  }

  /** @type {(place: {topic: string, topicId: string, partition: number}, fields: any, lockMs: number) => import('./millrace.js').QueueRecord} */
  #record = (place, fields, lockMs) => {
    const offset = BigInt(fields.offset);
    const { deliveryCount } = fields;
    let isSettled = false;
    /** @type {(type: string, delayMs?: number) => Promise<void>} */
    const acknowledge = async (type, delayMs) => {
      if (delayMs !== undefined && !(Number.isInteger(delayMs) && delayMs >= 0 && delayMs <= MAX_DELAY_MS)) {
        throw new RangeError(`delayMs is ${delayMs}, expected a whole number from 0 to ten years`);
      }
      if (isSettled) throw new MillraceError('INVALID_RECORD_STATE', 'the record was accepted, released or rejected before');
      isSettled = type !== 'renew';
      return this.#add({ ...place, first: offset, last: offset, deliveryCount, type, delayMs });
    };
    return {
      ...toRecord({ ...place, offset }, fields),
      deliveryCount,
      lockMs,
      accept: () => acknowledge('accept'),
      release: (delayMs) => acknowledge('release', delayMs),
      reject: () => acknowledge('reject'),
      renew: () => acknowledge('renew'),
    };
  };

  /** @type {(item: Item) => Promise<void>} */
  #add = (item) =>
    new Promise((resolve, reject) => {
      if (this.#isEnded) return void reject(new MillraceError('CLOSED', 'the worker has ended, and its records were released'));
      const count = this.#unsent.push({ item, resolve, reject });
      if (count === 1) queueMicrotask(() => this.#flush());
      else if (count === MAX_ACKNOWLEDGED_RECORDS) this.#flush();
    });

  async #flush() {
    const sent = this.#unsent.splice(0);
    if (!sent.length) return;
    /** @type {Item[]} */
    const items = [];
    for (const { item } of sent) {
      const before = items.at(-1);
      const isNext = before?.topicId === item.topicId && isAlike(before, item) && before.delayMs === item.delayMs && before.last + 1n === item.first;
      if (isNext) before.last = item.last;
      else items.push({ ...item });
    }
    const lostBefore = this.#lostConnections;
    try {
      const { refused } = await this.#stream.request({ type: 'acknowledge', items });
      for (const { item, resolve, reject } of sent) {
        const refusal = refused.find((range) => isAlike(range, item) && BigInt(range.first) <= item.first && item.first <= BigInt(range.last));
        if (!refusal) resolve();
        else if (lostBefore === this.#lostConnections || item.type === 'renew') reject(new MillraceError(refusal.name, refusal.message));
        else reject(new MillraceError('UNKNOWN_OUTCOME', `it may have counted before the connection ended: ${refusal.message}`));
      }
    } catch (error) {
      for (const { reject } of sent) reject(error);
    }
  }

  /** The end of the connection releases the records. */
  leave() {
    this.#flush();
  }

  close = () => this.end(null);

  /** @param {Error | null} error */
  end(error) {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#isOpen = false;
    this.#error = error;
    clearTimeout(this.#retry);
    clearTimeout(this.#stuckTimer);
    this.#flush();
    this.#stream.send({ type: 'unsubscribe' });
    this.#stream.forget();
    this.#wake();
  }

  async *[Symbol.asyncIterator]() {
    try {
      while (!this.#isEnded) {
        const next = this.#queue.shift();
        if (!next) {
          await new Promise((wake) => (this.#wake = wake));
        } else if (performance.now() < next.endMs) {
          this.#stuckTimer = setTimeout(() => this.#setStuck(true), next.lockMs / 2);
          yield next.record;
          clearTimeout(this.#stuckTimer);
          this.#setStuck(false);
        }
      }
      if (this.#error) throw this.#error;
    } finally {
      this.close();
    }
  }
}
