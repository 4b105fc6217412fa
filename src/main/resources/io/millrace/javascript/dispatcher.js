/**
 * The way in which Node opens the client's connections. By itself it shares one HTTP/2 session with a proxy, so that each new connection would land
 * on a dead one. It also does not tell a WebSocket why it has failed.
 */

/** The place of the dispatcher of Node's fetch and WebSocket, which an application may have replaced. */
const DISPATCHER = Symbol.for('undici.globalDispatcher.2');

/**
 * Makes a call that opens a connection, in Node over HTTP/1.1. The dispatcher is replaced during the call, since only Node's own WebSocket would take
 * it as an argument, and a class does not show whether it is that one.
 * @template Result
 * @param {() => Result} open
 * @param {(cause: Error) => void} onFailure
 * @returns {Result}
 */
export function overHttp1(open, onFailure = () => {}) {
  const usual = Reflect.get(globalThis, DISPATCHER);
  if (!usual) return open();
  /** @type {(options: object, handler: Record<string, any>) => boolean} */
  const dispatch = (options, handler) => {
    const { onResponseError, onResponseStart } = handler;
    handler.onResponseError = (/** @type {unknown} */ controller, /** @type {Error} */ error) => {
      onFailure(error);
      return onResponseError?.call(handler, controller, error);
    };
    handler.onResponseStart = (/** @type {unknown} */ controller, /** @type {number} */ status, /** @type {unknown[]} */ ...rest) => {
      if (status >= 200) onFailure(new Error(`the server has answered with the status ${status}`));
      return onResponseStart?.call(handler, controller, status, ...rest);
    };
    return usual.dispatch({ ...options, allowH2: false }, handler);
  };
  Reflect.set(globalThis, DISPATCHER, { dispatch, webSocketOptions: usual.webSocketOptions });
  try {
    return open();
  } finally {
    Reflect.set(globalThis, DISPATCHER, usual);
  }
}
