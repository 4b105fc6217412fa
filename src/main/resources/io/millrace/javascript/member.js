/** The part of a reader that is a member of a group: its partitions, their commits, and its return after a lost connection. */
import { ManualCommits } from './commits.js';
import { toCursor } from './history.js';
import { keyOf } from './positions.js';
import { randomId } from './transactions.js';

const COMMIT_MS = 5_000;

/**
 * @typedef {import('./millrace.js').Position} Position
 * @typedef {Record<string, any>} Message
 */

export class GroupMember {
  #options;
  #positions;
  #send;

  /** Null for a static member. */
  #memberId;
  #memberEpoch = 0;

  /** @type {Message[]} The partitions that it has to give back. */
  #releasing = [];
  #committedMs = performance.now();

  /** @type {Map<string, Position>} Its positions when its connection ended. */
  #kept = new Map();

  /** @type {Map<string, string>} The id that each topic had at first. The subscription's own offsets are in that topic. */
  #firstIds = new Map();

  /** @type {Map<string, bigint>} The offsets that it knows the group to have. */
  #committed = new Map();

  /** @type {Map<string, number>} The newest timestamp among the records that the loop has got. */
  #newestMs = new Map();

  /** @type {Map<string, string[]>} The ancestors of the partitions that a split has created. */
  #ancestors = new Map();

  /** The commits that somebody waits for. */
  #commits;

  /** @type {ManualCommits | null} Null unless only the application commits. */
  manual = null;

  /** @type {Position | null} The position of the record that the loop has now. */
  inHand = null;

  /** True while the commit before a move is unconfirmed. */
  isCommitting = false;

  /**
   * @param {Message} options of the subscription
   * @param {boolean} autoCommit
   * @param {import('./positions.js').Positions} positions
   * @param {import('./queue.js').Stream} stream
   */
  constructor(options, autoCommit, positions, { send, request, timeoutMs }) {
    this.#options = options;
    this.#positions = positions;
    this.#send = send;
    this.#memberId = options.instanceId ? null : randomId();
    this.#commits = new ManualCommits({ request, timeoutMs, mayCommit: (position) => this.#mayCommit(position), onCommitted: (reply) => this.onCommitted(reply) });
    if (!autoCommit) this.manual = this.#commits;
  }

  /** The positions at which its last connection ended, in the partitions that it has not got back. */
  get kept() {
    return [...this.#kept.values()];
  }

  /**
   * The fields of the subscription with which it joins, or joins again.
   * @param {import('./queue.js').Stream} stream
   */
  joining(stream) {
    // The start applies where the group has no offset yet, and the end of the log has moved on.
    const isMoving = this.#kept.size > 0 && ['latest', 'last'].includes(this.#options.start ?? 'latest');
    /** @type {Position[] | undefined} */
    const offsets = isMoving ? this.kept.map((each) => this.#processedUpTo(each)) : this.#options.offsets;
    // With the ids of their topics, the offsets are not applied to a later topic of the same name.
    const ids = offsets?.map((each) => [keyOf(each), { partition: each.partition, nextOffset: 0, topicId: isMoving ? this.#positions.topicIdOf(keyOf(each)) : this.#firstIds.get(each.topic) }]);
    const known = [...new Map(/** @type {[string, Message][]} */ (ids)).values()].filter(({ topicId }) => topicId);
    return {
      ...(isMoving && { start: 'offsets', offsets, lastRecords: null }),
      ...(offsets && { resumeToken: toCursor(stream.clusterId(), known) }),
      ...(this.#memberId && { memberId: this.#memberId, memberEpoch: this.#memberEpoch }),
    };
  }

  /**
   * The part of a position that is processed for certain. A start counts as processed.
   * @param {Position} position
   */
  #processedUpTo(position) {
    const key = keyOf(position);
    if (this.manual) return { ...position, offset: this.#committed.get(key) ?? position.offset };
    return this.inHand && keyOf(this.inHand) === key ? this.inHand : position;
  }

  get isReleasing() {
    return this.#releasing.length > 0;
  }

  /**
   * Those of the positions that are in partitions which it has, and keeps.
   * @param {Message[]} positions
   */
  own(positions) {
    const releasing = this.#releasing.map(keyOf);
    return positions.filter((each) => this.#positions.byKey.has(keyOf(each)) && !releasing.includes(keyOf(each)));
  }

  /**
   * A position from an earlier assignment must undo neither the commit of another member nor a reset of the group.
   * @param {Position} position
   */
  #mayCommit(position) {
    const key = keyOf(position);
    if (position.offset === this.#positions.byKey.get(key)?.offset) return true;
    return this.#positions.isBehind(key, position.offset) && position.offset >= (this.#committed.get(key) ?? Infinity);
  }

  onSubscribed() {
    this.#commits.onSubscribed();
  }

  onDisconnected() {
    this.#commits.onDisconnected();
    this.#releasing = [];
    this.#kept = new Map([...this.#kept, ...this.#positions.byKey]);
    this.#positions.byKey.clear();
  }

  /** @param {Message} reply */
  onCommitted({ offsets }) {
    this.isCommitting = false;
    for (const each of offsets) if (!each.errorCode) this.#committed.set(keyOf(each), BigInt(each.offset));
  }

  /**
   * After a lost connection the group begins at its last commit. Records that the loop got behind that are skipped, unless the group was reset.
   * @param {Message} message
   */
  onAssigned({ memberEpoch, positions }) {
    this.#memberEpoch = memberEpoch;
    for (const position of positions) {
      const key = keyOf(position);
      const start = BigInt(position.nextOffset);
      if (!this.#firstIds.has(position.topic)) this.#firstIds.set(position.topic, position.topicId);
      const isSameLog = this.#positions.topicIdOf(key) === position.topicId;
      const kept = isSameLog ? this.#kept.get(key)?.offset ?? start : start;
      this.#positions.move(position, kept > start && start >= (this.#committed.get(key) ?? Infinity) ? kept : start);
      this.#committed.set(key, start);
      this.#kept.delete(key);
    }
    if (positions.length) this.#commits.onAssigned();
  }

  /** @param {Message} message */
  onAncestors({ topic, partition, ancestors }) {
    this.#ancestors.set(keyOf({ topic, partition }), ancestors.map((/** @type {Message} */ each) => keyOf({ ...each, topic })));
  }

  /** @param {Message} message */
  onRevoked({ partitions, lost }) {
    if (lost) {
      const keys = partitions.map(keyOf);
      if (this.inHand && keys.includes(keyOf(this.inHand))) this.inHand = null;
      for (const key of keys) this.#positions.byKey.delete(key);
    } else {
      this.#releasing.push(...partitions);
      this.release();
    }
  }

  /** Gives partitions back, but not before the record in hand is processed, so that the next member begins behind it. */
  release() {
    const keys = this.#releasing.map(keyOf);
    if (!keys.length || (this.inHand && keys.includes(keyOf(this.inHand)))) return;
    this.#commit(keys);
    this.#send({ type: 'released', partitions: this.#releasing.map(({ topic, partition }) => ({ topic, partition })) });
    for (const key of keys) this.#positions.byKey.delete(key);
    this.#releasing = [];
  }

  /**
   * The gap that takes it back if a record before its position is newer than all that it has got, since the offset was then used again.
   * @param {Position} position of the record
   * @param {number} timestampMs
   */
  gapBefore(position, timestampMs) {
    const key = keyOf(position);
    if (timestampMs <= (this.#newestMs.get(key) ?? -Infinity)) return null;
    this.#newestMs.set(key, timestampMs);
    return this.#positions.truncationTo(position, position.offset);
  }

  /**
   * Credit commits whole messages, so this commits at times for a loop that takes long for one. It also tells the group that the member is alive.
   * @param {string} key the partition of the record
   */
  onProcessed(key) {
    this.inHand = null;
    if (performance.now() - this.#committedMs < COMMIT_MS) return;
    this.#committedMs = performance.now();
    if (this.manual) this.#send({ type: 'credit', records: '0', bytes: '0' });
    else this.#commit([key]);
  }

  commitBeforeMove() {
    if (this.manual) return;
    this.isCommitting = this.#positions.byKey.size > 0;
    this.#commit([...this.#positions.byKey.keys()]);
  }

  /** Commits all that the loop has got, unless only the application commits. */
  async commitProcessed() {
    if (!this.manual) await this.#commits.commit([...this.kept, ...this.#positions.all]);
  }

  /** @param {Position} position of a record that the loop has not processed */
  takeBack(position) {
    const key = keyOf(position);
    if ((this.#kept.get(key)?.offset ?? -1n) > position.offset) this.#kept.set(key, position);
  }

  end() {
    this.#commits.end();
    // The record in hand may not be processed: the group continues with it.
    if (this.inHand) this.#commit([keyOf(this.inHand)]);
  }

  /**
   * Commits the processed records of these partitions and their ancestors. A child that is committed alone would not be repeated after their older records.
   * @param {string[]} keys
   */
  #commit(keys) {
    if (this.manual) return;
    const all = new Set(keys.flatMap((key) => [...(this.#ancestors.get(key) ?? []), key]));
    const positions = Array.from(all, (key) => (this.inHand && keyOf(this.inHand) === key ? this.inHand : this.#positions.byKey.get(key)));
    const offsets = positions.filter((position) => position);
    if (offsets.length) this.#send({ type: 'commit', requestId: 0, offsets }); // without any it would commit all that was sent
  }
}
