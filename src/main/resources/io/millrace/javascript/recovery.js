/** The restart of a view that has failed. */
import { backoffDelayMs } from './requests.js';

const FIRST_MS = 500;
const MISSING_TOPIC_MS = 5_000;
const LONGEST_MS = 30_000;

/**
 * Calls restart once after each failure: when the permissions change, on the next connection, or after a backoff. Missing permissions have no
 * backoff, since each refusal is audited. A wrong argument and a closed client are final.
 * @type {(client: import('./millrace.js').Millrace, restart: () => void) => {onFailure: (error: any) => void, cancel: () => void, stop: () => void}}
 */
export function recoveryOf(client, restart) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let [failures, failedMs, isStopped] = [0, 0, false];
  const cancel = () => {
    clearTimeout(timer);
    client.removeEventListener('permissionschange', retry);
    client.removeEventListener('connectionstatechange', onState);
  };
  const retry = () => {
    cancel();
    restart();
  };
  const onState = () => {
    if (client.connectionState === 'connected') retry();
    else if (client.connectionState === 'closed') cancel();
  };
  return {
    onFailure(error) {
      cancel();
      if (isStopped || error instanceof TypeError || client.connectionState === 'closed') return;
      client.addEventListener('permissionschange', retry);
      client.addEventListener('connectionstatechange', onState);
      if (error?.name === 'TOPIC_AUTHORIZATION_FAILED') return;
      failures = performance.now() - failedMs > 2 * LONGEST_MS ? 1 : failures + 1;
      failedMs = performance.now();
      timer = setTimeout(retry, backoffDelayMs(FIRST_MS, error?.name === 'UNKNOWN_TOPIC_OR_PARTITION' ? MISSING_TOPIC_MS : LONGEST_MS, failures));
    },
    cancel,
    stop() {
      isStopped = true;
      cancel();
    },
  };
}
