/** The stream of a subscription: its records, its credit, and its continuation on the next connection. */
import { committedPositions } from './arguments.js';
import { toErasure } from './erasure.js';
import { MillraceError } from './errors.js';
import { gapLogger } from './gaps.js';
import { toCursor } from './history.js';
import { savable } from './json.js';
import { singleLoop } from './loops.js';
import { GroupMember } from './member.js';
import { Positions, keyOf } from './positions.js';
import { toRecord } from './records.js';
import { backoffDelayMs } from './requests.js';
import { positionsOfStart, tokenOfStart } from './starts.js';
import { Table } from './table.js';

/** The part of a stream's credit that is collected before it is returned. */
const CREDIT_STEP = 1 / 16;
const RESUBSCRIBE_MS = 1_000;
const RESUBSCRIBE_MAX_MS = 10_000;

/** The default of maxPollIntervalMs, for which a stop waits for the record in hand. */
const MAX_RECORD_MS = 300_000;

/**
 * @typedef {import('./millrace.js').Gap} Gap
 * @typedef {Record<string, any>} Message
 */

/** @type {(message: Message) => Gap} */
const toGap = (message) => /** @type {Gap} */ (savable({ ...message, fromOffset: BigInt(message.fromOffset), toOffset: BigInt(message.toOffset) }));

/**
 * The records of one stream. Received ones wait in a queue, and their credit goes back to the server when the loop has processed them. Those that
 * still wait when the connection ends are dropped, and come again.
 */
export class Reader {
  /** @type {Message} */
  #options;
  #send;
  #stream;
  #positions = new Positions();

  /** Null outside groups. */
  #member;

  /** Null unless the start is table. */
  #table;

  #isOpen = false;
  #wasOpen = false;
  #isEnded = false;

  /** True once the broker has said where the reader begins. */
  #hasBegun = false;

  /** @type {{resumeToken: string | null, positions: any[]} | null} The place of a table's rows, from its restart until onReset has dropped them. */
  #beforeReset = null;

  /** The subscriptions in a row that a full node has refused. */
  #refusals = 0;
  #lastTrouble = '';

  /** @type {Message[]} */
  #queue = [];
  /** @type {(nothing?: undefined) => void} */
  #wake = () => {};
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #retry;

  /** @type {string | null} The cluster that the positions are in. */
  #clusterId = null;

  /** @type {Message | null} The message whose records the loop gets. */
  #current = null;

  /** @type {import('./millrace.js').Position | null} The position of the record that the loop has and has not processed. */
  #inHand = null;

  /** @type {{ended: Promise<void>, resolve: () => void, limit?: ReturnType<typeof setTimeout>} | null} Null until stop is called. */
  #stopping = null;

  /** The credit of processed records that the open stream has not got back yet. */
  #owed = { records: 0, bytes: 0 };

  /** @type {Gap[]} The gaps that the loop has to report although their connection has ended: those of changed permissions, and those before a start. */
  #lastingGaps = [];

  /** @type {Map<string, Message>} The gaps that waited when a member's connection ended. The broker may have committed their ends. */
  #droppedGaps = new Map();

  /** @type {(gap: Gap) => void} */
  #onGap;

  /** @type {{clusterId: string, positions: any[]} | null} The cluster and the positions at which the first stream began. */
  #start = null;

  /** @type {(error?: Error) => void} */
  #settleReady = () => {};
  /** @type {Promise<void>} */
  ready = new Promise((resolve, reject) => (this.#settleReady = (error) => (error ? reject(error) : resolve())));

  /** @type {number | null} */
  schemaVersion = null;

  /** Of all streams, and of the open one. */
  undecodableRecords = 0;
  #undecodableOfStream = 0;

  /**
   * @param {Message} subscription
   * @param {import('./queue.js').Stream} stream
   */
  constructor({ autoCommit = true, isInSnapshot, ...options }, stream) {
    this.#options = options;
    this.#stream = stream;
    this.#send = stream.send;
    this.ready.catch(() => {}); // The loop throws the same error, so nobody has to await this.
    this.#onGap = options.onGap?.bind(options) ?? gapLogger();
    this.#member = options.group ? new GroupMember(options, autoCommit, this.#positions, stream) : null;
    this.#table = options.start === 'table' ? new Table(options) : null;
    if (this.#table && isInSnapshot) {
      if (!options.onReset) throw new TypeError('positions from within a snapshot need onReset; the resumeToken continues without it');
      // Offsets do not say where the snapshot ends, so the rest of it would come as the whole log.
      this.#beforeReset = { resumeToken: this.resumeToken, positions: this.positions.map((each) => ({ ...each, isInSnapshot })) };
      this.#table.restart('snapshot');
    }
  }

  /** @param {Message[]} positions */
  async commit(positions = [...(this.#member?.kept ?? []), ...this.#positions.all]) {
    if (!this.#member?.manual) throw new TypeError('commit needs a subscription with a group and autoCommit: false');
    return (await this.#member.manual.commit(committedPositions(positions))).map(savable);
  }

  get startCursor() {
    return this.#start && toCursor(this.#start.clusterId, this.#start.positions);
  }

  /** @returns {string | null} */
  get resumeToken() {
    if (this.#beforeReset) return this.#beforeReset.resumeToken;
    if (!this.#hasBegun) return tokenOfStart(this.#options);
    return this.isOutsideGroups && this.#clusterId ? this.#positions.toToken(this.#clusterId) : null;
  }

  /** @returns {import('./millrace.js').Position[]} */
  get positions() {
    if (this.#beforeReset) return this.#beforeReset.positions.map((each) => savable({ ...each }));
    if (!this.#hasBegun) return positionsOfStart(this.#options).map(savable);
    const mark = this.#positions.isInSnapshot && { isInSnapshot: true };
    // A batch that is stored during a reconnection needs its positions, too.
    return (this.#member?.manual && !this.#positions.byKey.size ? this.#member.kept : this.#positions.all).map((each) => savable({ ...each, ...mark }));
  }

  get isOutsideGroups() {
    return !this.#member;
  }

  /** A static member would leave its group for a while. */
  get isMovable() {
    return this.#isOpen && !this.#member?.isReleasing && !this.#options.instanceId;
  }

  get isCommitting() {
    return this.#member?.isCommitting ?? false;
  }

  commitBeforeMove() {
    this.#member?.commitBeforeMove();
  }

  open() {
    clearTimeout(this.#retry);
    const { where, select, start, ...rest } = this.#options;
    const isFiltered = where != null || select != null || start === 'table';
    const message = isFiltered ? { type: 'subscribeFiltered', ...this.#options } : { type: 'subscribe', start, ...rest };
    // A table that skipped to the end would have to begin afresh each time.
    if (this.#table && ['skip', 'latest'].includes(rest.onSlow)) Object.assign(message, { onSlow: 'latest' });
    this.#undecodableOfStream = 0;
    this.#owed = { records: 0, bytes: 0 };
    if (this.#table) this.#table.isRestarting = false;
    if (this.#member) {
      Object.assign(message, this.#member.joining(this.#stream));
    } else if (this.#wasOpen) {
      // Another cluster, as after a failover, has the same offsets but other epochs.
      const resumeToken = this.#clusterId === this.#stream.clusterId() ? this.#positions.toToken(this.#clusterId) : null;
      const from = resumeToken ? { start: 'resume', offsets: [] } : { start: 'continue', offsets: this.#positions.all };
      Object.assign(message, from, this.#table && { start }, { timestampMs: null, lastRecords: null, resumeToken });
    }
    this.#stream.open(message);
  }

  disconnected() {
    clearTimeout(this.#retry);
    this.#isOpen = false;
    for (const gap of this.#queue.filter(({ type, isDropped }) => type === 'gap' && !isDropped)) {
      if (this.#isPassed(gap)) this.#lastingGaps.push(toGap(gap));
      else if (this.#member) this.#droppedGaps.set(keyOf(gap), gap);
    }
    this.#queue = [];
    if (this.#current) Object.assign(this.#current, { isDropped: true, isOfLostConnection: true });
    this.#member?.onDisconnected();
  }

  /**
   * Whether the position has passed a gap already, so that the broker would not repeat it.
   * @param {Message} gap
   */
  #isPassed(gap) {
    const toOffset = BigInt(gap.toOffset);
    return BigInt(gap.fromOffset) < toOffset && this.#positions.isBehind(keyOf(gap), toOffset - 1n);
  }

  /** @param {Message[]} assigned the partitions that the member has got */
  #settleDroppedGaps(assigned) {
    for (const key of assigned.map(keyOf)) {
      const gap = this.#droppedGaps.get(key);
      this.#droppedGaps.delete(key);
      if (gap && this.#isPassed(gap)) this.#lastingGaps.push(toGap(gap));
    }
    this.#wake();
  }

  /** The records before the positions were chosen under other permissions. The stream is opened again after this. */
  permissionsChanged() {
    if (!this.#wasOpen) return;
    if (this.#table) return void this.#restartTable('permissions');
    /** @type {Gap[]} */
    const gaps = this.positions.map(({ topic, partition, offset }) => savable({ topic, partition, fromOffset: 0n, toOffset: offset, cause: 'permissions' }));
    // They cover the waiting gaps of an earlier change, but not those of other causes.
    this.#lastingGaps = [...this.#lastingGaps.filter(({ cause }) => cause !== 'permissions'), ...gaps];
    this.#wake();
  }

  /** @param {Message} message */
  receive(message) {
    if (this.#table?.isRestarting) return void (message.type === 'unsubscribed' && this.open());
    const doubt = this.#table?.doubt(message);
    if (doubt) return void this.#restartTable(doubt);
    switch (message.type) {
      case 'subscribed':
        this.#subscribed(message);
        break;
      case 'tableOpened':
        this.#positions.tableEntries = message.tokenEntries;
        break;
      case 'schemaVersionUsed':
        this.schemaVersion = message.version;
        break;
      case 'assigned':
        this.#member?.onAssigned(message);
        this.#settleDroppedGaps(message.positions);
        this.#begin();
        break;
      case 'partitionAncestors':
        this.#member?.onAncestors(message);
        break;
      case 'revoked':
        this.#revoked(message);
        break;
      case 'error':
        this.#failed(message);
        break;
      case 'committed':
        this.#member?.onCommitted(message);
        break;
      case 'progress':
        this.#progress(message);
        break;
      case 'caughtUp':
        // An empty table has no other message that makes the loop call onReset.
        if (this.#options.onCaughtUp || this.#table?.isReset) this.#enqueue([{ type: 'caughtUp' }], (waiting) => waiting.type === 'caughtUp');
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

  /** @param {Message} message */
  #subscribed({ positions }) {
    this.#clusterId = this.#stream.clusterId();
    if (!this.#wasOpen && this.isOutsideGroups) this.#start = { clusterId: this.#clusterId, positions };
    this.#isOpen = this.#wasOpen = true;
    this.#refusals = 0;
    this.#member?.onSubscribed();
    for (const position of positions) {
      // A topic that was created again is read from its beginning, which the loop reports as a gap.
      const gap = this.#positions.truncationTo(position, BigInt(position.nextOffset));
      this.#positions.move(position, position.nextOffset);
      if (gap) this.receive(gap);
    }
    if (this.isOutsideGroups) this.#begin();
  }

  #begin() {
    this.#hasBegun = true;
    this.#settleReady();
  }

  /** @param {string} cause */
  #restartTable(cause) {
    this.#beforeReset = { resumeToken: this.resumeToken, positions: this.positions };
    const error = this.#table?.restart(cause);
    if (error) return void this.end(error);
    this.disconnected();
    this.#positions.byKey.clear();
    this.#positions.tableEntries = [];
    this.#wasOpen = this.#hasBegun = false;
    this.#send({ type: 'unsubscribe' });
  }

  /**
   * Skipped records wait behind the others as messages without records, so that no position passes a record that is not processed.
   * @param {Message} message
   */
  #progress({ positions, undecodableRecords }) {
    this.undecodableRecords += Number(undecodableRecords) - this.#undecodableOfStream;
    this.#undecodableOfStream = Number(undecodableRecords);
    /** @type {Message[]} */
    const own = this.#member?.own(positions) ?? positions;
    const keys = new Set(own.map(keyOf));
    this.#enqueue(own.map((each) => ({ ...each, type: 'progress', records: [] })), (waiting) => keys.has(keyOf(waiting)));
  }

  /**
   * Adds messages that use no credit, in place of those behind the last records that they make needless.
   * @param {Message[]} messages
   * @param {(waiting: Message) => boolean} isReplaced
   */
  #enqueue(messages, isReplaced) {
    const free = this.#queue.splice(this.#queue.findLastIndex(({ type }) => type !== 'progress' && type !== 'caughtUp') + 1);
    this.#queue = this.#queue.concat(free.filter((waiting) => !isReplaced(waiting)), messages);
    this.#wake();
  }

  /** @param {Message} message */
  #revoked(message) {
    const keys = message.partitions.map(keyOf);
    for (const each of [this.#current, ...this.#queue]) if (each && keys.includes(keyOf(each))) each.isDropped = true;
    this.#member?.onRevoked(message);
  }

  /** @param {Message} error */
  #failed({ name, message, retriable }) {
    if (retriable && this.#isOpen) return void this.#warn(message); // the server goes on trying
    if (name === 'UNKNOWN_STREAM' && this.#table?.isReset) return; // the server had ended the last stream of a table by itself
    if (!retriable || name === 'UNKNOWN_TOPIC_OR_PARTITION') return void this.end(new MillraceError(name, message, retriable));
    if (this.#member && name !== 'THROTTLED') return void this.#warn(message); // for a member the server goes on here, too
    const delayMs = name === 'THROTTLED' ? backoffDelayMs(RESUBSCRIBE_MS, RESUBSCRIBE_MAX_MS, ++this.#refusals) : RESUBSCRIBE_MS;
    this.#retry = setTimeout(() => this.open(), delayMs);
  }

  /** @param {string} trouble */
  #warn(trouble) {
    if (trouble !== this.#lastTrouble) console.warn(`millrace: the subscription to ${this.#options.pattern || this.#options.topics} waits: ${trouble}`);
    this.#lastTrouble = trouble;
  }

  /** Lets other members have the partitions when the page is closed; should the browser show it again, it joins again. */
  leave() {
    if (this.#member) this.#send({ type: 'unsubscribe' });
  }

  close = () => this.end(null);

  stop = () => {
    if (this.#isEnded || this.#stopping) return this.#stopping?.ended ?? Promise.resolve();
    let resolve = () => {};
    const ended = new Promise((done) => (resolve = () => done(undefined)));
    this.#stopping = { ended, resolve };
    if (this.#inHand) this.#stopping.limit = setTimeout(() => this.#giveUpStop(), this.#options.maxPollIntervalMs ?? MAX_RECORD_MS);
    else this.#commitAndClose();
    return ended;
  };

  #giveUpStop() {
    console.warn('millrace: stop has given up on the record in hand; inside its loop, call stop without await');
    this.#takeBack();
    this.close();
  }

  async #commitAndClose() {
    clearTimeout(this.#stopping?.limit);
    try {
      await this.#member?.commitProcessed();
    } catch (error) {
      if (!this.#isEnded) console.warn(`millrace: the member could not commit before its end, so its last records will come again: ${error}`);
    }
    this.close();
  }

  [Symbol.dispose]() {
    this.close();
  }

  /** @param {Error | null} error */
  end(error) {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#settleReady(error ?? new MillraceError('CLOSED', 'the reader was closed before its subscription began'));
    clearTimeout(this.#retry);
    this.#member?.end();
    this.#send({ type: 'unsubscribe' });
    this.#stream.forget();
    if (this.#current) this.#current.isDropped = true;
    this.#queue = [{ type: 'unsubscribed', error }];
    clearTimeout(this.#stopping?.limit);
    this.#stopping?.resolve();
    this.#wake();
  }

  /** Vue puts no proxy, which lacks the private fields, around an object with a tag. */
  get [Symbol.toStringTag]() {
    return 'Reader';
  }

  [Symbol.asyncIterator] = singleLoop(this.#loop(), this.close, () => this.#isEnded);

  async *#loop() {
    try {
      for (;;) {
        while (!this.#hasNext()) await new Promise((wake) => (this.#wake = wake));
        for (const gap of this.#lastingGaps.splice(0)) this.#onGap(gap);
        const message = this.#queue.shift();
        if (!message) continue;
        // Not earlier: the loop may still add the record that it has in hand. And not after a close: the rows may have another reader by then.
        if (this.#table?.isReset && (!this.#isEnded || message.error)) this.#reportReset();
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
      this.#takeBack();
    }
  }

  #hasNext() {
    return this.#isEnded ? this.#queue.length > 0 : !this.#stopping && this.#queue.length + this.#lastingGaps.length > 0;
  }

  /** Moves the position back before a record that the loop has not processed. A loop that throws and one that breaks look the same. */
  #takeBack() {
    const position = this.#inHand;
    this.#inHand = null;
    if (!position) return;
    if (this.#positions.isBehind(keyOf(position), position.offset)) this.#positions.move(position, position.offset);
    this.#member?.takeBack(position);
  }

  #reportReset() {
    this.#beforeReset = null;
    this.#table?.reportReset();
  }

  /** @param {Message} gap */
  #skip(gap) {
    if (gap.isDropped) return;
    const key = keyOf(gap);
    const before = this.#positions.byKey.get(key);
    if (gap.cause === 'deleted') this.#positions.byKey.delete(key);
    else this.#positions.move(gap, gap.toOffset);
    try {
      this.#onGap(toGap(gap));
    } catch (error) {
      if (before) this.#positions.byKey.set(key, before); // The next reader is told of the gap again.
      throw error;
    }
  }

  /** @param {Message} message */
  *#records(message) {
    this.#current = message;
    const { topic, partition } = message;
    const key = keyOf(message);
    for (const fields of message.records) {
      if (message.isDropped || this.#stopping) break;
      const position = { topic, partition, offset: BigInt(fields.offset) };
      const gap = this.#member?.gapBefore(position, Number(fields.timestampMs));
      if (gap) this.#skip(gap);
      if (message.isDropped || this.#stopping || this.#positions.isBehind(key, position.offset)) continue;
      this.#positions.move(message, position.offset + 1n, key);
      this.#inHand = position;
      if (this.#member) this.#member.inHand = position;
      const record = toRecord(position, fields, this.#stream.isDecoded);
      if (fields.erased) this.#options.onErased?.(toErasure(position, fields));
      // A marker with a key is also that key's tombstone.
      if (!fields.erased || record.key !== null) {
        if (message.isDropped) this.#takeBack();
        else yield record;
      }
      this.#inHand = null;
      if (this.#isEnded) continue;
      this.#member?.onProcessed(key);
      if (this.#stopping) this.#commitAndClose();
    }
    if (this.#stopping) return void this.#member?.release(); // Credit would commit the rest of the message.
    if (!message.isDropped && !this.#positions.isBehind(key, BigInt(message.nextOffset))) this.#positions.move(message, message.nextOffset, key);
    this.#current = null;
    this.#member?.release();
    if (message.type === 'records' && !message.isOfLostConnection && !this.#isEnded) this.#returnCredit(message);
  }

  /**
   * Returns credit in steps, because a grant costs the server as much as a delivery. Two streams get it back at once: a group's, where credit
   * commits, and one that skips records when it lacks credit.
   * @param {Message} message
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
