// Prints the first COUNT committed records of a topic as KafkaJS reads them, each as partition, offset and value.
//   node read-topic.cjs ADDRESS TOPIC COUNT
const { Kafka, logLevel } = require('kafkajs');

/**
 * @param {string} address
 * @param {string} topic
 * @param {number} count
 * @returns {Promise<void>}
 */
async function read(address, topic, count) {
  const consumer = new Kafka({ brokers: [address], logLevel: logLevel.ERROR }).consumer({ groupId: `kafkajs-${process.pid}`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  let left = count;
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, (event) => reject(event.payload.error));
    consumer.run({
      eachMessage: async ({ partition, message }) => {
        console.log(`${partition} ${message.offset} ${message.value}`);
        if (--left === 0) resolve(undefined);
      },
    }).catch(reject);
  });
  await consumer.disconnect();
}

read(process.argv[2], process.argv[3], Number(process.argv[4]));
