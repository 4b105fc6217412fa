// A backend erases while pages are open: node erasure.mjs URL PASSWORD TICKET TICKET_WITH_CONDITION. Run by ConsoleKeysIT.
import assert from 'node:assert/strict';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';
import { streamView, tableView } from '../../../main/resources/io/millrace/javascript/views.js';

const [url, password, ticket, narrowTicket] = process.argv.slice(2);
const backend = new Millrace(url, { user: 'admin', password });
const pages = [ticket, narrowTicket].map((each) => new Millrace(url, { ticket: each }));

/** Mounts a view, and returns a function that waits until it shows these texts. */
function mount(view) {
  let wake = () => {};
  view.subscribe(() => wake());
  const texts = ({ records, rows }) => (records ?? rows).map(({ valueJson }) => valueJson?.text ?? 'tombstone').sort().join();
  return async (...expected) => {
    while (view.snapshot().isLoading || texts(view.snapshot()) !== expected.join()) {
      assert.ifError(view.snapshot().error);
      console.log(`shown: ${texts(view.snapshot())}; expected: ${expected}`);
      await new Promise((resolve) => (wake = resolve));
    }
  };
}
const message = (key, text) => ({ key, valueJson: { text, isPublic: true } });
const allShow = (views, ...texts) => Promise.all(views.map((shows) => shows(...texts)));

const [first] = await backend.send('chat', [message('room', 'a'), message('room', 'b'), message('other', 'x')]);
const streams = pages.map((page) => mount(streamView(page, { topic: 'chat', key: 'room' })));
await allShow(streams, 'a', 'b');
const { id, markers } = await backend.erase('chat', first);
assert.deepEqual(markers.map(({ partition, offset }) => [partition, offset > first.offset]), [[first.partition, true]]);
await allShow(streams, 'b');
await backend.erase('chat', { key: 'other' });
await backend.send('chat', [message('room', 'c')]);
await allShow(streams, 'b', 'c');
await backend.erase('chat', { key: 'room' });
await backend.send('chat', [message('room', 'd')]);
await allShow(streams, 'd');

const told = [];
const late = pages[0].subscribe({ topics: ['chat'], where: "key = 'room'", start: 'earliest', partitions: [first.partition], onErased: ({ key, offset }) => told.push(key ?? offset) });
for await (const { value } of late) if (told.push(JSON.parse(value)?.text ?? null) && value) break;
assert.deepEqual(told, [first.offset, 'room', null, 'd']);

await backend.send('customers', [message('c-1', 'ann'), message('c-2', 'bob')]);
const tables = pages.map((page) => mount(tableView(page, { topic: 'customers' })));
await allShow(tables, 'ann', 'bob');
await backend.erase('customers', { key: 'c-1' });
await allShow(tables, 'bob');
assert.deepEqual((await backend.rows('customers')).rows.map(({ key }) => key), ['c-2']);

await assert.rejects(pages[0].erase('chat', { key: 'room' }), { name: 'TOPIC_AUTHORIZATION_FAILED' });
for (const target of ['room', {}, { key: 'room', offset: undefined }, { partition: 0, offset: undefined }, { partition: 0, offset: -1 }]) await assert.rejects(backend.erase('chat', target), TypeError);
let status;
do status = await backend.describeErasure('chat', id, { rewriteNow: true }); while (!status.complete);
assert.deepEqual(status.waiting, []);
for (const client of [backend, ...pages]) client.close();
