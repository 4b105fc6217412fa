/* global EventSource */

/**
 * Passes each message of a topic's event stream to a handler, and reopens the stream when it fails or falls silent.
 * @param {string} url such as /v1/topics/delays
 * @param {(message: Record<string, any>) => void} handle
 */
export function follow(url, handle, from = 'latest') {
  const source = new EventSource(`${url}?heartbeatMs=2000&from=${from}`);
  const reopen = () => {
    source.close();
    clearTimeout(silence);
    console.warn(`reopening ${url}`);
    setTimeout(() => follow(url, handle, from), 1000);
  };
  let silence = setTimeout(reopen, 15_000);
  source.onerror = reopen;
  source.onmessage = ({ data, lastEventId }) => {
    clearTimeout(silence);
    silence = setTimeout(reopen, 6000);
    if (lastEventId) from = `resume:${lastEventId}`;
    handle(JSON.parse(data));
  };
}
