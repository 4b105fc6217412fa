// Compares two outputs of observe.mjs, and exits with 1 unless intended.json has exactly their differences.
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';

/** @typedef {{ path: string, was: unknown, is: unknown }} Difference */

/** @param {string | URL} file */
const read = (file) => readFileSync(file, 'utf8');

const [release, ...files] = process.argv.slice(2);
const [released, current] = files.map((file) => JSON.parse(read(file)));
const changes = read('CHANGELOG.md').split(/^## /m)[1];
const notes = changes + read(`docs/releases/${changes.split(/[-\n]/)[0]}.md`);
/** @type {Map<string, { is: unknown, note: string }>} The new value of each path, and a quote from the notes. */
const intended = new Map(Object.entries(JSON.parse(read(new URL('intended.json', import.meta.url)))[release] ?? {}));

/** @type {(path: string, was: any, is: any) => Difference[]} An object may gain members. */
function differences(path, was, is) {
  if (was instanceof Object && is instanceof Object && was.length === is.length) {
    return Object.keys(was).flatMap((name) => differences(`${path}.${name}`, was[name], is[name]));
  }
  return was === is ? [] : [{ path, was, is }];
}

/** @param {string} text */
function fail(text) {
  console.log(`FAILED    ${text}`);
  process.exitCode = 1;
}

for (const [program, before] of Object.entries(released)) {
  const failure = before.failure ?? current[program].failure;
  if (failure) {
    fail(`${program} with ${before.failure ? release : 'this build'}: ${failure}`);
    continue;
  }
  const found = differences(program, before, current[program]);
  if (!found.length) console.log(`same      ${program}`);
  for (const { path, was, is } of found) {
    const text = `${path} was ${JSON.stringify(was)}, and is ${JSON.stringify(is)}`;
    const entry = intended.get(path);
    intended.delete(path);
    if (!entry || !isDeepStrictEqual(entry.is, is)) fail(text);
    else if (!entry.note || !notes.includes(entry.note)) fail(`${text}; the changelog and the upgrade notes lack "${entry.note}"`);
    else console.log(`intended  ${text}: ${entry.note}`);
  }
}
for (const path of intended.keys()) fail(`${path} is in intended.json, and no difference was seen`);
