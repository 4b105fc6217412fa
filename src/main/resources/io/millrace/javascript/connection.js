/** The connection of a client, which is made again whenever it ends. It carries the client's requests and streams, under its ticket. */
import { Addresses } from './addresses.js';
import { MillraceError } from './errors.js';
import { sendTicket } from './login.js';
import { Moves } from './moves.js';
import { Requests, backoffDelayMs, sizeOf, tooLarge, unsupported, useSchemaVersion } from './requests.js';
import { NodeSearch } from './search.js';
import { EXPIRED, FINAL_CODES, LEAVING, LOGIN_REFUSED, NODE_FULL, NodeSocket } from './socket.js';
import { Tickets, describeTicket, isReissued, personOf } from './tickets.js';

const RETRY_MS = 100;
const RETRY_MAX_MS = 10_000;

/** The time without a connection after which a failed attempt is logged, once. */
const WARN_MS = 5_000;

/** The clients of a lost node come as a crowd, whose handshakes are slow. So a reconnect waits up to this long before it starts a second one. */
const CROWD_STAGGER_MS = 6_000;

/**
 * The events that can follow pagehide. A listener that is added then comes after the page's own, which may still send. If none follows, the browser
 * closes the socket itself. It keeps a page for its back button only if the socket is closed at freeze, which does not bubble.
 */
const AFTER_PAGEHIDE = Object.entries({ visibilitychange: { capture: false }, freeze: { capture: true }, pageshow: { capture: false } });

/** The features that tell a cluster of 0.11.0 or later, which has all the earlier ones too. */
const REQUIRED_FEATURES = ['latestRows'];

/**
 * @typedef {Record<string, any>} Message
 * @typedef {Message & import('./requests.js').Welcome} Welcome
 * @typedef {import('./millrace.js').ConnectionState} ConnectionState
 *
 * @typedef {object} StreamOwner a Reader, a QueueStream or an OutputStream
 * @property {() => void} open
 * @property {(message: Message) => void} receive
 * @property {() => void} disconnected
 * @property {() => void} leave
 * @property {(error: Error | null) => void} end
 * @property {() => void} [goingAway]
 * @property {() => void} [permissionsChanged]
 * @property {() => void} [commitBeforeMove]
 * @property {string} [feature] without which the server does not know its messages
 * @property {boolean} [isMovable]
 * @property {boolean} [isCommitting]
 * @property {boolean} [isOutsideGroups]
 * @property {number | null} [schemaVersion]
 *
 * @typedef {object} ConnectionOwner the client
 * @property {() => void} onUse called before each request
 * @property {(type: string) => void} dispatch tells the application of an event
 * @property {() => boolean} hasPresence
 * @property {(message: Message) => void} onPresenceLost
 * @property {() => void} onWelcome
 * @property {() => void} onBeat called about once a second while there is a connection
 * @property {() => void} onDisconnected
 * @property {() => void} onPageLeft
 * @property {(reason: MillraceError) => void} onOtherPerson called when a new ticket names somebody else
 * @property {(reason: Error) => void} onEnd
 */

export class Connection {
  /** @type {ConnectionState} */
  state = 'connecting';

  /** @type {Error | null} The reason why it has ended permanently. */
  closed = null;
  features = ['moves', 'nodeStatus', 'splits', 'tableTokens'];
  requests;

  #urls;
  #options;
  #owner;
  #addresses;
  #moves;
  #isStarted = false;
  #wasConnected = false;
  #failures = 0;

  /** The time from which a failure is logged; Infinity once one was. */
  #warnAtMs = Infinity;

  /** The connections in a row that a full node has ended after its welcome. */
  #dismissals = 0;

  /** @type {NodeSocket | null} */
  #socket = null;
  /** @type {Welcome | null} */
  #welcomed = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #retry;

  #lastStreamId = 0;
  /** @type {Map<number, StreamOwner>} */
  #streams = new Map();

  /** @type {((reason: string, ownCode?: number) => void) | null} Ends the connection, or the attempt to make one. */
  #drop = null;

  /** @type {NodeSearch | null} The search for a node while there is no socket. */
  #search = null;

  /** @type {Tickets | null} The source of tickets, if it is a function. */
  #tickets = null;

  /** @type {string | null} The latest ticket or token. */
  #ticket = null;

  /** @type {{welcome?: Welcome} | null} A renewal that is under way. If it changes the permissions, it keeps the welcome, so that nothing is sent meanwhile. */
  #renewal = null;

  /** True from a ticket with other permissions until the broker has accepted it. */
  #hasNewPermissions = false;

  /** @type {[string, () => void][]} */
  #pageEvents = [['pagehide', () => this.#onPageHide()], ['offline', () => this.#onOffline()], ['online', () => this.#onOnline()]];

  /** @type {NodeSocket | null} The socket of a page that is being left. */
  #socketToLeave = null;

  /** @type {import('./search.js').Dialer} */
  #dialer = {
    open: (url) => {
      this.#addresses.putLast(url);
      return new NodeSocket(this.#WebSocket, url);
    },
    identity: () => ({ ...this.#options, ticket: this.#ticket, features: this.features }),
  };

  /**
   * @param {URL[] | null} urls null where a server renders a page, whose relative address has no meaning there
   * @param {Record<string, any> & ConstructorParameters<typeof Requests>[0]} options
   * @param {ConnectionOwner} owner
   */
  constructor(urls, options, owner) {
    this.#urls = urls;
    this.#options = options;
    this.#owner = owner;
    this.#addresses = new Addresses(urls ?? []);
    this.#moves = new Moves(this.#addresses, this.#dialer, {
      prepare: () => this.#streams.forEach((stream) => stream.commitBeforeMove?.()),
      isIdle: () => !this.#renewal && this.requests.isIdle && this.#areAll((stream) => stream.isMovable && !stream.isCommitting),
      canRepeat: () => this.requests.canRepeat,
      adopt: (socket, loss) => this.#moveTo(socket, loss),
    });
    this.requests = new Requests(options, (text) => this.#socket?.write(text), owner.onUse);
    const ticket = options.ticket ?? options.token;
    if (typeof ticket === 'function') this.#tickets = new Tickets(ticket, () => this.#renew());
    else this.#ticket = ticket || null;
  }

  start() {
    if (this.#isStarted || this.closed) return;
    this.#isStarted = true;
    if (!this.#urls) return void this.end(new TypeError('a relative address works only in a page; on a server, give the client an absolute one'));
    if (!this.#urls.length) return void this.end(new TypeError('the list of addresses is empty'));
    for (const [type, listener] of this.#pageEvents) globalThis.addEventListener?.(type, listener);
    this.#warnAtMs = performance.now() + WARN_MS;
    this.#connect();
  }

  /**
   * Adds a stream, which is opened on this connection and on each later one.
   * @template {StreamOwner} Owner
   * @param {new (options: Message, stream: import('./queue.js').Stream) => Owner} Kind
   * @param {Message} subscription
   */
  addStream(Kind, { decode, schemaVersion, ...options }) {
    if (this.closed) throw this.closed;
    const streamId = ++this.#lastStreamId;
    const isDecoded = decode === 'schema';
    /** @param {object} message */
    const send = (message) => this.#send({ ...message, streamId });
    /** @type {Owner} */
    const owner = new Kind(options, {
      isDecoded: isDecoded || decode === 'json',
      send,
      open: (message) => {
        const error = this.#welcomed && (unsupported(owner.feature, this.#welcomed) ?? tooLarge(sizeOf({ ...message, streamId }), this.#welcomed));
        if (error) return void owner.end(error);
        if (schemaVersion) send(useSchemaVersion(owner.schemaVersion ?? schemaVersion));
        if (isDecoded) send({ type: 'decodeStream' });
        send(message);
      },
      request: (message, traits) => this.requests.add({ ...message, streamId }, performance.now(), traits),
      timeoutMs: this.#options.timeoutMs,
      clusterId: () => this.#welcomed?.clusterId,
      resume: () => this.requests.resume(),
      forget: () => this.#streams.delete(streamId),
    });
    this.#streams.set(streamId, owner);
    if (this.#welcomed) owner.open();
    return owner;
  }

  /** The address of the node that has accepted the client, and the header with the same credentials; null without a connection. */
  get login() {
    if (!this.#socket) return null;
    const { user, password } = this.#options;
    const authorization = user === undefined ? this.#ticket && `Bearer ${this.#ticket}` : `Basic ${new TextEncoder().encode(`${user}:${password}`).toBase64()}`;
    return { url: this.#socket.url, authorization };
  }

  /** Resolves when the broker has accepted a ticket that was fetched after this call. */
  renewTicket() {
    if (this.closed) throw this.closed;
    if (!this.#tickets) throw new TypeError('renewTicket needs a function as the option ticket or token');
    return this.#tickets.request();
  }

  /** @param {Error} reason */
  end(reason) {
    if (this.closed) return;
    this.closed = reason;
    this.#search?.cancel();
    this.#moves.cancel();
    clearTimeout(this.#retry);
    for (const [type, listener] of this.#pageEvents) globalThis.removeEventListener?.(type, listener);
    for (const stream of this.#streams.values()) stream.end(reason.name === 'CLOSED' ? null : reason);
    this.#owner.onEnd(reason);
    this.requests.close(reason);
    this.#tickets?.close(reason);
    this.#socket?.close(LEAVING);
    if (this.#socketToLeave) this.#leave();
    this.#setState('closed');
  }

  /** @param {(stream: StreamOwner) => boolean | undefined} holds */
  #areAll(holds) {
    return [...this.#streams.values()].every(holds);
  }

  /** @param {ConnectionState} state */
  #setState(state) {
    if (state === this.state || this.state === 'closed') return;
    this.state = state;
    this.#owner.dispatch('connectionstatechange');
  }

  #onPageHide() {
    this.#streams.forEach((stream) => stream.leave());
    this.#moves.cancel();
    this.#socketToLeave = this.#socket;
    if (!this.#socket) return;
    for (const [type, phase] of AFTER_PAGEHIDE) globalThis.addEventListener(type, this.#leave, phase);
    if (!this.#welcomed) return;
    this.requests.isPageLeft = true;
    this.#owner.onPageLeft();
  }

  #leave = () => {
    for (const [type, phase] of AFTER_PAGEHIDE) globalThis.removeEventListener?.(type, this.#leave, phase);
    this.#socketToLeave?.leave();
    this.#socketToLeave = null;
  };

  /** Attempts continue while the browser is offline, since it can be wrong about that. */
  #onOffline() {
    const isLocal = this.#addresses.all.every(({ hostname }) => /^(localhost|127\.[\d.]+|\[::1])$/.test(hostname));
    if (this.#drop && !isLocal) this.#drop('the browser is offline');
    else if (this.state !== 'connected') this.#setState('offline');
  }

  #onOnline() {
    if (this.state === 'connected') return;
    this.#drop?.('the network has changed');
    if (this.closed) return;
    this.#tickets?.onDisconnected();
    clearTimeout(this.#retry);
    this.#failures = 0;
    this.#retry = setTimeout(() => this.#connect(), 0);
    this.#setState('reconnecting');
  }

  get #WebSocket() {
    const { WebSocket = globalThis.WebSocket } = this.#options;
    return WebSocket;
  }

  async #connect() {
    if (!this.#WebSocket) {
      return void this.end(new MillraceError('NO_WEBSOCKET', 'this runtime has no WebSocket; load a polyfill, or pass a class as the option WebSocket'));
    }
    const isReused = this.#options.reuseTicket && this.#tickets?.isValid;
    try {
      if (this.#tickets && !isReused) this.#useTicket(await this.#tickets.fetch());
    } catch (error) {
      return void this.#disconnected(/** @type {Error} */ (error)); // whoever gives tickets may be back later
    }
    if (this.closed) return;
    this.#drop = (reason) => this.#disconnected(new MillraceError('CONNECTION_LOST', `${this.#urls?.join(', ')}: ${reason}`, true));
    this.#search = new NodeSearch(this.#dialer, {
      urls: this.#addresses.all,
      staggerMs: this.#wasConnected ? backoffDelayMs(CROWD_STAGGER_MS, CROWD_STAGGER_MS, 1) : undefined,
      takesIsolated: true,
      isSparing: this.#failures > 1,
      endsAtRefusal: !this.#wasConnected,
      onFound: (socket) => {
        if (REQUIRED_FEATURES.every((feature) => socket.welcome?.features.includes(feature))) return void this.#use(socket);
        socket.close();
        this.end(new MillraceError('UNSUPPORTED_VERSION', 'this client needs a cluster of release 0.11.0 or later, whose upgrade is finished; upgrade the cluster, or use a client of its release'));
      },
      onFailed: (error, code) => (isReused && (code === EXPIRED || code === LOGIN_REFUSED) ? this.#connectWithNewTicket() : this.#disconnected(error, code)),
    });
    this.#search.advance();
  }

  /** Continues an attempt whose reused ticket was refused, or cannot be checked. The application is not told, since its function may give a valid one. */
  #connectWithNewTicket() {
    this.#search = this.#drop = null;
    this.#tickets?.onRefused();
    this.#connect();
  }

  /**
   * Replaces the socket. Unless the last one is lost, the application sees no disconnection.
   * @param {NodeSocket} socket
   * @param {string} [loss]
   */
  #moveTo(socket, loss) {
    if (socket.ticket && socket.ticket !== this.#ticket) return void socket.close(); // It was renewed meanwhile.
    if (loss) {
      this.#drop?.(loss);
      clearTimeout(this.#retry);
    } else {
      this.#socket?.close();
      this.#suspend('the client is moving to another node');
    }
    if (this.closed) socket.close();
    else this.#use(socket);
  }

  /**
   * Makes requests and streams wait for the next welcome.
   * @param {string} cause
   */
  #suspend(cause) {
    this.#welcomed = null;
    this.requests.onGoingAway(cause);
    for (const stream of this.#streams.values()) stream.disconnected();
  }

  /** @param {NodeSocket} socket */
  #use(socket) {
    this.#socket = socket;
    this.#search = null;
    this.#wasConnected = true;
    this.#drop = (reason, ownCode) => socket.end(reason, { ownCode });
    socket.owner = {
      onMessage: (message) => this.#receive(socket, message),
      onEnd: (error, code) => this.#disconnected(error, code),
      onBeat: () => this.#onBeat(socket),
      isOnlyReading: () => !this.#owner.hasPresence() && this.#areAll((stream) => stream.isOutsideGroups),
    };
    this.#moves.onConnected();
    this.#onWelcome(socket, /** @type {Welcome} */ (socket.welcome));
  }

  /** @param {NodeSocket} socket */
  #onBeat(socket) {
    if (this.#socketToLeave) return void this.#leave(); // The page still runs.
    this.#moves.check(socket);
    this.#owner.onBeat();
  }

  /**
   * Makes a ticket the present one, and returns how it differs from the last.
   * @param {string} ticket
   */
  #useTicket(ticket) {
    const [last, next] = [this.#ticket ?? ticket, ticket].map(describeTicket);
    const lastPerson = personOf(this.#ticket ?? ticket);
    this.#ticket = ticket;
    const isOtherPerson = last.issuer !== next.issuer || last.subject !== next.subject;
    const isChanged = isOtherPerson || last.permissions !== next.permissions;
    if (lastPerson && lastPerson !== personOf(ticket)) {
      this.#owner.onOtherPerson(new MillraceError('AUTHENTICATION_FAILED', 'the new ticket is for another subject, or from another issuer'));
    }
    if (isChanged) for (const stream of this.#streams.values()) stream.permissionsChanged?.();
    this.#hasNewPermissions ||= isChanged;
    return { isOtherPerson, isChanged };
  }

  async #renew() {
    const [tickets, socket, welcome] = [this.#tickets, this.#socket, this.#welcomed];
    if (!tickets || !socket || !welcome || this.#renewal) return;
    const renewal = (this.#renewal = {});
    let ticket;
    try {
      ticket = await tickets.fetch();
    } catch {
      // The present ticket is still valid. If the failure outlasts it, onDisconnected is told.
      this.#renewal = null;
      return void (this.closed || tickets.schedule());
    }
    // A write cannot be repeated under another issuer, so the pending ones finish under the present ticket.
    if (isReissued(this.#ticket ?? ticket, ticket)) await tickets.delayUntil(() => this.requests.isIdle);
    if (this.closed || this.#renewal !== renewal) return;
    const { isOtherPerson, isChanged } = this.#useTicket(ticket);
    if (isChanged) {
      const canChange = !isOtherPerson && welcome.features.includes('ticketChanges') && this.#areAll((stream) => stream.isOutsideGroups);
      if (!canChange) return void this.#drop?.('the new ticket needs a new connection', isOtherPerson ? LEAVING : undefined);
      for (const streamId of this.#streams.keys()) this.#send({ type: 'unsubscribe', streamId });
      this.#suspend('the ticket is being replaced');
      this.#renewal = { welcome };
    }
    sendTicket(socket, ticket);
  }

  /** @param {NodeSocket} socket */
  #onAuthenticated(socket) {
    const renewal = this.#renewal;
    this.#renewal = null;
    if (renewal?.welcome) this.#onWelcome(socket, renewal.welcome);
    else if (renewal) this.#tickets?.onAccepted(socket.expiresInMs);
  }

  /**
   * @param {NodeSocket} socket
   * @param {Welcome} welcome
   */
  #onWelcome(socket, welcome) {
    this.#welcomed = welcome;
    this.#failures = 0;
    for (const stream of this.#streams.values()) stream.open();
    this.requests.onWelcome(welcome);
    this.#owner.onWelcome();
    this.#tickets?.onAccepted(socket.expiresInMs);
    this.#setState('connected');
    if (this.#hasNewPermissions) this.#owner.dispatch('permissionschange');
    this.#hasNewPermissions = false;
  }

  /**
   * @param {Error} error
   * @param {number} code the close code, if there is one
   */
  #disconnected(error, code = 0) {
    // A ticket that was accepted has ended with its issuer's password or its key. Only the refusal of the next one is final.
    const isRevoked = code === LOGIN_REFUSED && this.#socket && this.#tickets;
    // A token that cannot replace the last one may still open a connection of its own.
    const isFinal = (FINAL_CODES.includes(code) && !this.#renewal && !isRevoked) || (code === EXPIRED && !this.#tickets);
    if (this.#socket) {
      this.#warnAtMs = performance.now() + WARN_MS;
      this.#addresses.putLast(this.#socket.url);
      this.#dismissals = code === NODE_FULL || error.name === 'THROTTLED' ? this.#dismissals + 1 : 0;
    }
    this.#search?.cancel();
    this.#moves.cancel();
    this.#socket = this.#search = this.#drop = this.#welcomed = this.#renewal = null;
    if (this.closed) return;
    if (isFinal) return void this.end(error);
    if (code === EXPIRED || isRevoked) this.#tickets?.onRefused();
    this.#tickets?.onDisconnected();
    for (const stream of this.#streams.values()) stream.disconnected();
    this.requests.onDisconnected(error);
    this.#owner.onDisconnected();
    this.#retry = setTimeout(() => this.#connect(), backoffDelayMs(RETRY_MS, RETRY_MAX_MS, ++this.#failures + this.#dismissals));
    this.#setState(globalThis.navigator?.onLine === false ? 'offline' : 'reconnecting');
    if (this.#options.onDisconnected) return void this.#options.onDisconnected(error);
    if (performance.now() < this.#warnAtMs) return;
    this.#warnAtMs = Infinity;
    console.warn(`millrace: there is no connection, and the client keeps trying: ${error?.message ?? error}`);
  }

  /** @param {object} message */
  #send(message) {
    if (this.#welcomed) this.#socket?.send(message);
  }

  /**
   * @param {NodeSocket} socket
   * @param {Message} message
   */
  #receive(socket, message) {
    const { type, requestId, streamId } = message;
    if (this.closed || this.requests.onReply(message)) return;
    if (type === 'authentication') {
      if (message.done) this.#onAuthenticated(socket);
    } else if (type === 'nodeStatus') {
      this.#moves.check(socket);
    } else if (type === 'moveHint') {
      if (this.#welcomed && this.#areAll((stream) => stream.isMovable)) this.#moves.onHint(message.nodeIds, socket);
    } else if (type === 'placementChanged') {
      this.requests.topicsVersion++;
    } else if (type === 'presenceLost') {
      this.#owner.onPresenceLost(message);
    } else if (type === 'goaway') {
      this.requests.onGoingAway();
      for (const stream of this.#streams.values()) stream.goingAway?.();
    } else if (streamId != null) {
      if (this.#renewal?.welcome) return; // It was sent under the last ticket.
      if (socket === this.#socketToLeave) return; // The answer to a member's leave would end a reader that may be shown again.
      // An error with a requestId is that of a commit, which the next one makes up for.
      if (requestId == null || type === 'committed') this.#streams.get(streamId)?.receive(message);
    }
  }
}
