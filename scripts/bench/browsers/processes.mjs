// What Linux and the JDK's jcmd report about a process.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';

const MICROS_PER_TICK = 10_000;

/** @type {(command: string, ...words: string[]) => Promise<string>} */
export const outputOf = async (command, ...words) => (await promisify(execFile)(command, words, { maxBuffer: 1 << 26 })).stdout;

/** @param {string | number} pid */
export function cpuMicros(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ')[1].split(' ');
  return (Number(fields[11]) + Number(fields[12])) * MICROS_PER_TICK;
}

/** @param {string} pid */
export const residentBytes = (pid) => 1024 * readFileSync(`/proc/${pid}/status`, 'latin1').match(/VmRSS:\s*(\d+)/)[1];

/**
 * The heap that a JVM uses after a full collection.
 * @param {string} pid
 */
export const liveHeapBytes = async (pid) => Number((await outputOf('jcmd', pid, 'GC.class_histogram')).match(/^Total\s+\d+\s+(\d+)/m)[1]);

/**
 * The direct memory of a JVM, which its native memory tracking lists as "Other".
 * @param {string} pid
 */
export const directBytes = async (pid) => 1024 * (await outputOf('jcmd', pid, 'VM.native_memory')).match(/Other \(reserved=\d+KB, committed=(\d+)KB/)[1];
