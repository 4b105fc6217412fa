/**
 * Keeps a table over a plain WebSocket, until the signal is aborted.
 * @param {string} url such as ws://127.0.0.1:8080/v1/topics/prices
 * @param {string} where
 * @param {(rows: Map<string, Record<string, any>>) => void} draw gets the complete rows after each change
 * @param {AbortSignal} signal
 * @returns {Promise<void>} rejects if the broker refuses the subscription
 */
export async function followTable(url, where, draw, signal) {
  let [rows, from, topicId, isComplete] = [new Map(), 'table', '', false];
  while (!signal.aborted) {
    const query = new URLSearchParams({ from, where, onSlow: 'latest', tokens: 'true', heartbeatMs: '2000' });
    const socket = new WebSocket(`${url}?${query}`);
    /** @type {ReturnType<typeof setTimeout>} */
    let silence;
    await new Promise((closed, failed) => {
      silence = setTimeout(closed, 20_000);
      socket.onclose = socket.onerror = closed;
      socket.onmessage = ({ data }) => {
        const message = JSON.parse(data);
        if (message.type === 'error' && !message.retriable) return failed(new Error(message.message));
        const isRecreated = message.type === 'subscribed' && topicId && topicId !== message.topicId;
        if (isRecreated || (message.type === 'gap' && message.cause !== 'damaged')) {
          [rows, from, topicId, isComplete] = [new Map(), 'table', '', false];
          return closed(null);
        }
        if (signal.aborted) return closed(null);
        if (message.type === 'subscribed') topicId = message.topicId;
        for (const record of message.records ?? []) {
          const id = `${message.partition}/${record.key}`;
          if (record.value === null) rows.delete(id);
          else rows.set(id, record);
        }
        if (message.resumeToken) from = `table:${message.resumeToken}`;
        isComplete ||= message.type === 'caughtUp';
        if (isComplete && (message.records || message.type === 'caughtUp')) draw(rows);
        clearTimeout(silence);
        silence = setTimeout(closed, 6000);
      };
    }).finally(() => {
      clearTimeout(silence);
      socket.onmessage = null;
      socket.close();
    });
    await new Promise((later) => setTimeout(later, 1000));
  }
}
