// A page with a ticket lists its orders: node rows.mjs URL TICKET. Run by TableRowsIT.
import assert from 'node:assert/strict';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const millrace = new Millrace(process.argv[2], { ticket: process.argv[3] });

const keys = [];
let page;
do {
  page = await millrace.rows('pages', { after: page?.next, limit: 2 });
  keys.push(page.rows.map(({ key }) => key));
} while (page.more);
assert.deepEqual(keys, [['ann/1', 'ann/2'], ['ann/3']]);

for (const decode of ['json', 'schema']) {
  const { rows } = await millrace.rows('pages', { prefix: new TextEncoder().encode('ann/2'), select: ['n'], decode });
  assert.deepEqual(rows.map(({ key, offset, valueJson }) => [key, typeof offset, valueJson]), [['ann/2', 'bigint', { n: 2 }]]);
}
assert.deepEqual((await millrace.rows('pages', { prefix: 'bob/' })).rows, []);
await assert.rejects(millrace.rows('pages', { after: 'nonsense' }), { name: 'INVALID_RESUME_TOKEN' });
await assert.rejects(millrace.rows('pages', 'ann/'), TypeError);
await assert.rejects(millrace.rows('pages', { where: 'value.n = 1' }), TypeError);
millrace.close();
