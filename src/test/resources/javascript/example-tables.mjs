// Runs the example pages on a table whose key comes back in partition 1 before partition 0 deletes it.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { runInNewContext } from 'node:vm';

const records = [
  { partition: 1, key: 'k', value: '{"item":"new","number":"new","time":""}' },
  { partition: 0, key: 'k', value: '{"item":"old","number":"old","time":""}' },
  { partition: 0, key: 'k', value: null },
];

/** The parts of an element that the pages use. */
function element() {
  const children = new Set();
  const appendChild = (child = element()) => {
    children.add(child);
    return Object.assign(child, { remove: () => children.delete(child) });
  };
  return {
    appendChild,
    insertRow: appendChild,
    insertCell: appendChild,
    replaceChildren: () => children.clear(),
    addEventListener() {},
    shown: () => [...children].map((child) => child.textContent ?? child.shown()).join(''),
  };
}

class Millrace {
  subscribe({ onCaughtUp }) {
    onCaughtUp();
    return records;
  }
}

for (const page of ['departures.html', 'live-page/page.js']) {
  const source = await readFile(`docs/examples/${page}`, 'utf8');
  const script = source.split(/import .*;|<\/script>/)[1].replace(' follow();', ' await follow();');
  const list = element();
  const document = { forms: [list], querySelector: () => list, getElementsByTagName: () => [list], createElement: element };
  await runInNewContext(`(async () => {${script}})()`, { Millrace, document, fetch: () => new Response('ann') });
  assert.equal(list.shown(), 'new', page);
}
