// A JavaScript worker of WorkersRun, and the twin of WorkerProgram: node worker.mjs PLAN. It stops when its standard input ends.
import { appendFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const CRASHED = 42;
const plan = JSON.parse(process.argv[2]);
const postponed = new Set();
const isSet = (flag) => existsSync(join(plan.journal, '..', flag));
const note = (job, event) => appendFileSync(plan.journal, `${Date.now()} ${job.value} ${job.deliveryCount} ${event}\n`);
const log = (error, job) => console.log(Date.now(), job?.value ?? '', String(error));

/** Resolves with false if it has answered for the job. */
async function work(job) {
  note(job, `begin ${Date.now()}`);
  const kind = isSet('cured') ? 'quick' : job.value.split('-')[0];
  const isFirst = job.deliveryCount === 1;
  if (isSet('slow')) await pass(job.lockMs / 5);
  if (kind === 'crash' && plan.crashes) {
    await pass(300);
    note(job, 'crashed');
    process.exit(CRASHED);
  } else if (kind === 'fail' || kind === 'crash' || (kind === 'flaky' && isFirst)) {
    note(job, 'failed');
    throw new Error(`cannot do ${job.value}`);
  } else if (kind === 'reject') {
    note(job, 'failed');
    await job.reject(`cannot do ${job.value}`).catch(log);
    return false;
  } else if (kind === 'postpone' && !postponed.has(job.value)) {
    postponed.add(job.value);
    note(job, 'postponed');
    await job.postpone(100).catch(log);
    return false;
  } else if (kind === 'block' && isFirst) {
    note(job, `blocks ${6 * job.lockMs}`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6 * job.lockMs);
  } else if (kind === 'hang' && isFirst) {
    await pass(4 * job.lockMs);
  } else if (kind === 'long') {
    await pass(job.lockMs * (plan.isHandler ? 1.5 : 0.5));
  }
  await pass(20);
  note(job, 'done');
  return true;
}

const millrace = new Millrace(plan.urls, { onDisconnected: log });
const options = { group: plan.queue, topics: [plan.queue], onError: log, ...plan.options };
const worker = plan.isHandler ? millrace.work({ ...options, concurrency: plan.concurrency }, work) : millrace.work(options);
const breaks = plan.breaks && !plan.isHandler;
let isLeaving = false;
process.stdin.resume().on('end', () => {
  isLeaving = true;
  setTimeout(worker.stop, breaks ? 3_000 : 0).unref(); // A loop can break only if a job comes.
});
if (plan.isHandler) {
  await worker.done;
} else {
  for await (const job of worker) {
    await work(job).then((isDone) => isDone && job.accept(), (error) => job.release(undefined, error)).catch(log);
    if (isLeaving && breaks) {
      await pass(600); // The next job arrives meanwhile.
      break;
    }
  }
}
await worker.stop();
millrace.close();
