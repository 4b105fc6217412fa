/** The calls by which a backend issues tickets and ends them. */
import { INT, OBJECT, TEXT, check, listOf, requireKind } from './arguments.js';
import { overHttp1 } from './dispatcher.js';
import { MillraceError } from './errors.js';

const ENDING_ATTEMPT_MS = 15_000;
const ENDING_RETRY_MS = 1_000;

/** @typedef {Record<string, any>} Fields */

const TEXTS = listOf('strings', TEXT.fits);
const OF_RESTRICTIONS = { keyPrefixes: TEXTS, writeKeyPrefixes: TEXTS, where: TEXT, select: TEXT };
const OF_PERMISSIONS = { topic: TEXT, operations: TEXTS, ...OF_RESTRICTIONS };
const OF_TICKETS = { permissions: listOf('objects', OBJECT.fits), subject: TEXT, seconds: INT, producerByteRate: INT, consumerByteRate: INT, label: TEXT };

/**
 * Checks the members of a request. One that is undefined or null by mistake must not lift a restriction.
 * @type {(members: Fields, kinds: Record<string, import('./arguments.js').Kind>, required: string[]) => void}
 */
function checkStrictly(members, kinds, required) {
  check(members, kinds);
  for (const name of [...required, ...Object.keys(members)]) {
    if (!Object.hasOwn(kinds, name)) throw new TypeError(`${name} is unknown, expected one of ${Object.keys(kinds).join(', ')}`);
    requireKind(name, members[name], kinds[name]);
  }
}

/** @type {(connection: import('./connection.js').Connection, request: Fields) => Promise<string>} */
export async function issueTicket(connection, request) {
  requireKind('the request', request, OBJECT);
  checkStrictly(request, OF_TICKETS, ['permissions']);
  for (const each of request.permissions) checkStrictly(each, OF_PERMISSIONS, ['topic', 'operations']);
  const numbers = Object.entries(request).flatMap(([name, value]) => (Reflect.get(OF_TICKETS, name) === INT ? [[name, Number(value)]] : []));
  return (await connection.requests.add({ type: 'issueTicket', ...request, ...Object.fromEntries(numbers) })).ticket;
}

/**
 * Ends tickets over HTTP, and repeats that until every node has confirmed it. The credentials go only to the node that has just accepted them on
 * the client's connection, which has also found that the way is encrypted.
 * @type {(connection: import('./connection.js').Connection, timeoutMs: number, target: Fields) => Promise<void>}
 */
export async function endTickets(connection, timeoutMs, target) {
  requireKind('the target', target, OBJECT);
  checkStrictly(target, { subject: TEXT, ticket: TEXT }, []);
  if (Object.keys(target).length !== 1) throw new TypeError('endTickets needs either {subject} or {ticket}');
  const { subject, ticket } = target;
  const sinceMs = performance.now();
  for (;;) {
    await connection.requests.add({ type: 'describeLogin' }, sinceMs);
    const trouble = await tryEnding(connection.login, subject, ticket);
    if (!trouble) return;
    if (performance.now() + ENDING_RETRY_MS - sinceMs >= timeoutMs) throw new MillraceError('UNKNOWN_OUTCOME', `the tickets may still be valid: ${trouble}`, true);
    await new Promise((resolve) => setTimeout(resolve, ENDING_RETRY_MS));
  }
}

/**
 * Returns the reason for another attempt, or null.
 * @type {(login: import('./connection.js').Connection['login'], subject: string, ticket?: string) => Promise<string | null>}
 */
async function tryEnding(login, subject, ticket) {
  if (!login) return 'the connection is lost';
  const url = new URL(ticket === undefined ? `connections?subject=${encodeURIComponent(subject)}` : 'tickets/current', login.url.href.replace('ws', 'http'));
  const authorization = ticket === undefined ? login.authorization : `Bearer ${ticket}`;
  /** @type {Fields} */
  let reply;
  try {
    const headers = authorization ? { authorization } : undefined;
    reply = await (await overHttp1(() => fetch(url, { method: 'DELETE', headers, signal: AbortSignal.timeout(ENDING_ATTEMPT_MS) }))).json();
  } catch (error) {
    return `${url}: ${Object(error).cause ?? error}`;
  }
  const { error, stored, missing = [] } = reply;
  if (error?.name === 'CREDENTIAL_EXPIRED' && ticket !== undefined) return null;
  if (error && !error.retriable) throw new MillraceError(error.name, error.message);
  if (error) return error.message;
  if (missing.length) return `the nodes ${JSON.stringify(missing)} have not answered`;
  return stored ? null : 'the cluster has not stored their end';
}
