/** A worker that answers each question word by word. */
import { setTimeout } from 'node:timers/promises';
import { Millrace } from 'millrace';

const millrace = new Millrace('http://127.0.0.1:8080');

millrace.work({ group: 'answerers', topics: ['questions'], concurrency: 100 }, async (job) => {
  const answer = await millrace.openOutput('answers', job);
  for (const word of `You asked: ${job.value} The answer is 42.`.split(' ')) {
    await setTimeout(300); // A language model would go here.
    await answer.append(`${word} `);
  }
  await answer.finish();
});
