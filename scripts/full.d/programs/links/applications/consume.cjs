// A slow KafkaJS consumer with automatic commits, steered as Applications.java is.
//   node consume.cjs ADDRESS FOLDER
const { appendFileSync, existsSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Kafka, logLevel } = require('kafkajs');

/**
 * @param {string} address
 * @param {string} folder
 * @returns {Promise<void>}
 */
async function consume(address, folder) {
  const consumer = new Kafka({ brokers: address.split(','), logLevel: logLevel.ERROR }).consumer({ groupId: 'kafkajs', maxWaitTimeInMs: 200 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'events', fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      appendFileSync(`${folder}/kafkajs`, `${message.value}\n`);
      if (!existsSync(`${folder}/hurry`)) await sleep(250);
    },
  });
  while (!existsSync(`${folder}/stop`)) await sleep(200);
  await consumer.disconnect();
}

consume(process.argv[2], process.argv[3]);
