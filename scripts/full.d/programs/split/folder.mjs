// The folder of a run, which is the program's first argument. A signal is a file that exists. Other files have one line for each event:
//   NAME.sent     key, number, time of the send, time of its outcome, and "acknowledged" or "unknown"
//   NAME.read     time, member, partition, offset, key, number, time of the send
//   NAME.commits  time, partition, an offset that the group NAME had committed by then
//   events        time, what the script did, partitions after it
// NAME.writer and NAME.reader announce a client. The second lists the keys that the reader asks for, unless it reads all.
import { appendFileSync, existsSync, readFileSync, readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const folder = process.argv[2];

/** @param {string} signal */
export const has = (signal) => existsSync(`${folder}/${signal}`);

/** @param {string} signal */
export async function awaitSignal(signal) {
  while (!has(signal)) await sleep(50);
}

/** @type {(file: string, ...fields: unknown[]) => void} Appends a line to a file, or gives a signal. */
export const note = (file, ...fields) => appendFileSync(`${folder}/${file}`, `${fields.join(' ')}\n`);

/** @type {(file: string) => string[][]} The fields of each complete line. */
export const lines = (file) => (has(file) ? readFileSync(`${folder}/${file}`, 'utf8').split('\n').slice(0, -1).map((line) => line.split(' ')) : []);

/** @type {(suffix: string) => string[]} The names of the files with this suffix, without it. */
export const named = (suffix) => readdirSync(folder).filter((file) => file.endsWith(suffix)).map((file) => file.slice(0, -suffix.length)).sort();
