/**
 * Client of Millrace for browsers and Node, without dependencies. It speaks the stream protocol in JSON over one WebSocket, and connects again
 * when that ends. Its types and how to use it: millrace.d.ts.
 *
 * In the sources it consists of several modules. A broker serves them as one file, /millrace.js, which can be copied on its own.
 */
import { Addresses } from './addresses.js';
import { clientOptions, committedPositions, jobOptions, lookupOptions, queueOptions, refuseSurplus, subscriptionOptions } from './arguments.js';
import { ManualCommits } from './commits.js';
import { describeErasure, erase, toErasure } from './erasure.js';
import { MillraceError, unsupported } from './errors.js';
import { gapLogger } from './gaps.js';
import { readHistory, toCursor } from './history.js';
import { sendTicket } from './login.js';
import { Moves } from './moves.js';
import { PresenceRows } from './presence.js';
import { QueueStream } from './queue.js';
import { parseExactly, toLookup, toRecord } from './records.js';
import { Requests, backoffDelayMs, sizeOf, tooLarge, useSchemaVersion } from './requests.js';
import { readRows } from './rows.js';
import { NodeSearch } from './search.js';
import { EXPIRED, FINAL_CODES, LEAVING, NODE_FULL, NodeSocket } from './socket.js';
import { Tickets, describeTicket, personOf } from './tickets.js';
import { JobWorker, QueueWorker } from './workers.js';
import { Writes, randomId } from './writes.js';

export { MillraceError };

const RETRY_MS = 100;
const RETRY_MAX_MS = 10_000;
const COMMIT_MS = 5_000;

/** The part of a stream's credit that is collected before it is returned. */
const CREDIT_STEP = 1 / 16;

/** The clients of a lost node come as a crowd, whose handshakes are slow. So a reconnect waits up to this long before it starts a second one. */
const CROWD_STAGGER_MS = 6_000;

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
  #state = 'connecting';
  #isStarted = false;

  /** Null where a server renders a page, whose relative address has no meaning there. */
  #urls;
  #options;
  #socket = null;
  #welcomed = null;
  #closed = null;
  #addresses;
  #moves;
  #wasConnected = false;
  #failures = 0;

  /** The connections in a row that a full node has ended after its welcome. */
  #dismissals = 0;
  #retry = null;
  #lastId = 0;
  #readers = new Map();
  #requests;
  #writes;
  #presence = new PresenceRows((message) => this.#requests.add(message));

  /** Ends the connection, or the attempt to make one, with a reason. */
  #drop = null;

  /** The search for a node while there is no socket. */
  #search = null;

  /** The source of tickets, if it is a function, and the latest ticket or token. */
  #tickets = null;
  #ticket = null;

  /** A renewal that is under way. If it changes the permissions, it keeps the welcome, so that nothing is sent meanwhile. */
  #renewal = null;

  /** True from a ticket with other permissions until the broker has accepted it. */
  #hasNewPermissions = false;

  /** Each worker with a handler has a client of its own, since its locks outlast a lost connection and those of a loop do not. */
  #ofHandlers = new Set();
  #features = ['moves', 'nodeStatus'];

  #leave = () => {
    this.#readers.forEach((reader) => reader.leave());
    this.#moves.cancel();
    this.#socket?.leave();
  };

  /** Attempts continue while the browser is offline, since it can be wrong about that. */
  #onOffline = () => {
    const isLocal = this.#urls.every(({ hostname }) => /^(localhost|127\.[\d.]+|\[::1])$/.test(hostname));
    if (this.#drop && !isLocal) this.#drop('the browser is offline');
    else if (this.#state !== 'connected') this.#setState('offline');
  };

  #onOnline = () => {
    if (this.#state === 'connected') return;
    this.#drop?.('the network has changed');
    if (this.#closed) return;
    this.#tickets?.onDisconnected();
    clearTimeout(this.#retry);
    this.#failures = 0;
    this.#retry = setTimeout(() => this.#connect(), 0);
    this.#setState('reconnecting');
  };

  #pageEvents = [['pagehide', this.#leave], ['offline', this.#onOffline], ['online', this.#onOnline]];

  constructor(urls, options = {}) {
    super();
    const addresses = [urls].flat();
    this.#urls = addresses.some(isRelative) && !pageUrl() ? null : addresses.map(streamUrl);
    this.#addresses = new Addresses(this.#urls ?? []);
    this.#moves = new Moves(this.#addresses, this.#dialer, {
      prepare: () => this.#readers.forEach((reader) => reader.commitBeforeMove?.()),
      isIdle: () => !this.#renewal && this.#requests.isIdle && [...this.#readers.values()].every((reader) => reader.isMovable && !reader.isCommitting),
      canRepeat: () => this.#requests.canRepeat,
      adopt: (socket, loss) => this.#moveTo(socket, loss),
    });
    this.#options = clientOptions(options ?? {});
    this.#requests = new Requests(this.#options, (text) => this.#socket.write(text), () => this.connect());
    this.#writes = new Writes(this.#requests);
    const ticket = this.#options.ticket ?? this.#options.token;
    if (typeof ticket === 'function') this.#tickets = new Tickets(ticket, () => this.#renew());
    else this.#ticket = ticket || null;
    if (this.#urls && !this.#options.lazyConnect) this.connect();
  }

  connect() {
    if (this.#isStarted || this.#closed) return;
    this.#isStarted = true;
    if (!this.#urls) return void this.#end(new TypeError('a relative address works only in a page; on a server, give the client an absolute one'));
    if (!this.#urls.length) return void this.#end(new TypeError('the list of addresses is empty'));
    for (const [type, listener] of this.#pageEvents) globalThis.addEventListener?.(type, listener);
    this.#connect();
  }

  get connectionState() {
    return this.#state;
  }

  #setState(state) {
    if (state === this.#state || this.#state === 'closed') return;
    this.#state = state;
    this.dispatchEvent(new Event('connectionstatechange'));
  }

  subscribe(options, surplus) {
    refuseSurplus(surplus);
    return this.#addReader(Reader, subscriptionOptions(options));
  }

  work(options, handler, surplus) {
    refuseSurplus(handler);
    refuseSurplus(surplus);
    if (typeof handler !== 'function') return new QueueWorker(this.#addReader(QueueStream, queueOptions(options)), Number(options.creditRecords ?? 1));
    const { subscription, settings } = jobOptions(options);
    this.connect();
    if (this.#closed) throw this.#closed;
    const client = new Millrace(this.#urls, this.#options);
    client.#features.push('keepLocks');
    this.#ofHandlers.add(client);
    return new JobWorker(client.#addReader(QueueStream, subscription), settings, handler, () => {
      this.#ofHandlers.delete(client);
      client.close();
      return this.#closed !== null;
    });
  }

  #addReader(Kind, { decode, schemaVersion, ...options }) {
    this.connect();
    if (this.#closed) throw this.#closed;
    const streamId = ++this.#lastId;
    const isDecoded = decode === 'schema';
    const send = (message) => this.#send({ ...message, streamId });
    const has = (feature) => this.#welcomed?.features.includes(feature) ?? false;
    const reader = new Kind(options, {
      isDecoded: isDecoded || decode === 'json',
      send,
      has,
      open: (message) => {
        if (schemaVersion && !has('schemaVersions')) return void reader.end(unsupported('schemaVersions'));
        const error = isDecoded && !has('recordSchemas') ? unsupported('recordSchemas') : tooLarge(sizeOf({ ...message, streamId }), this.#welcomed);
        if (error) return void reader.end(error);
        if (schemaVersion) send(useSchemaVersion(reader.schemaVersion ?? schemaVersion));
        if (isDecoded) send({ type: 'decodeStream' });
        send(message);
      },
      request: (message, traits) => this.#requests.add({ ...message, streamId }, performance.now(), traits),
      timeoutMs: this.#options.timeoutMs,
      clusterId: () => this.#welcomed.clusterId,
      resume: () => this.#requests.resume(),
      forget: () => this.#readers.delete(streamId),
    });
    this.#readers.set(streamId, reader);
    if (this.#welcomed) reader.open();
    return reader;
  }

  async latest(topic, key, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    const { decode, ...rest } = lookupOptions(options);
    const isDecoded = decode === 'schema';
    const reply = await this.#requests.read({ type: isDecoded ? 'getLatestDecoded' : 'getLatest', ...toLookup(topic, key, isDecoded), ...rest });
    const found = isDecoded ? parseExactly(reply.record ?? 'null') : { ...reply, key };
    return !found || found.offset < 0 ? null : toRecord({ topic, partition: found.partition, offset: BigInt(found.offset) }, found, isDecoded || decode === 'json');
  }

  async history(topic, key, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return readHistory((message) => this.#requests.read(message), topic, key, options);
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

  async erase(topic, target, surplus = undefined) {
    refuseSurplus(surplus);
    return erase((message) => this.#requests.add(message), topic, target);
  }

  async describeErasure(topic, id, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return describeErasure((message) => this.#requests.add(message), topic, id, options);
  }

  async enter(topic, room, data = {}, options = {}, surplus = undefined) {
    refuseSurplus(surplus);
    return this.#presence.enter(topic, room, data, options);
  }

  async renewTicket() {
    this.connect();
    if (this.#closed) throw this.#closed;
    if (!this.#tickets) throw new TypeError('renewTicket needs a function as the option ticket or token');
    await this.#tickets.request();
  }

  close() {
    this.#end(new MillraceError('CLOSED', 'the client is closed'));
  }

  #end(reason) {
    if (this.#closed) return;
    this.#closed = reason;
    this.#search?.cancel();
    this.#moves.cancel();
    clearTimeout(this.#retry);
    for (const [type, listener] of this.#pageEvents) globalThis.removeEventListener?.(type, listener);
    for (const reader of this.#readers.values()) reader.end(reason.name === 'CLOSED' ? null : reason);
    for (const client of this.#ofHandlers) client.#end(reason);
    this.#presence.endAll(reason);
    this.#requests.close(reason);
    this.#tickets?.close(reason);
    this.#socket?.close(LEAVING);
    this.#setState('closed');
  }

  get #WebSocket() {
    const { WebSocket = globalThis.WebSocket } = this.#options;
    return WebSocket;
  }

  #dialer = {
    open: (url) => {
      this.#addresses.putLast(url);
      return new NodeSocket(this.#WebSocket, url);
    },
    identity: () => ({ ...this.#options, ticket: this.#ticket, features: this.#features }),
  };

  async #connect() {
    if (!this.#WebSocket) {
      return void this.#end(new MillraceError('NO_WEBSOCKET', 'there is no WebSocket here: use Node 22, or start Node 20 with --experimental-websocket'));
    }
    try {
      if (this.#tickets) this.#useTicket(await this.#tickets.fetch());
    } catch (error) {
      return void this.#disconnected(error); // whoever gives tickets may be back later
    }
    if (this.#closed) return;
    this.#drop = (reason) => this.#disconnected(new MillraceError('CONNECTION_LOST', `${this.#urls.join(', ')}: ${reason}`, true));
    this.#search = new NodeSearch(this.#dialer, {
      urls: this.#addresses.all,
      staggerMs: this.#wasConnected ? backoffDelayMs(CROWD_STAGGER_MS, CROWD_STAGGER_MS, 1) : undefined,
      takesIsolated: true,
      isSparing: this.#failures > 1,
      endsAtRefusal: !this.#wasConnected,
      onFound: (socket) => this.#use(socket),
      onFailed: (error, code) => this.#disconnected(error, code),
    });
    this.#search.advance();
  }

  /** Replaces the socket. Unless the last one is lost, the application sees no disconnection. */
  #moveTo(socket, loss) {
    if (socket.ticket && socket.ticket !== this.#ticket) return void socket.close(); // It was renewed meanwhile.
    if (loss) {
      this.#drop(loss);
      clearTimeout(this.#retry);
    } else {
      this.#socket.close();
      this.#welcomed = null;
      this.#requests.onGoingAway('the client is moving to another node');
      for (const reader of this.#readers.values()) reader.disconnected();
    }
    if (this.#closed) socket.close();
    else this.#use(socket);
  }

  /** @returns {boolean} */
  get #isOnlyReading() {
    return this.#presence.isEmpty && [...this.#readers.values()].every((reader) => reader.isOutsideGroups);
  }

  #use(socket) {
    this.#socket = socket;
    this.#search = null;
    this.#wasConnected = true;
    this.#drop = (reason, ownCode) => socket.end(reason, { ownCode });
    socket.owner = {
      onMessage: (message) => this.#receive(message),
      onEnd: (error, code) => this.#disconnected(error, code),
      onBeat: () => this.#moves.check(socket),
      isOnlyReading: () => this.#isOnlyReading,
    };
    this.#moves.onConnected();
    this.#onWelcome(socket.welcome);
  }

  /** Makes a ticket the present one, and returns how it differs from the last. */
  #useTicket(ticket) {
    const [last, next] = [this.#ticket ?? ticket, ticket].map(describeTicket);
    const lastPerson = personOf(this.#ticket ?? ticket);
    this.#ticket = ticket;
    const isOtherPerson = last.issuer !== next.issuer || last.subject !== next.subject;
    const isChanged = isOtherPerson || last.permissions !== next.permissions;
    // One person's unsent message must not be written in the name of the next.
    if (lastPerson && lastPerson !== personOf(ticket)) {
      const reason = new MillraceError('AUTHENTICATION_FAILED', 'the new ticket is for another subject, or from another issuer');
      this.#presence.endAll(reason);
      this.#writes.cancel(reason);
    }
    if (isChanged) for (const reader of this.#readers.values()) reader.permissionsChanged?.();
    this.#hasNewPermissions ||= isChanged;
    return { isOtherPerson, isChanged };
  }

  async #renew() {
    if (!this.#welcomed || this.#renewal) return;
    this.#renewal = {};
    let ticket;
    try {
      ticket = await this.#tickets.fetch();
    } catch {
      // The present ticket is still valid. If the failure outlasts it, onDisconnected is told.
      this.#renewal = null;
      return void (this.#closed || this.#tickets.schedule());
    }
    if (this.#closed) return;
    const { isOtherPerson, isChanged } = this.#useTicket(ticket);
    if (isChanged) {
      const readers = [...this.#readers.values()];
      const canChange = !isOtherPerson && this.#welcomed.features.includes('ticketChanges') && readers.every((reader) => reader.isOutsideGroups);
      if (!canChange) return void this.#drop('the new ticket needs a new connection', isOtherPerson ? LEAVING : undefined);
      for (const streamId of this.#readers.keys()) this.#send({ type: 'unsubscribe', streamId });
      for (const reader of readers) reader.disconnected();
      this.#requests.onGoingAway('the ticket is being replaced');
      this.#renewal.welcome = this.#welcomed;
      this.#welcomed = null;
    }
    sendTicket(this.#socket, ticket);
  }

  #onAuthenticated() {
    const renewal = this.#renewal;
    this.#renewal = null;
    if (renewal?.welcome) this.#onWelcome(renewal.welcome);
    else if (renewal) this.#tickets.onAccepted(this.#socket.expiresInMs);
  }

  #onWelcome(welcome) {
    this.#welcomed = welcome;
    this.#failures = 0;
    for (const reader of this.#readers.values()) reader.open();
    this.#requests.onWelcome(welcome);
    this.#presence.rewriteAll();
    this.#tickets?.onAccepted(this.#socket.expiresInMs);
    this.#setState('connected');
    if (this.#hasNewPermissions) this.dispatchEvent(new Event('permissionschange'));
    this.#hasNewPermissions = false;
  }

  #disconnected(error, code) {
    // A token that cannot replace the last one may still open a connection of its own.
    const isFinal = (FINAL_CODES.includes(code) && !this.#renewal) || (code === EXPIRED && !this.#tickets);
    if (this.#socket) {
      this.#addresses.putLast(this.#socket.url);
      this.#dismissals = code === NODE_FULL || error.name === 'THROTTLED' ? this.#dismissals + 1 : 0;
    }
    this.#search?.cancel();
    this.#moves.cancel();
    this.#socket = this.#search = this.#drop = this.#welcomed = this.#renewal = null;
    if (this.#closed) return;
    if (isFinal) return void this.#end(error);
    this.#tickets?.onDisconnected();
    for (const reader of this.#readers.values()) reader.disconnected();
    this.#requests.onDisconnected(error);
    this.#retry = setTimeout(() => this.#connect(), backoffDelayMs(RETRY_MS, RETRY_MAX_MS, ++this.#failures + this.#dismissals));
    this.#setState(globalThis.navigator?.onLine === false ? 'offline' : 'reconnecting');
    this.#options.onDisconnected?.(error);
  }

  #send(message) {
    if (this.#welcomed) this.#socket.send(message);
  }

  #receive(message) {
    const { type, requestId, streamId } = message;
    if (this.#closed || this.#requests.onReply(message)) return;
    if (type === 'authentication') {
      if (message.done) this.#onAuthenticated();
    } else if (type === 'nodeStatus') {
      this.#moves.check(this.#socket);
    } else if (type === 'moveHint') {
      if (this.#welcomed && [...this.#readers.values()].every((reader) => reader.isMovable)) this.#moves.onHint(message.nodeIds, this.#socket);
    } else if (type === 'placementChanged') {
      this.#requests.topicsVersion++;
    } else if (type === 'presenceLost') {
      this.#presence.onLost(message);
    } else if (type === 'goaway') {
      this.#requests.onGoingAway();
      for (const reader of this.#readers.values()) reader.goingAway?.();
    } else if (streamId != null) {
      if (this.#renewal?.welcome) return; // It was sent under the last ticket.
      // An error with a requestId is that of a commit, which the next one makes up for.
      if (requestId == null || type === 'committed') this.#readers.get(streamId)?.receive(message);
    }
  }
}

/** A copy of a position that JSON.stringify accepts. The offset becomes a string, which subscribe takes too. */
const savable = (position) => Object.defineProperty({ ...position }, 'toJSON', { value() { return { ...this, offset: String(this.offset) }; } });

const keyOf = ({ topic, partition }) => `${topic}/${partition}`;

/**
 * The records of one stream. What was received waits in a queue, and its credit goes back to the server when the loop has processed it. The
 * positions are behind the records that the loop got: what still waits when the connection ends is dropped, and comes again.
 */
class Reader {
  #options;
  #send;
  #stream;
  #isOpen = false;
  #wasOpen = false;
  #isEnded = false;
  #queue = [];
  #wake = () => {};
  #retry = null;
  #positions = new Map();

  /**
   * The logs that the positions are in, by partition, and their cluster. With these the server detects a truncation.
   * @type {Map<string, {topicId?: string, leaderEpoch: number}>}
   */
  #logs = new Map();
  #clusterId = null;

  /**
   * A member's newest timestamp among the records that the loop has got, by partition.
   * @type {Map<string, number>}
   */
  #newestMs = new Map();

  /** The message whose records the loop gets, and the one that it has now. */
  #current = null;
  #inHand = null;

  /** The credit of processed records that the open stream has not got back yet. */
  #owed = { records: 0, bytes: 0 };

  #memberId = null;
  #memberEpoch = 0;
  #releasing = [];
  #committedMs = performance.now();

  /** @type {ManualCommits | null} Null unless only the application commits. */
  #manual = null;

  /** Whether the commit before a move is unconfirmed. */
  isCommitting = false;

  /** A member's positions when its connection ended, and those that it knows the group to have, by partition. */
  #kept = new Map();
  #committed = new Map();

  /** Of a table: the ids of its topics; whether it waits for the end of its stream to begin afresh; whether the loop has to be told of that. */
  #topicIds = new Map();
  #isRestarting = false;
  #isReset = false;

  /** The gaps that the loop has to report because the ticket's permissions have changed. They outlast a connection. */
  #permissionGaps = [];

  /** @type {(gap: import('./millrace.js').Gap) => void} */
  #onGap;

  /** The cluster and the positions at which the first stream began. */
  #start = null;

  /** @type {(error?: Error) => void} */
  #settleReady;
  ready = new Promise((resolve, reject) => (this.#settleReady = (error) => (error ? reject(error) : resolve())));

  /** Of all streams, and of the open one. */
  schemaVersion = null;
  undecodableRecords = 0;
  #undecodableOfStream = 0;

  /** @param {import('./queue.js').Stream} stream */
  constructor({ autoCommit = true, ...options }, stream) {
    this.#options = options;
    this.#stream = stream;
    this.#send = stream.send;
    this.ready.catch(() => {}); // The loop throws the same error, so nobody has to await this.
    this.#onGap = options.onGap?.bind(options) ?? gapLogger();
    if (options.group && !options.instanceId) this.#memberId = randomId();
    if (autoCommit) return;
    const { request, timeoutMs } = stream;
    this.#manual = new ManualCommits({ request, timeoutMs, mayCommit: (position) => this.#mayCommit(position), onCommitted: (reply) => this.receive(reply) });
  }

  async commit(positions = [...this.#kept.values(), ...this.#positions.values()]) {
    if (!this.#manual) throw new TypeError('commit needs a subscription with a group and autoCommit: false');
    return this.#manual.commit(committedPositions(positions));
  }

  /** A position from an earlier assignment must undo neither the commit of another member nor a reset of the group. */
  #mayCommit(position) {
    const key = keyOf(position);
    const reached = this.#positions.get(key)?.offset;
    return position.offset === reached || (position.offset < reached && position.offset >= this.#committed.get(key));
  }

  get startCursor() {
    return this.#start && toCursor(this.#start.clusterId, this.#start.positions);
  }

  get resumeToken() {
    const positions = Array.from(this.#positions, ([key, { partition, offset }]) => ({ ...this.#logs.get(key), partition, nextOffset: offset }));
    return this.isOutsideGroups && this.#clusterId && positions.every(({ topicId }) => topicId) ? toCursor(this.#clusterId, positions) : null;
  }

  get positions() {
    // A batch that is stored during a reconnection needs its positions, too.
    return Array.from((this.#manual && !this.#positions.size ? this.#kept : this.#positions).values(), savable);
  }

  open() {
    clearTimeout(this.#retry);
    const { where, select, start, ...rest } = this.#options;
    const isFiltered = where != null || select != null || start === 'table';
    if (isFiltered && !this.#stream.has('filters')) return void this.end(unsupported('filters'));
    const message = isFiltered ? { type: 'subscribeFiltered', ...this.#options } : { type: 'subscribe', start, ...rest };
    this.#undecodableOfStream = 0;
    this.#owed = { records: 0, bytes: 0 };
    this.#isRestarting = false;
    // The start applies where the group has no offset yet, and the end of the log has moved on.
    if (this.#kept.size && ['latest', 'last'].includes(start ?? 'latest')) Object.assign(message, { start: 'offsets', offsets: [...this.#kept.values()], lastRecords: null });
    if (this.#memberId) Object.assign(message, { memberId: this.#memberId, memberEpoch: this.#memberEpoch });
    else if (!this.#options.group && this.#wasOpen) {
      // Another cluster, as after a failover, has the same offsets but other epochs.
      const resumeToken = this.#clusterId === this.#stream.clusterId() ? this.resumeToken : null;
      const from = resumeToken ? { start: 'resume', offsets: [] } : { start: 'continue', offsets: [...this.#positions.values()] };
      Object.assign(message, from, start === 'table' && { start }, { timestampMs: null, lastRecords: null, resumeToken });
    }
    this.#stream.open(message);
  }

  disconnected() {
    clearTimeout(this.#retry);
    this.#isOpen = false;
    this.#manual?.onDisconnected();
    this.#queue = [];
    this.#releasing = [];
    if (this.#current) Object.assign(this.#current, { isDropped: true, isOfLostConnection: true });
    if (!this.#options.group) return;
    this.#kept = new Map([...this.#kept, ...this.#positions]);
    this.#positions.clear();
  }

  /** A static member would leave its group for a while. */
  get isMovable() {
    return this.#isOpen && !this.#releasing.length && !this.#options.instanceId;
  }

  commitBeforeMove() {
    if (this.isOutsideGroups || this.#manual) return;
    this.isCommitting = this.#positions.size > 0;
    this.#commit(Array.from(this.#positions, ([key, position]) => (this.#inHand && keyOf(this.#inHand) === key ? this.#inHand : position)));
  }

  get isOutsideGroups() {
    return !this.#options.group;
  }

  /** The records before the positions were chosen under other permissions. The stream is opened again after this. */
  permissionsChanged() {
    if (!this.#wasOpen) return;
    if (this.#options.start === 'table') return void this.#restartTable('permissions');
    this.#permissionGaps = this.positions.map(({ topic, partition, offset }) => ({ topic, partition, fromOffset: 0n, toOffset: offset, cause: 'permissions' }));
    this.#wake();
  }

  receive(message) {
    if (this.#isRestarting) return void (message.type === 'unsubscribed' && this.open());
    const doubt = this.#options.start === 'table' && this.#doubt(message);
    if (doubt) return void this.#restartTable(doubt);
    switch (message.type) {
      case 'subscribed':
        if (!this.#wasOpen && !this.#options.group) this.#start = { clusterId: this.#stream.clusterId(), positions: message.positions };
        this.#isOpen = this.#wasOpen = true;
        this.#manual?.onSubscribed();
        this.#clusterId = this.#stream.clusterId();
        for (const position of message.positions) this.#begin(position);
        if (this.isOutsideGroups) this.#settleReady();
        break;
      case 'schemaVersionUsed':
        this.schemaVersion = message.version;
        break;
      case 'assigned':
        this.#assigned(message);
        this.#settleReady();
        break;
      case 'revoked':
        this.#revoked(message);
        break;
      case 'error':
        this.#failed(message);
        break;
      case 'committed':
        this.isCommitting = false;
        for (const each of message.offsets) if (!each.errorCode) this.#committed.set(keyOf(each), BigInt(each.offset));
        break;
      case 'progress':
        this.#progress(message);
        break;
      case 'caughtUp':
        // An empty table has no other message that makes the loop call onReset.
        if (this.#options.onCaughtUp || this.#isReset) this.#enqueue([{ type: 'caughtUp' }], (waiting) => waiting.type === 'caughtUp');
        break;
      case 'unsubscribed': // such as by the end of the topic: what came before it is still read
        this.#stream.forget();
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
      const isSameLog = this.#logs.get(key)?.topicId === position.topicId;
      const kept = isSameLog ? this.#kept.get(key)?.offset ?? start : start;
      this.#move(position, kept > start && start >= this.#committed.get(key) ? kept : start);
      this.#committed.set(key, start);
      this.#kept.delete(key);
    }
    if (!this.#manual || !positions.length) return;
    this.#manual.onAssigned();
    // The group may have no offset yet, and its next member would then begin at a later end. This commit passes no record.
    const offsets = positions.map(({ topic, partition, nextOffset }) => ({ topic, partition, offset: nextOffset }));
    if (this.#options.start !== 'earliest') this.#send({ type: 'commit', requestId: 0, offsets });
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
    if (this.#manual) return;
    const offsets = positions.filter((position) => position);
    if (offsets.length) this.#send({ type: 'commit', requestId: 0, offsets }); // without any it would commit all that was sent
  }

  /** Credit commits whole messages: this is for loops that take long for one. It also tells the group that the member is alive. */
  #commitAtTimes() {
    if (!this.#options.group || performance.now() - this.#committedMs < COMMIT_MS) return;
    this.#committedMs = performance.now();
    if (this.#manual) this.#send({ type: 'credit', records: '0', bytes: '0' });
    else this.#commit([this.#positions.get(keyOf(this.#current))]);
  }

  #failed({ name, message, retriable }) {
    if (retriable && this.#isOpen) return; // the server goes on trying
    if (name === 'UNKNOWN_STREAM' && this.#isReset) return; // the server had ended the last stream of a table by itself
    if (!retriable || name === 'UNKNOWN_TOPIC_OR_PARTITION') this.end(new MillraceError(name, message, retriable));
    else if (!this.#options.group) this.#retry = setTimeout(() => this.open(), 1000); // for a member the server goes on here, too
  }

  /** Whether the loop has got past this offset already, before a connection was lost. */
  #isBehind = (key, offset) => offset < this.#positions.get(key)?.offset;

  #move({ topic, partition, topicId, leaderEpoch }, offset, key = keyOf({ topic, partition })) {
    this.#positions.set(key, { topic, partition, offset: BigInt(offset) });
    if (leaderEpoch !== undefined) this.#logs.set(key, { topicId: topicId ?? this.#logs.get(key)?.topicId, leaderEpoch });
  }

  /**
   * Takes a stream's first position. A topic that was created again is read from its beginning, which the loop reports as a gap.
   * @param {{topic: string, topicId: string, partition: number, nextOffset: string, leaderEpoch: number}} position
   */
  #begin(position) {
    const { topic, partition, nextOffset } = position;
    const fromOffset = this.#positions.get(keyOf(position))?.offset;
    this.#move(position, nextOffset);
    if (fromOffset > BigInt(nextOffset)) this.receive({ type: 'gap', topic, partition, fromOffset, toOffset: nextOffset, cause: 'truncation' });
  }

  /**
   * Takes a member back if a record before its position is newer than all that it has got, since the offset was then used again.
   * @type {(position: {topic: string, partition: number, offset: bigint}, timestampMs: number) => void}
   */
  #noticeReuse({ topic, partition, offset }, timestampMs) {
    const key = keyOf({ topic, partition });
    if (timestampMs <= this.#newestMs.get(key)) return;
    this.#newestMs.set(key, timestampMs);
    const fromOffset = this.#positions.get(key)?.offset;
    if (offset < fromOffset) this.#skip({ type: 'gap', topic, partition, fromOffset, toOffset: offset, cause: 'truncation' });
  }

  /** Lets other members have the partitions when the page is closed; should the browser show it again, it joins again. */
  leave() {
    if (this.#options.group) this.#send({ type: 'unsubscribe' });
  }

  close = () => this.end(null);

  end(error) {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#settleReady(error ?? new MillraceError('CLOSED', 'the reader was closed before its subscription began'));
    this.#manual?.end();
    clearTimeout(this.#retry);
    // The record in hand may not be processed: the group continues with it.
    if (this.#options.group && this.#inHand) this.#commit([this.#inHand]);
    this.#send({ type: 'unsubscribe' });
    this.#stream.forget();
    if (this.#current) this.#current.isDropped = true;
    this.#queue = [{ type: 'unsubscribed', error }];
    this.#wake();
  }

  async *[Symbol.asyncIterator]() {
    try {
      for (;;) {
        while (!this.#queue.length && !this.#permissionGaps.length) await new Promise((wake) => (this.#wake = wake));
        for (const gap of this.#permissionGaps.splice(0)) this.#onGap(gap);
        if (!this.#queue.length) continue;
        const message = this.#queue.shift();
        // Not earlier: the loop may still add the record that it has in hand.
        if (this.#isReset) this.#options.onReset();
        this.#isReset = false;
        if (message.type === 'unsubscribed') {
          if (message.error) throw message.error;
          if (message.reason) console.warn(`millrace: the broker has ended the subscription to ${this.#options.pattern || this.#options.topics}: ${message.reason}`);
          return;
        }
        if (message.type === 'gap') this.#skip(message);
        else if (message.type === 'caughtUp') this.#options.onCaughtUp?.();
        else for (const record of this.#records(message)) yield record;
      }
    } finally {
      this.close();
    }
  }

  #skip(gap) {
    if (gap.isDropped) return;
    if (gap.cause === 'deleted') this.#positions.delete(keyOf(gap));
    else this.#move(gap, gap.toOffset);
    this.#onGap({ ...gap, fromOffset: BigInt(gap.fromOffset), toOffset: BigInt(gap.toOffset) });
  }

  *#records(message) {
    this.#current = message;
    const { topic, partition } = message;
    const key = keyOf(message);
    for (const fields of message.records) {
      if (message.isDropped) break;
      const position = { topic, partition, offset: BigInt(fields.offset) };
      if (this.#options.group) this.#noticeReuse(position, Number(fields.timestampMs));
      if (this.#isBehind(key, position.offset)) continue;
      this.#move(message, position.offset + 1n, key);
      this.#inHand = position;
      const record = toRecord(position, fields, this.#stream.isDecoded);
      if (fields.erased) this.#options.onErased?.(toErasure(position, fields));
      // A marker with a key is also that key's tombstone.
      if (!message.isDropped && !(fields.erased && record.key === null)) yield record;
      this.#inHand = null;
      this.#commitAtTimes();
    }
    if (!message.isDropped && !this.#isBehind(key, BigInt(message.nextOffset))) this.#move(message, message.nextOffset, key);
    this.#current = null;
    this.#release();
    if (message.type === 'records' && !message.isOfLostConnection && !this.#isEnded) this.#returnCredit(message);
  }

  /**
   * Returns credit in steps, because a grant costs the server as much as a delivery. Two streams get it back at once: a group's, where credit
   * commits, and one that skips records when it lacks credit.
   * @param {{creditRecords: string, creditBytes: string}} message
   */
  #returnCredit(message) {
    const { group, onSlow, creditRecords, creditBytes } = this.#options;
    const records = (this.#owed.records += Number(message.creditRecords));
    const bytes = (this.#owed.bytes += Number(message.creditBytes));
    if (!group && onSlow !== 'skip' && records < Number(creditRecords) * CREDIT_STEP && bytes < Number(creditBytes) * CREDIT_STEP) return;
    this.#owed = { records: 0, bytes: 0 };
    this.#send({ type: 'credit', records: String(records), bytes: String(bytes) });
  }
}
