// The writers that Node drives. Like Writer.java, each sends numbered records from the signal "write" to the signal "stop".
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { awaitSignal, has, note } from './folder.mjs';

export const KEYS = 16;
const IN_A_ROW = 3;
const PAUSE_MS = 50;

/** @typedef {{key: string, value: string}} Entry */

/**
 * @param {string} name
 * @param {(entry: Entry) => Promise<boolean>} send resolves with false if the outcome is unknown
 * @param {{waits?: boolean, finish?: () => Promise<void>}} [options]
 */
async function write(name, send, { waits = false, finish } = {}) {
  note(`${name}.writer`);
  await awaitSignal('write');
  const keys = Array.from({ length: KEYS }, (_, at) => ({ key: `${name}-${at}`, number: 0 }));
  const sends = [];
  while (!has('stop')) {
    const at = Math.floor(sends.length / IN_A_ROW) % KEYS;
    const entry = { key: keys[at].key, value: `${keys[at].number++} ${Date.now()}` };
    const sent = send(entry).then((isStored) => {
      note(`${name}.sent`, entry.key, entry.value, Date.now(), isStored ? 'acknowledged' : 'unknown');
      // The record may still be stored after later ones, so its key gets no more.
      if (!isStored) keys[at] = { key: `${entry.key}+`, number: 0 };
    });
    sends.push(sent);
    await Promise.all([sleep(PAUSE_MS), waits && sent]);
  }
  await Promise.all(sends);
  await finish?.();
  note(`${name}.stopped`);
}

/** @type {(millrace: any, topic: string) => Promise<void>} */
export const writeWithClient = (millrace, topic) => write('javascript', (entry) => millrace.send(topic, [entry]).then(() => true));

/**
 * Posts to the nodes in turn.
 * @param {string[]} urls the topic on each node
 */
export function writeOverHttp(urls) {
  let turn = 0;
  return write('http', async (entry) => {
    for (;;) {
      const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(entry) };
      try {
        const response = await fetch(`${urls[turn++ % urls.length]}/records`, request);
        const text = await response.text();
        if (!response.ok) console.warn(`http: ${response.status} ${text}`);
        return response.ok;
      } catch (error) {
        if (error.cause?.code === 'ECONNREFUSED') continue;
        console.warn(`http: ${error.cause ?? error}`);
        return false;
      }
    }
  }, { waits: true });
}

/**
 * Feeds one "millrace produce". Its exit code acknowledges all records.
 * @param {string} addresses
 * @param {string} topic
 */
export function writeWithCommand(addresses, topic) {
  const command = spawn('scripts/millrace', ['produce', topic, '--key-separator', ':', '-b', addresses], { stdio: ['pipe', 'inherit', 'inherit'] });
  note('command.pid', command.pid);
  const ended = once(command, 'exit').then(([code]) => assert.equal(code, 0, 'the exit code of millrace produce'));
  const send = async (/** @type {Entry} */ { key, value }) => {
    command.stdin.write(`${key}:${value}\n`);
    return true;
  };
  const finish = () => {
    command.stdin.end();
    return ended;
  };
  return write('command', send, { finish });
}
