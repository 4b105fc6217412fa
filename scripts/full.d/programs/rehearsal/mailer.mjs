// The rehearsal's queue worker: mailer.mjs URL,URL... Its journal has each job, and the milliseconds since the job's order was sent.
import { setTimeout as pause } from 'node:timers/promises';
import { Millrace } from 'millrace';

const millrace = new Millrace(process.argv[2].split(','), { user: 'mailer', password: process.env.PASSWORD });
await millrace.work({ group: 'mailer', topics: ['mails'], fromEarliest: true, concurrency: 32 }, async (job) => {
  await pause(20);
  console.log(`handled ${job.value} ${Date.now() - Number(job.key)}`);
}).done;
millrace.close();
