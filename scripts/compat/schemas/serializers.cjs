// The side of @confluentinc/schemaregistry in serializers.py, which sends its jobs as JSON to the standard input and reads the results.
//   node serializers.cjs write|read BOOTSTRAP DESCRIPTOR_SET
const fs = require('node:fs');
const protobuf = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const { Kafka, logLevel, Partitioners } = require('kafkajs');

const [action, bootstrap, descriptorSet] = process.argv.slice(2);
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });
const messages = protobuf.createFileRegistry(protobuf.fromBinary(FileDescriptorSetSchema, fs.readFileSync(descriptorSet)));
const PREFIXES = { AVRO: 'Avro', JSON: 'Json', PROTOBUF: 'Protobuf' };

/**
 * A record to write or read.
 * @typedef {object} Job
 * @property {string} topic
 * @property {string} key unique among all topics
 * @property {'AVRO' | 'JSON' | 'PROTOBUF'} format
 * @property {string} registry its URL
 * @property {Record<string, boolean>} settings of the serializer
 * @property {string} type the full name of a Protobuf message
 * @property {any} value base64 for Protobuf
 */

/**
 * A serializer or deserializer for each topic, as an application has one for each schema.
 * @param {'Serializer' | 'Deserializer'} kind
 * @returns {(job: Job) => any}
 */
function byTopic(kind) {
  const made = new Map();
  return ({ topic, format, registry, settings }) => {
    if (!made.has(topic)) {
      const config = kind === 'Deserializer' ? {} : { ...settings, registry: format === 'PROTOBUF' ? messages : undefined };
      if (config.idInHeader) config.schemaIdSerializer = confluent.HeaderSchemaIdSerializer;
      const client = new confluent.SchemaRegistryClient({ baseURLs: [registry] });
      made.set(topic, new confluent[PREFIXES[format] + kind](client, confluent.SerdeType.VALUE, { ...config, validate: true }));
    }
    return made.get(topic);
  };
}

/**
 * @param {Job[]} jobs
 * @returns {Promise<Record<string, {error?: string}>>} by key
 */
async function write(jobs) {
  const serializer = byTopic('Serializer');
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const results = {};
  for (const job of jobs) {
    try {
      const message = job.format === 'PROTOBUF' ? protobuf.fromBinary(messages.getMessage(job.type), Buffer.from(job.value, 'base64')) : job.value;
      const headers = {};
      const value = await serializer(job).serialize(job.topic, message, headers);
      await producer.send({ topic: job.topic, messages: [{ key: job.key, value, headers }] });
      results[job.key] = {};
    } catch (error) {
      results[job.key] = { error: String(error) };
    }
  }
  await producer.disconnect();
  return results;
}

/**
 * @param {Job[]} jobs
 * @returns {Promise<Record<string, {type?: string, value?: any, error?: string}>>} by key
 */
async function read(jobs) {
  const deserializer = byTopic('Deserializer');
  const left = new Map(jobs.map((job) => [job.key, job]));
  const consumer = kafka.consumer({ groupId: 'serializers', maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topics: [...new Set(jobs.map((job) => job.topic))], fromBeginning: true });
  const results = {};
  await new Promise((resolve, reject) => {
    const eachMessage = async ({ topic, message }) => {
      const job = left.get(String(message.key));
      try {
        const value = await deserializer(job).deserialize(topic, message.value, message.headers);
        const type = value.$typeName;
        results[job.key] = type ? { type, value: Buffer.from(protobuf.toBinary(messages.getMessage(type), value)).toString('base64') } : { value };
      } catch (error) {
        results[job.key] = { error: String(error) };
      }
      left.delete(job.key);
      if (left.size === 0) resolve();
    };
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  await consumer.disconnect();
  return results;
}

({ write, read })[action](JSON.parse(fs.readFileSync(0, 'utf8'))).then((results) => console.log(JSON.stringify(results)));
