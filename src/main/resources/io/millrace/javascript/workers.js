/** The two forms of a worker of a queue: a loop that answers for each record, and a handler. */
import { MillraceError } from './errors.js';
import { singleLoop } from './loops.js';
import { isEndOfOwnOutput } from './outputs.js';
import { backoffDelayMs } from './requests.js';

/** The records of a queue, for one loop. */
export class QueueWorker {
  #queue;
  #credit;
  #isStopping = false;
  #isInLoop = false;
  #wake = () => {};
  #ended;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #stuckTimer;

  /**
   * @param {import('./queue.js').QueueStream} queue
   * @param {number} credit
   * @param {() => void} onEnd Called once it has left the queue, and its acknowledgements are answered.
   */
  constructor(queue, credit, onEnd) {
    this.#queue = queue;
    this.#credit = credit;
    this.#ended = new Promise((resolve) => {
      queue.onChange = () => {
        if (this.#isStopping && !this.#isInLoop && queue.isIdle) queue.close();
        if (queue.isEnded) clearTimeout(this.#stuckTimer);
        if (queue.hasLeft) resolve(undefined);
        if (queue.hasLeft && queue.isIdle) onEnd();
        this.#wake();
      };
    });
  }

  close = () => this.#queue.close();

  stop = () => {
    this.#isStopping = true;
    this.#queue.drain();
    this.#queue.onChange();
    return this.#ended;
  };

  [Symbol.dispose]() {
    this.close();
  }

  /** A loop that is stuck holds no records that other workers could do. */
  #onStuck() {
    this.#queue.limit(0);
    this.#queue.returnSurplus();
  }

  /** Vue puts no proxy, which lacks the private fields, around an object with a tag. */
  get [Symbol.toStringTag]() {
    return 'QueueWorker';
  }

  [Symbol.asyncIterator] = singleLoop(this.#loop(), this.close, () => this.#queue.isEnded);

  async *#loop() {
    const queue = this.#queue;
    try {
      while (!queue.isEnded) {
        const lock = queue.take();
        if (!lock) {
          await new Promise((wake) => (this.#wake = () => wake(null)));
          continue;
        }
        this.#stuckTimer = setTimeout(() => this.#onStuck(), lock.record.lockMs / 2);
        this.#isInLoop = true;
        yield lock.record;
        this.#isInLoop = false;
        clearTimeout(this.#stuckTimer);
        queue.limit(this.#credit);
        queue.onChange();
      }
      if (queue.error) throw queue.error;
    } finally {
      this.close();
    }
  }
}

/**
 * @typedef {Required<import('./millrace.js').JobOptions>} JobSettings
 * @typedef {{lock: import('./queue.js').Lock, abort: AbortController, timer?: ReturnType<typeof setTimeout>}} Run one call of a handler
 */

/** A worker that calls a handler for each job. A handler that runs on without a lock still counts for the concurrency. */
export class JobWorker {
  #queue;
  #settings;
  #handler;
  #isStopping = false;
  /** @type {Set<Run>} */
  #running = new Set();
  /** @type {Promise<void>} */
  done;

  /**
   * @param {import('./queue.js').QueueStream} queue
   * @param {JobSettings} settings
   * @param {import('./millrace.js').JobHandler} handler
   * @param {() => boolean} disconnect closes the worker's connection; returns whether the application has closed the client
   */
  constructor(queue, settings, handler, disconnect) {
    this.#queue = queue;
    this.#settings = settings;
    this.#handler = handler;
    this.done = new Promise((resolve, reject) => {
      queue.onChange = () => {
        if (!queue.isEnded) return this.#proceed();
        queue.onChange = () => {};
        for (const run of this.#running) this.#cancel(run, new MillraceError('CLOSED', 'the worker has ended'));
        const isAsked = disconnect() || this.#isStopping;
        if (isAsked && !queue.error) resolve();
        else reject(queue.error ?? new MillraceError('UNKNOWN_TOPIC_OR_PARTITION', "the worker's topics are deleted"));
      };
    });
  }

  stop = () => {
    this.#isStopping = true;
    this.#queue.drain();
    this.#queue.onChange();
    return this.done;
  };

  [Symbol.asyncDispose]() {
    return this.stop();
  }

  #proceed() {
    const queue = this.#queue;
    const { concurrency } = this.#settings;
    for (let lock; this.#running.size < concurrency && (lock = queue.take()); ) this.#run({ lock, abort: new AbortController() });
    const runs = [...this.#running];
    queue.limit(concurrency - runs.filter(({ lock, abort }) => lock.isSettled || abort.signal.aborted).length);
    queue.returnSurplus();
    if (this.#isStopping && queue.isIdle && runs.every(({ abort }) => abort.signal.aborted)) queue.close();
  }

  /**
   * A handler that returns after its signal, or after a refused answer, may have left the job unfinished.
   * @param {Run} run
   */
  async #run(run) {
    const { lock, abort } = run;
    const { jobTimeoutMs, onError } = this.#settings;
    const job = lock.record;
    /** @param {MillraceError} reason */
    const cancel = (reason) => this.#cancel(run, reason);
    this.#running.add(run);
    lock.neededMs = Infinity;
    lock.onLost = () => cancel(new MillraceError('INVALID_RECORD_STATE', 'the job has lost its lock'));
    run.timer = setTimeout(() => cancel(new MillraceError('JOB_TIMED_OUT', `the job has run for jobTimeoutMs, ${jobTimeoutMs} ms`)), jobTimeoutMs);
    const thrown = (await this.#call(job, abort.signal)) ?? (lock.isSettled ? null : lock.mistake);
    const failure = abort.signal.reason ?? thrown;
    clearTimeout(run.timer);
    this.#running.delete(run);
    if (!lock.isSettled && !this.#queue.isEnded) (failure ? job.release(this.#delayMs(job), failure) : job.accept()).catch((error) => onError(error, job));
    this.#queue.onChange();
    if (thrown && !abort.signal.aborted) onError(thrown, job);
  }

  /** @type {(job: import('./millrace.js').QueueRecord, signal: AbortSignal) => Promise<any>} */
  #call = async (job, signal) => {
    try {
      await this.#handler.call(undefined, job, signal);
      return null;
    } catch (error) {
      if (isEndOfOwnOutput(error, job)) return null; // Its output is finished or cancelled, so the job is done.
      return error || new Error(`the handler has thrown ${error}`);
    }
  };

  /** @param {{deliveryCount: number}} job */
  #delayMs({ deliveryCount }) {
    const { backoffMs, backoffMaxMs } = this.#settings;
    return backoffMs ? backoffDelayMs(backoffMs, backoffMaxMs, deliveryCount) : undefined;
  }

  /**
   * @param {Run} run
   * @param {MillraceError} reason
   */
  #cancel({ lock, abort, timer }, reason) {
    if (abort.signal.aborted) return;
    clearTimeout(timer);
    lock.neededMs = performance.now();
    abort.abort(reason);
    this.#queue.onChange();
    queueMicrotask(() => this.#settings.onError(reason, lock.record));
  }
}
