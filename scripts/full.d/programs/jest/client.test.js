// An application's tests in Jest, with a socket that stands in for the broker. Run by 91-javascript-package.sh.
import { expect, test } from '@jest/globals';
import { Millrace } from 'millrace';
import { ref } from 'vue';

function connect() {
  const sent = [];
  let socket;
  class WebSocket {
    readyState = 1;
    constructor() {
      socket = this;
    }
    send = (text) => sent.push(JSON.parse(text));
    close() {}
  }
  const millrace = new Millrace('http://127.0.0.1', { WebSocket });
  const tell = (message) => socket.onmessage({ data: JSON.stringify(message) });
  tell({ type: 'welcome', features: ['latestRows'] });
  return { millrace, sent, tell };
}

test("should send bytes from outside Jest's sandbox", async () => {
  const { millrace, sent, tell } = connect();
  const written = millrace.send('gates', [{ key: 'Zürich', value: Buffer.from([255]) }], { ifKeyOffset: -1 });
  tell({ requestId: sent[0].requestId, results: [{ partition: 0, baseOffset: '7', count: 1, indexes: [] }] });
  expect([sent[0].records, await written]).toEqual([[{ key: 'Zürich', valueBase64: '/w==' }], [{ partition: 0, offset: 7n }]]);
  millrace.close();
});

test("should read from a reader in Vue's ref", async () => {
  const { millrace, tell } = connect();
  const reader = ref(millrace.subscribe({ topics: ['gates'] }));
  tell({ type: 'subscribed', streamId: 1, positions: [] });
  tell({ type: 'records', streamId: 1, topic: 'gates', partition: 0, nextOffset: '8', records: [{ offset: '7', timestampMs: '1', value: 'B7' }] });
  const seen = [];
  for await (const { value } of reader.value) {
    seen.push(value, reader.value.positions[0].offset);
    reader.value.close();
  }
  expect(seen).toEqual(['B7', 8n]);
  millrace.close();
});
