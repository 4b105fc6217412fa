/**
 * Passes each record of a topic to a handler, once and across lost connections and expired tickets.
 * @param {string[]} urls the topic on each node, such as https://broker.example/v1/topics/gates
 * @param {() => Promise<string>} getTicket a request to your backend
 * @param {(record: {key?: string | null, value?: string | null}) => void} handle
 * @returns {Promise<never>} rejects if the broker refuses the subscription, or the handler throws
 */
export async function follow(urls, getTicket, handle) {
  let from = 'earliest';
  for (let attempt = 0; ; attempt++) {
    for await (const { id, message } of events(`${urls[attempt % urls.length]}?heartbeatMs=2000&from=${from}`, getTicket)) {
      if (message.type === 'error' && !message.retriable && message.name !== 'CREDENTIAL_EXPIRED') throw new Error(message.message);
      if (message.type === 'error' || message.type === 'gap') console.warn(message);
      for (const record of message.records ?? []) handle(record);
      if (id) from = `resume:${id}`;
    }
    await new Promise((later) => setTimeout(later, 1000));
  }
}

/**
 * The events of one connection, until it ends, fails or is silent. A refusal is an event too.
 * @param {string} url
 * @param {() => Promise<string>} getTicket
 * @returns {AsyncGenerator<{id?: string, message: Record<string, any>}>}
 */
async function* events(url, getTicket) {
  const connection = new AbortController();
  let silence;
  try {
    const headers = { Accept: 'text/event-stream', Authorization: `Bearer ${await getTicket()}` };
    silence = setTimeout(() => connection.abort(), 20_000); // A busy node's handshake can be slow.
    const response = await fetch(url, { headers, signal: connection.signal });
    if (response.status === 429 || response.status >= 500) throw new Error(`status ${response.status}`);
    if (!response.ok || !response.body) {
      yield { message: { ...(await response.json()).error, type: 'error' } };
      return;
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      clearTimeout(silence);
      const whole = (rest + part.value).split('\n\n');
      rest = whole.pop() ?? '';
      for (const event of whole) {
        const data = /^data: (.*)/m.exec(event)?.[1];
        if (data) yield { id: /^id: (.*)/m.exec(event)?.[1], message: JSON.parse(data) };
      }
      silence = setTimeout(() => connection.abort(), 6000);
    }
  } catch (error) {
    console.warn(`reconnecting: ${error}`);
  } finally {
    clearTimeout(silence);
    connection.abort();
  }
}
