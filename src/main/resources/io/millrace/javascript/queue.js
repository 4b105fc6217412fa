/** The stream of a worker of a queue: its credit, the locks of its records, and their acknowledgements. */
import { MillraceError } from './errors.js';
import { savable } from './json.js';
import { WorkerReceipts } from './receipts.js';
import { toRecord } from './records.js';

const MAX_ACKNOWLEDGED_RECORDS = 10_000;
const MAX_REASON_CHARS = 1_000;
const TICKS_PER_LOCK = 12;
const REOPEN_MS = 1_000;
const MAX_DELAY_MS = 3_650 * 86_400_000;

/**
 * @typedef {import('./millrace.js').QueueRecord} QueueRecord
 *
 * @typedef {object} Stream the messages of one stream
 * @property {boolean} isDecoded whether its records get valueJson
 * @property {(message: object) => void} open sends the subscription, or ends the stream if the server cannot take it
 * @property {(message: object) => void} send drops the message if there is no connection
 * @property {(message: object, traits: import('./requests.js').Traits) => Promise<any>} request waits for a connection
 * @property {number} timeoutMs of requests
 * @property {() => void} resume sends the requests that have waited for the stream
 * @property {() => void} forget
 * @property {() => string} clusterId of the server that is connected
 *
 * @typedef {{topic: string, topicId: string, partition: number, first: bigint, last: bigint, deliveryCount: number}} Delivery
 * @typedef {Delivery & {type: string, delayMs?: number}} Item as in the message acknowledge
 * @typedef {{item: Item, reason: string, resolve: (nothing?: undefined) => void, reject: (error: unknown) => void}} Unsent
 *
 * @typedef {object} Lock the worker's knowledge of one delivery
 * @property {QueueRecord} record
 * @property {Delivery} delivery
 * @property {number} startMs its arrival, or when the last confirmed renewal was asked for
 * @property {number} askedMs the same, but also for a renewal without an answer
 * @property {number} neededMs the time from which the program is owed a whole lock; Infinity while a handler runs
 * @property {boolean} [isSettled]
 * @property {RangeError} [mistake] in an answer that was not sent
 * @property {() => void} [onLost]
 */

/** @type {(one: Item, other: Item) => boolean} */
const isAlike = (one, other) => one.topic === other.topic && one.partition === other.partition && one.deliveryCount === other.deliveryCount && one.type === other.type;

/** @type {(lock: Lock, sinceMs: number) => number} */
const locksSince = (lock, sinceMs) => (performance.now() - sinceMs) / lock.record.lockMs;

/** @type {(lock: Lock) => boolean} */
const isNearlyOver = (lock) => locksSince(lock, lock.startMs) >= 2 / 3;

/** @type {(lock: Lock) => boolean} */
const isNeeded = (lock) => locksSince(lock, lock.neededMs) < 1;

const MAX_CAUSES = 5;

/**
 * The text of one thrown value. A plain object shows only the fields that describe errors, since others may hold credentials.
 * @type {(thrown: any) => string}
 */
function ownText(thrown) {
  const text = typeof thrown.toString === 'function' ? String(thrown) : '[object]';
  if (!text.startsWith('[object')) return text;
  const names = ['name', 'code', 'status', 'statusCode', 'error', 'message', 'reason'].filter((name) => ['string', 'number'].includes(typeof thrown[name]));
  return names.map((name) => `${name}: ${thrown[name]}`).join(', ') || 'an object';
}

/**
 * The text of anything that can be thrown, with its causes. Half a character would make the message invalid.
 * @type {(reason: any) => string}
 */
function reasonText(reason) {
  const texts = [];
  for (let each = reason; each != null && texts.length < MAX_CAUSES; each = each.cause) texts.push(ownText(each));
  return texts.join('; caused by ').slice(0, MAX_REASON_CHARS).replace(/\p{Surrogate}/gu, '\uFFFD');
}

/** @type {(unsent: Unsent[]) => Item[]} */
function toRanges(unsent) {
  /** @type {Item[]} */
  const items = [];
  for (const { item } of unsent) {
    const before = items.at(-1);
    if (before?.topicId === item.topicId && isAlike(before, item) && before.delayMs === item.delayMs && before.last + 1n === item.first) before.last = item.last;
    else items.push({ ...item });
  }
  return items;
}

/**
 * The lock and the queue of each record that a program may still hold.
 * @type {WeakMap<object, {lock: Lock, group: string}>}
 */
const ownersOfJobs = new WeakMap();

/**
 * The delivery of a job, as openOutput names it.
 * @type {(job: any) => object}
 */
export function deliveryOf(job) {
  const owner = ownersOfJobs.get(job);
  if (!owner) throw new TypeError("expected the output's key, or a job as a worker has received it");
  const { topic, partition, first, deliveryCount } = owner.lock.delivery;
  // After a postponement, the next delivery has the same count.
  if (owner.lock.isSettled) throw new MillraceError('INVALID_RECORD_STATE', 'the job is no longer held, so it cannot open its output');
  return { group: owner.group, topic, partition, offset: String(first), deliveryCount };
}

/**
 * One subscription across connections. A record waits here until the program takes it. Meanwhile its lock is renewed, and if the program
 * will not take it, it goes back with its attempt. Acknowledgements that are made together share a request, and none waits for another.
 */
export class QueueStream {
  #options;
  #stream;
  #receipts = new WorkerReceipts();

  /** Whether the subscription is sent on this connection and not refused, and whether it is confirmed. */
  #isRequested = false;
  #isOpen = false;
  #isDraining = false;
  #lostConnections = 0;
  /** @type {Map<string, string>} */
  #topicIds = new Map();

  /** The credit that the program wants, and that which the server knows. */
  #limit;
  #credit = 0;

  /** A stream gets no records until renewals have told it of those that the program has from an earlier one. */
  #carriedOver = 0;

  /** @type {Set<Lock>} */
  #waiting = new Set();
  /** @type {Set<Lock>} */
  #given = new Set();
  /** @type {Unsent[]} */
  #unsent = [];
  #unanswered = 0;

  /** Whether the stream may still hold a record because the request with its outcome has failed. */
  #hasLostOutcome = false;

  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #retry;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #tick;
  #tickMs = 0;

  /** Whether the program gets no more records, and whether the last message is sent too. */
  isEnded = false;
  hasLeft = false;
  /** @type {Error | null} */
  error = null;

  /** Called when there may be a record to take, when the stream may be idle, and at its end. */
  onChange = () => {};

  /**
   * @param {import('./millrace.js').QueueSubscription} options
   * @param {Stream} stream
   */
  constructor(options, stream) {
    this.#options = options;
    this.#stream = stream;
    this.#limit = Number(options.creditRecords ?? 1);
  }

  open() {
    clearTimeout(this.#retry);
    for (const lock of [...this.#given].filter(isNeeded)) {
      this.#carriedOver++;
      this.#keep(lock).then(() => {
        this.#carriedOver--;
        this.#updateCredit();
      });
    }
    this.#credit = this.#wantedCredit();
    this.#stream.open({ ...this.#receipts.open(), ...this.#options, creditRecords: this.#credit });
    this.#isRequested = true;
    this.#hasLostOutcome = false;
    this.#stream.resume();
  }

  goingAway() {
    clearTimeout(this.#retry);
    this.#isRequested = false;
  }

  disconnected() {
    this.goingAway();
    this.#isOpen = false;
    this.#lostConnections++;
    this.#returnWaiting(); // Their locks may have ended with the connection.
  }

  /** @param {any} message */
  receive(message) {
    if (message.type === 'subscribed') {
      this.#isOpen = true;
      this.#updateCredit();
      for (const each of message.positions ?? []) this.#noteTopic(each);
    } else if (message.type === 'queueRecords') {
      this.#receipts.onRecords(message);
      this.#topicIds.set(message.topic, message.topicId);
      for (const fields of message.records) this.#waiting.add(this.#toLock(message, fields));
      if (this.#isDraining) return this.#returnWaiting();
      if (this.#limit === 0) this.returnSurplus();
      this.#tickWithin(message.lockMs);
      this.onChange();
    } else if (message.type === 'unsubscribed') {
      this.#isRequested = false;
      this.end(null);
    } else if (message.type === 'error') {
      this.#failed(new MillraceError(message.name, message.message, message.retriable));
    }
  }

  /**
   * Reports a topic that was created again while the stream was closed.
   * @param {{topic: string, topicId: string}} position
   */
  #noteTopic({ topic, topicId }) {
    const before = this.#topicIds.get(topic) ?? topicId;
    this.#topicIds.set(topic, topicId);
    if (before === topicId) return;
    const text = `topic '${topic}' was deleted and created again; with share.auto.offset.reset=latest, the queue may have skipped its first jobs`;
    (this.#options.onError ?? console.error)(new MillraceError('UNKNOWN_TOPIC_OR_PARTITION', text, true));
  }

  /** @param {MillraceError} error */
  #failed(error) {
    if (this.#isOpen && (error.retriable || error.name === 'CORRUPT_MESSAGE')) return (this.#options.onError ?? console.error)(error); // the server goes on
    this.#isRequested &&= this.#isOpen;
    if (!this.#isOpen) this.#receipts.onRefused();
    if (!error.retriable || error.name === 'UNKNOWN_TOPIC_OR_PARTITION') this.end(error);
    else this.#retry = setTimeout(() => this.open(), REOPEN_MS);
  }

  /**
   * Changes how many records the worker may hold.
   * @param {number} records
   */
  limit(records) {
    this.#limit = records;
    this.#updateCredit();
  }

  #wantedCredit = () => (this.#isDraining || this.#carriedOver ? 0 : this.#limit);

  #updateCredit() {
    const records = this.#wantedCredit() - this.#credit;
    if (!this.#isOpen || !records) return;
    this.#credit += records;
    this.#stream.send({ type: 'credit', records, bytes: 0 });
  }

  /** The next record for the program. Its lock is renewed if more than a tenth has passed. */
  take() {
    for (const lock of this.#waiting) {
      if (isNearlyOver(lock)) {
        this.#letGo(lock, 'return');
        continue;
      }
      this.#waiting.delete(lock);
      this.#given.add(lock);
      lock.neededMs = performance.now();
      if (locksSince(lock, lock.askedMs) > 1 / 10) {
        this.#keep(lock);
        this.#flush(); // The program may block the event loop.
      }
      return lock;
    }
    return null;
  }

  /** Whether the program has no record whose lock it may count on, and all acknowledgements are answered. */
  get isIdle() {
    return !this.#unanswered && !this.#unsent.length && ![...this.#given].some(isNeeded);
  }

  #onTick() {
    for (const lock of this.#waiting) if (isNearlyOver(lock)) this.#letGo(lock, 'return');
    for (const lock of [...this.#waiting, ...this.#given]) {
      const age = locksSince(lock, lock.askedMs);
      const isKept = this.#waiting.has(lock) ? this.#limit > 0 : lock.neededMs === Infinity;
      if (isKept && age >= 1 / 3 && this.#isRequested) this.#keep(lock);
      else if (age >= 2 && !isNeeded(lock)) this.#given.delete(lock);
    }
    this.#tick = undefined;
    for (const { record } of [...this.#waiting, ...this.#given]) this.#tickWithin(record.lockMs);
    this.onChange();
  }

  /**
   * Has the next tick come soon enough for a lock. Locks differ if their queue's setting has changed.
   * @param {number} lockMs
   */
  #tickWithin(lockMs) {
    const tickMs = lockMs / TICKS_PER_LOCK;
    if (this.#tick !== undefined && this.#tickMs <= tickMs) return;
    clearTimeout(this.#tick);
    this.#tickMs = tickMs;
    this.#tick = setTimeout(() => this.#onTick(), tickMs);
  }

  /**
   * @param {{topic: string, topicId: string, partition: number, lockMs: number}} message
   * @param {any} fields
   */
  #toLock({ topic, topicId, partition, lockMs }, fields) {
    const offset = BigInt(fields.offset);
    const { deliveryCount } = fields;
    const record = /** @type {QueueRecord} */ (savable({
      ...toRecord({ topic, partition, offset }, fields, this.#stream.isDecoded),
      topicId,
      deliveryCount,
      lockMs,
      accept: () => this.#answer(lock, 'accept'),
      release: (/** @type {number} */ delayMs, /** @type {unknown} */ reason) => this.#answer(lock, 'release', delayMs, reason),
      postpone: (/** @type {number} */ delayMs) => this.#answer(lock, 'return', delayMs ?? NaN),
      reject: (/** @type {unknown} */ reason) => this.#answer(lock, 'reject', undefined, reason),
      renew: () => this.#answer(lock, 'renew'),
    }));
    const nowMs = performance.now();
    /** @type {Lock} */
    const lock = { record, delivery: { topic, topicId, partition, first: offset, last: offset, deliveryCount }, startMs: nowMs, askedMs: nowMs, neededMs: nowMs };
    ownersOfJobs.set(record, { lock, group: this.#options.group });
    return lock;
  }

  /** @type {(lock: Lock, type: string, delayMs?: number, reason?: unknown) => Promise<void>} */
  #answer = async (lock, type, delayMs, reason) => {
    if (delayMs !== undefined && !(Number.isFinite(delayMs) && delayMs >= 0 && delayMs <= MAX_DELAY_MS)) {
      lock.mistake = new RangeError(`delayMs is ${delayMs}, expected a number from 0 to ten years`);
      throw lock.mistake;
    }
    if (this.isEnded) throw new MillraceError('CLOSED', 'the worker has ended, and its records were released');
    if (lock.isSettled) throw new MillraceError('INVALID_RECORD_STATE', 'the record was accepted, released or rejected before');
    if (type === 'renew') {
      lock.neededMs = Math.max(lock.neededMs, performance.now());
      return this.#renew(lock);
    }
    this.#settle(lock);
    return this.#add({ ...lock.delivery, type, delayMs: delayMs && Math.ceil(delayMs) }, reasonText(reason));
  };

  /** @param {Lock} lock */
  #settle(lock) {
    lock.isSettled = true;
    this.#waiting.delete(lock);
    this.#given.delete(lock);
  }

  /** @param {Lock} lock */
  async #renew(lock) {
    const nowMs = (lock.askedMs = performance.now());
    await this.#add({ ...lock.delivery, type: 'renew' });
    lock.startMs = Math.max(lock.startMs, nowMs);
  }

  /**
   * Renews a lock unasked. A queue that forbids renewals refuses with the code of an ended lock, and names its setting.
   * @param {Lock} lock
   */
  #keep(lock) {
    return this.#renew(lock).catch((error) => {
      if (lock.isSettled || this.isEnded) return;
      const isLost = error.name === 'INVALID_RECORD_STATE' && !error.message.includes('share.renew.acknowledge.enable');
      if (this.#waiting.has(lock)) return void (isLost && this.#settle(lock));
      if (!isLost || !lock.onLost) return void this.#options.onError?.(error);
      this.#settle(lock);
      lock.onLost();
    });
  }

  /**
   * Answers for a record in the program's place. If that fails, the lock has ended or ends by itself.
   * @param {Lock} lock
   * @param {'return' | 'release'} type
   */
  #letGo(lock, type) {
    this.#settle(lock);
    this.#add({ ...lock.delivery, type, delayMs: type === 'return' ? 0 : undefined }).catch(() => {});
  }

  /** Leaves the waiting records to other workers. */
  returnSurplus() {
    if (this.#isRequested) this.#returnWaiting();
  }

  #returnWaiting() {
    for (const lock of this.#waiting) this.#letGo(lock, 'return');
  }

  /** @type {(item: Item, reason?: string) => Promise<void>} */
  #add = (item, reason = '') =>
    new Promise((resolve, reject) => {
      const count = this.#unsent.push({ item, reason, resolve, reject });
      if (count === 1) queueMicrotask(() => this.#flush());
      else if (count === MAX_ACKNOWLEDGED_RECORDS) this.#flush();
    });

  /** A request has one reason. Returns have a request of their own, since they are never repeated. */
  #flush() {
    /** @type {Map<string | null, Unsent[]>} */
    const requests = new Map();
    for (const each of this.#unsent.splice(0)) {
      const key = each.item.type === 'return' ? null : each.reason;
      if (!requests.get(key)?.push(each)) requests.set(key, [each]);
    }
    for (const sent of requests.values()) this.#request(sent);
  }

  /**
   * After a return the next delivery has the same count, so a repetition could end another worker's lock.
   * @param {Unsent[]} sent
   */
  async #request(sent) {
    const items = toRanges(sent);
    const { reason } = sent[0];
    const isReturn = items[0].type === 'return';
    const message = reason ? { type: 'acknowledgeFailure', items, reason } : { type: 'acknowledge', items };
    const lostBefore = this.#lostConnections;
    this.#unanswered++;
    try {
      /** @type {{refused: (Item & {name: string, message: string})[]}} */
      const { refused } = await this.#stream.request(message, {
        isIdempotent: !isReturn,
        isReady: () => this.#isRequested || this.hasLeft,
      });
      for (const { item, resolve, reject } of sent) {
        const refusal = refused.find((range) => isAlike(isReturn ? { ...range, type: 'return' } : range, item) && BigInt(range.first) <= item.first && item.first <= BigInt(range.last));
        if (!refusal) resolve();
        else if (lostBefore === this.#lostConnections || item.type === 'renew') reject(new MillraceError(refusal.name, refusal.message));
        else reject(new MillraceError('UNKNOWN_OUTCOME', `it may have counted before the connection ended: ${refusal.message}`));
      }
    } catch (error) {
      this.#hasLostOutcome ||= !isReturn && items.some(({ type }) => type !== 'renew');
      for (const { reject } of sent) reject(error);
    }
    if (--this.#unanswered === 0 && this.isEnded) this.#leaveQueue();
    this.onChange();
  }

  /** The page is closed. The end of the connection releases the program's records. */
  leave() {
    const limit = this.#limit;
    this.limit(0);
    this.#limit = limit; // The browser may show the page again.
    this.#returnWaiting();
    this.#flush();
  }

  /** Takes no more records, and returns those that the program was not given. */
  drain() {
    this.#isDraining = true;
    this.#updateCredit();
    this.#returnWaiting();
  }

  /** Ends the worker. Without a connection, its last acknowledgements wait for the next one. */
  close() {
    if (this.isEnded) return;
    this.isEnded = true;
    clearTimeout(this.#tick);
    this.drain();
    for (const lock of this.#given) if (lock.neededMs !== Infinity) this.#letGo(lock, 'release');
    this.#flush();
    if (this.#isRequested || !this.#unanswered) this.#leaveQueue();
    this.onChange();
  }

  /** @param {Error | null} error */
  end(error) {
    if (!this.isEnded) this.error = error;
    this.close();
    this.#leaveQueue();
  }

  /** With leaveQueue the server returns all that the stream still holds. Handlers that still run keep their locks: their connection just ends. */
  #leaveQueue() {
    if (this.hasLeft) return;
    this.hasLeft = true;
    this.#isOpen = false;
    clearTimeout(this.#retry);
    if (this.#isRequested && !this.#given.size) this.#stream.send({ type: this.#hasLostOutcome ? 'unsubscribe' : 'leaveQueue' });
    this.#stream.forget();
    this.#stream.resume();
    this.onChange();
  }
}
