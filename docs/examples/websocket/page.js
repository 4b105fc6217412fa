/** @typedef {() => Promise<string>} GetTicket A request to your backend, if the broker requires authentication. */

/**
 * Passes each record of the topic gates to a handler, once and across lost connections.
 * @param {string[]} nodes such as ws://127.0.0.1:8080
 * @param {(record: {key?: string | null, value?: string | null}) => void} handle
 * @param {GetTicket} [getTicket]
 * @returns {Promise<never>} rejects if the broker refuses the subscription, or the handler throws
 */
export async function consume(nodes, handle, getTicket) {
  let from = 'earliest';
  for (let attempt = 0, failures = 0; ; attempt++) {
    if (attempt) await new Promise((later) => setTimeout(later, failures ? 1000 : 100));
    const timeoutMs = failures++ ? 20_000 : 6000; // A busy node's handshake can be slow.
    const socket = await connect(`${nodes[attempt % nodes.length]}/v1/topics/gates?tokens=true&heartbeatMs=2000&from=${from}`, getTicket)
      .catch(console.warn);
    if (!socket) continue;
    /** @type {ReturnType<typeof setTimeout>} */
    let silence;
    await new Promise((closed, failed) => {
      silence = setTimeout(closed, timeoutMs);
      socket.onclose = socket.onerror = closed;
      socket.onmessage = ({ data }) => {
        try {
          const message = JSON.parse(data);
          if (message.type === 'error' && !message.retriable && message.name !== 'CREDENTIAL_EXPIRED') throw new Error(message.message);
          if (message.type === 'error' || message.type === 'gap') console.warn(data);
          for (const record of message.records ?? []) handle(record);
          if (message.resumeToken) [from, failures] = [`resume:${message.resumeToken}`, 0];
          clearTimeout(silence);
          silence = setTimeout(closed, 6000);
        } catch (error) {
          failed(error);
        }
      };
    }).finally(() => {
      clearTimeout(silence);
      socket.onmessage = null;
      socket.close();
    });
  }
}

/**
 * Writes one record to the topic gates.
 * @param {string} node
 * @param {{key: string, value: string}} record
 * @param {GetTicket} [getTicket]
 * @returns {Promise<string>} its offset
 */
export async function produce(node, record, getTicket) {
  const socket = await connect(`${node}/v1/stream`, getTicket);
  return new Promise((stored, failed) => {
    socket.onopen = () => {
      socket.send(JSON.stringify({ type: 'hello', minVersion: 1, maxVersion: 1, clientId: 'gates', features: [] }));
      socket.send(JSON.stringify({ type: 'produceRecords', requestId: 1, topic: 'gates', records: [record] }));
    };
    socket.onmessage = ({ data }) => {
      const reply = JSON.parse(data);
      if (reply.type === 'produced') stored(reply.results[0].baseOffset);
      if (reply.type === 'error') failed(new Error(reply.message));
    };
    socket.onclose = () => failed(new Error('the connection ended, and the record may be stored'));
  }).finally(() => socket.close());
}

/**
 * @param {string} url
 * @param {GetTicket} [getTicket]
 * @returns {Promise<WebSocket>}
 */
async function connect(url, getTicket) {
  return new WebSocket(url, getTicket ? ['millrace.json.v1', `millrace.auth.${await getTicket()}`] : []);
}
