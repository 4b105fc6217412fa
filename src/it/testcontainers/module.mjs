// A test of the named image in the Kafka module of Testcontainers for Node.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {KafkaContainer} from '@testcontainers/kafka';
import {Wait} from 'testcontainers';

// Podman 4.3 lists all ports of the image as bindings, and the module waits until each is published.
// It would then wait for HTTP and TCP to accept connections, but those stay on loopback.
const kafka = await new KafkaContainer(process.argv[2]).withExposedPorts(7070, 8080, 9092)
  .withWaitStrategy(Wait.forLogMessage('millrace is ready')).start();
try {
  const topic = ['-b', `${kafka.getHost()}:${kafka.getMappedPort(9093)}`, '-t', 'orders'];
  execFileSync('kcat', [...topic, '-P'], {input: 'first\n', timeout: 60_000});
  assert.equal(execFileSync('kcat', [...topic, '-C', '-e', '-q'], {encoding: 'utf8', timeout: 60_000}), 'first\n');
  console.log('ok      the module for Node produces and consumes');
} finally {
  await kafka.stop();
}
