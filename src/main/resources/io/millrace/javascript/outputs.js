/** The writers and readers of outputs: keys with one writer at a time, and an end. */
import { BYTES, INT, OBJECT, TEXT, check, requireKind } from './arguments.js';
import { MillraceError } from './errors.js';
import { isUint8Array, toBase64 } from './json.js';
import { singleLoop } from './loops.js';
import { deliveryOf } from './queue.js';

/**
 * @typedef {Record<string, any>} OutputFields
 * @typedef {import('./millrace.js').OutputEnd} OutputEnd
 * @typedef {string | Uint8Array} Piece
 * @typedef {{pieces: OutputFields[], end: OutputFields, size: number, releases: (() => void)[]} & PromiseWithResolvers<void>} PieceBatch
 */

const OUTPUT_CREDIT = { records: 4_096, bytes: 1 << 20 };
const OUTPUT_WAIT_MS = 60_000;
const OUTPUT_RETRY_MS = 200;

/** The characters or bytes of one request, in which each piece counts for some more. */
const OUTPUT_BATCH_SIZE = 128 << 10;
const PIECE_OVERHEAD = 32;

/** @type {(name: string, value: any) => OutputFields} */
function toContent(name, value) {
  requireKind(name, value, BYTES);
  return isUint8Array(value) ? { valueBase64: toBase64(value) } : { value };
}

/** @type {(fields: OutputFields) => Piece} */
const contentOf = ({ value, valueBase64 }) => (valueBase64 === undefined ? (value ?? '') : Uint8Array.fromBase64(valueBase64));

/** @type {(topic: string, key: string) => {topic: string, key: string}} */
export function outputName(topic, key) {
  requireKind('topic', topic, TEXT);
  requireKind("the output's key", key, TEXT);
  return { topic, key };
}

/**
 * The same promise, whose rejection need not be handled.
 * @type {<T>(promise: Promise<T>) => Promise<T>}
 */
function optional(promise) {
  promise.catch(() => {});
  return promise;
}

/**
 * The key of the output that each OUTPUT_ENDED is about.
 * @type {WeakMap<object, string>}
 */
const keysOfEndedOutputs = new WeakMap();

/** @type {(error: any, key: string) => any} */
function notingEndedOutput(error, key) {
  if (error?.name === 'OUTPUT_ENDED') keysOfEndedOutputs.set(error, key);
  return error;
}

/**
 * Whether an error says that the output with a job's key is finished or cancelled.
 * @type {(error: any, job: import('./millrace.js').QueueRecord) => boolean}
 */
export function isEndOfOwnOutput(error, job) {
  return keysOfEndedOutputs.has(error) && keysOfEndedOutputs.get(error) === job.key;
}

/** @type {(requests: import('./requests.js').Requests, topic: string, owner: any) => Promise<OutputWriter>} */
export async function openOutput(requests, topic, owner) {
  const job = typeof owner === 'string' ? null : deliveryOf(owner);
  const name = outputName(topic, job ? owner.key : owner);
  const { epoch } = await requests.add({ type: 'openOutput', ...name, job }).catch((error) => Promise.reject(notingEndedOutput(error, name.key)));
  return new OutputWriter(requests, { ...name, epoch });
}

/** One attempt to write an output. One request is in flight, and the pieces that come meanwhile share the next. After a failure, every call fails. */
class OutputWriter {
  #requests;
  #attempt;
  #sequence = 0;
  #isSending = false;
  /** @type {PieceBatch[]} */
  #waiting = [];
  /** @type {unknown} */
  #refusal = null;

  /**
   * @param {import('./requests.js').Requests} requests
   * @param {OutputFields} attempt
   */
  constructor(requests, attempt) {
    this.#requests = requests;
    this.#attempt = attempt;
  }

  /** @param {Piece} piece */
  append = (piece) => optional(this.#add(piece, null));

  /** @param {Piece} result */
  finish = (result = '') => this.#add(result, 'finished');

  /** @param {Piece} reason */
  fail = (reason = '') => this.#add(reason, 'failed');

  /** @type {(value: Piece, state: string | null) => Promise<void>} */
  #add = async (value, state) => {
    if (this.#refusal) throw this.#refusal;
    let content, release;
    try {
      content = toContent(state ? 'the value' : 'a piece', value);
      release = this.#requests.hold(content, value.length + PIECE_OVERHEAD);
    } catch (error) {
      this.#refusal = error;
      throw error;
    }
    let batch = this.#waiting.at(-1);
    if (!batch || batch.size + value.length > OUTPUT_BATCH_SIZE) this.#waiting.push((batch = { pieces: [], end: {}, size: 0, releases: [], ...Promise.withResolvers() }));
    batch.size += value.length + PIECE_OVERHEAD;
    batch.releases.push(release);
    if (state) {
      batch.end = { state, ...content };
      this.#refusal = new MillraceError('INVALID_REQUEST', 'this writer has ended its output');
    } else {
      batch.pieces.push(content);
    }
    if (!this.#isSending) this.#sendAll();
    return batch.promise;
  };

  async #sendAll() {
    this.#isSending = true;
    await null; // The calls of this task share a request.
    /** @type {unknown} */
    let failure = null;
    for (let batch; (batch = this.#waiting.shift()); ) {
      const message = { type: 'writeOutput', ...this.#attempt, sequence: String(this.#sequence), pieces: batch.pieces, ...batch.end };
      failure ??= await this.#requests.add(message, performance.now(), { isHeld: true }).then(() => null, (error) => (this.#refusal = notingEndedOutput(error, this.#attempt.key)));
      this.#sequence += batch.pieces.length;
      for (const release of batch.releases) release();
      if (failure) batch.reject(failure);
      else batch.resolve();
    }
    this.#isSending = false;
  }
}

/** The stream of one output, which resumes on each new connection. */
class OutputStream {
  feature = 'outputs';
  isOutsideGroups = true;
  isMovable = true;
  #name;
  #stream;
  #waitEndMs;
  #epoch = '-1';
  #sequence = 0;
  #owed = { records: 0, bytes: 0 };
  #isEnded = false;
  #wake = () => {};
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #retry;
  /** @type {PromiseWithResolvers<OutputEnd>} */
  #end = Promise.withResolvers();
  ended = optional(this.#end.promise);
  /**
   * The pieces that wait for the loop; null stands for a restart.
   * @type {(Piece | null)[]}
   */
  #queue = [];

  /**
   * @param {OutputFields} options
   * @param {import('./queue.js').Stream} stream
   */
  constructor({ waitMs, ...name }, stream) {
    this.#name = name;
    this.#stream = stream;
    this.#waitEndMs = performance.now() + waitMs;
  }

  open() {
    clearTimeout(this.#retry);
    // The pieces that wait still use their credit, which the loop returns when it takes them.
    const waiting = this.#queue.filter((piece) => piece !== null);
    const credit = { records: OUTPUT_CREDIT.records - waiting.length, bytes: waiting.reduce((left, piece) => left - bytesOfPiece(piece), OUTPUT_CREDIT.bytes) };
    this.#owed = { records: Math.min(0, credit.records), bytes: Math.min(0, credit.bytes) };
    this.#stream.open({
      type: 'subscribeOutput', ...this.#name, epoch: this.#epoch, sequence: String(this.#sequence),
      waitMs: Math.max(0, Math.ceil(this.#waitEndMs - performance.now())),
      creditRecords: String(Math.max(0, credit.records)), creditBytes: String(Math.max(0, credit.bytes)),
    });
  }

  /** @param {OutputFields} message */
  receive(message) {
    if (message.type === 'error') return this.#onError(message);
    if (message.type !== 'outputEvents') return;
    if (message.epoch !== this.#epoch && this.#epoch !== '-1') {
      this.#queue.push(null);
      this.#sequence = 0;
    }
    this.#epoch = message.epoch;
    for (const piece of message.pieces) this.#queue.push(contentOf(piece));
    this.#sequence += message.pieces.length;
    if (message.state !== 'open') {
      this.#end.resolve({ state: message.state, value: contentOf(message) });
      this.#forget();
    }
    this.#wake();
  }

  /** @param {OutputFields} error */
  #onError({ name, message, retriable }) {
    if (retriable && name !== 'UNKNOWN_TOPIC_OR_PARTITION') this.#retry = setTimeout(() => this.open(), OUTPUT_RETRY_MS);
    else this.end(new MillraceError(name, message, retriable));
  }

  disconnected() {
    clearTimeout(this.#retry);
  }

  leave() {}

  /** @param {Error | null} error */
  end(error) {
    this.#end.reject(error ?? new MillraceError('CLOSED', 'the output was closed before its end'));
    this.#forget();
    this.#wake();
  }

  #forget() {
    clearTimeout(this.#retry);
    this.#isEnded = true;
    this.#stream.forget();
  }

  close() {
    if (!this.#isEnded) this.#stream.send({ type: 'unsubscribe' });
    this.#queue.length = 0;
    this.end(null);
  }

  /** @param {Piece} piece */
  #grant(piece) {
    this.#owed.records++;
    this.#owed.bytes += bytesOfPiece(piece);
    if (this.#isEnded || (this.#owed.records < OUTPUT_CREDIT.records / 2 && this.#owed.bytes < OUTPUT_CREDIT.bytes / 2)) return;
    const [records, bytes] = [Math.max(0, this.#owed.records), Math.max(0, this.#owed.bytes)];
    this.#stream.send({ type: 'credit', records: String(records), bytes: String(bytes) });
    this.#owed = { records: this.#owed.records - records, bytes: this.#owed.bytes - bytes };
  }

  /** @param {() => unknown} onRestart */
  async *pieces(onRestart) {
    while (this.#queue.length || !this.#isEnded) {
      const piece = this.#queue.shift();
      if (piece === undefined) {
        await new Promise((wake) => (this.#wake = () => wake(null)));
      } else if (piece === null) {
        await onRestart();
      } else {
        this.#grant(piece);
        yield piece;
      }
    }
    await this.ended.catch((error) => {
      if (error.name !== 'CLOSED') throw error;
    });
  }
}

const pieceEncoder = new TextEncoder();

/** @type {(piece: Piece) => number} */
const bytesOfPiece = (piece) => (typeof piece === 'string' ? pieceEncoder.encode(piece).length : piece.length);

/** Without a handler, a loop would join the pieces of two attempts. */
function refuseRestart() {
  throw new MillraceError('OUTPUT_FENCED', 'the output has begun again; pass onRestart, which discards the pieces so far');
}

/** An output for one loop. Its stream is opened when the loop begins, or when its end is asked for. */
export class OutputReader {
  #open;
  #onRestart;
  #isClosed = false;
  /** @type {OutputStream | undefined} */
  #ofLoop;
  /** @type {OutputStream | undefined} */
  #ofEnd;

  /**
   * @param {(Kind: typeof OutputStream, options: OutputFields) => OutputStream} addStream
   * @param {{topic: string, key: string}} name
   * @param {import('./millrace.js').OutputOptions} options
   */
  constructor(addStream, name, options) {
    requireKind('the options', options, OBJECT);
    check(options, { waitMs: INT, onRestart: { name: 'a function', fits: (value) => typeof value === 'function' } });
    const waitMs = Number(options.waitMs ?? OUTPUT_WAIT_MS);
    this.#onRestart = options.onRestart ?? refuseRestart;
    this.#open = (/** @type {boolean} */ endOnly) => {
      const stream = addStream(OutputStream, { ...name, waitMs, endOnly });
      if (this.#isClosed) stream.close();
      return stream;
    };
  }

  get ended() {
    return (this.#ofEnd ?? this.#ofLoop ?? (this.#ofEnd = this.#open(true))).ended;
  }

  close = () => {
    this.#isClosed = true;
    this.#ofLoop?.close();
    this.#ofEnd?.close();
  };

  [Symbol.dispose]() {
    this.close();
  }

  /** Vue puts no proxy, which lacks the private fields, around an object with a tag. */
  get [Symbol.toStringTag]() {
    return 'OutputReader';
  }

  [Symbol.asyncIterator] = singleLoop(this.#loop(), () => this.#ofLoop?.close(), () => this.#isClosed);

  async *#loop() {
    const stream = (this.#ofLoop = this.#open(false));
    try {
      yield* stream.pieces(this.#onRestart);
    } finally {
      stream.close();
    }
  }
}
