/** The client's messages in a handshake. */
import { MillraceError } from './errors.js';
import { LOGIN_REFUSED } from './socket.js';

/** @typedef {{clientId?: string, user?: string, password?: string, ticket: string | null, features: string[]}} Identity */

/** @type {(socket: import('./socket.js').NodeSocket, identity: Identity) => void} */
export function sendHello(socket, { clientId, user, ticket, features }) {
  const ofLogin = user === undefined && !ticket ? [] : ['auth', 'ticketChanges'];
  socket.send({ type: 'hello', minVersion: 1, maxVersion: 1, clientId, features: [...features, ...ofLogin] });
}

/** @type {(socket: import('./socket.js').NodeSocket, ticket: string | null) => void} */
export function sendTicket(socket, ticket) {
  socket.ticket = ticket;
  socket.send({ type: 'authenticate', mechanism: 'OAUTHBEARER', data: `n,,\x01auth=Bearer ${ticket}\x01\x01` });
}

/**
 * Answers the broker's offer of mechanisms, or ends the socket if none fits.
 * @type {(socket: import('./socket.js').NodeSocket, mechanisms: string[], identity: Identity) => void}
 */
export function logIn(socket, mechanisms, { user, password, ticket }) {
  if (user === undefined) {
    if (mechanisms.includes('OAUTHBEARER')) return void sendTicket(socket, ticket);
    sendTicket(socket, ''); // It makes the broker report the refusal to its operator.
    return void socket.end('the server takes tickets and tokens only over TLS: use https://, and list a proxy in http.trusted.proxies');
  }
  if (mechanisms.includes('PLAIN')) socket.send({ type: 'authenticate', mechanism: 'PLAIN', data: `\0${user}\0${password}` });
  else socket.end(new MillraceError('AUTHENTICATION_FAILED', 'the server takes passwords only over TLS: use https://'), { code: LOGIN_REFUSED });
}
