// Requests to this node, and the log-in that they carry. Addresses are relative, so a proxy may serve the console below a path.

import {parse} from './value.js';

const WAIT_MS = 30000;
const SIGNED_OUT = {name: 'SIGNED_OUT', message: 'The proxy has refused this request. Reload the page to sign in again.'};
const UNREACHABLE = {name: 'UNREACHABLE', message: 'This node is not responding.', retriable: true};

/** What the log-in has brought. The tab keeps it through a reload, until it expires or the user logs out. */
let ticket = null;
const TICKET = `millrace.ticket ${location.pathname}`;
try { ticket = sessionStorage.getItem(TICKET); } catch { /* storage is forbidden */ }

/** @param {?string} next */
function keep(next) {
  ticket = next;
  try {
    if (next) sessionStorage.setItem(TICKET, next);
    else sessionStorage.removeItem(TICKET);
  } catch { /* the log-in lasts as long as the page */ }
}

export const isLoggedIn = () => ticket !== null;

/** A new tab asks the open ones for their ticket, so that it need not be stored beyond them. Logging out ends all that share it. */
const tabs = new BroadcastChannel(TICKET);
tabs.onmessage = ({data}) => {
  if (data.asks && ticket) tabs.postMessage({offered: ticket});
  else if (data.ended && data.ended === ticket) forget();
  else if (data.offered && !ticket) {
    keep(data.offered);
    window.dispatchEvent(new Event('logged-in'));
  }
};
if (!ticket && !performance.getEntriesByType('navigation').some((entry) => entry.type === 'reload')) tabs.postMessage({asks: true});

/** Forgets the ticket, and all that the page has shown. */
function forget() {
  keep(null);
  location.reload();
}

/** Ends the session on every node. If that fails, the page is emptied all the same, and the promise rejects. */
export async function logOut() {
  const ended = ticket;
  try {
    await request('DELETE', 'v1/tickets/current');
    forget();
  } catch (error) {
    askForLogIn();
    if (error.status !== 401) throw new Error(`This browser has forgotten your session, but the cluster has not ended it: ${error.message}`);
  } finally {
    tabs.postMessage({ended});
  }
}

const failure = (status, {name, message, retriable}) =>
  Object.assign(new Error(message), {status, name, retriable: Boolean(retriable) && status !== 404});

/** Answers the JSON of the reply, or throws an error with `status`, `name`, `message` and `retriable`. */
export async function request(method, path, body, {authorization = ticket && `Bearer ${ticket}`, idempotencyKey = ''} = {}) {
  const headers = {Accept: 'application/json'};
  if (idempotencyKey) headers['Idempotency-Key'] = idempotencyKey;
  if (body) headers['Content-Type'] = 'application/json';
  if (authorization) headers.Authorization = authorization;
  let response;
  let answer;
  try {
    response = await fetch(path, {method, headers, body: body && JSON.stringify(body), signal: AbortSignal.timeout(WAIT_MS)});
    answer = (/^v1\/topics\/.*\?/.test(path) ? parse : JSON.parse)(await response.text());
  } catch {
    // A sign-on proxy refuses with a page of its own.
    throw [401, 403].includes(response?.status) ? failure(401, SIGNED_OUT) : failure(0, UNREACHABLE);
  }
  if (response.ok) return answer;
  if (response.status === 401 && authorization === (ticket && `Bearer ${ticket}`)) askForLogIn();
  throw failure(response.status, answer.error || {name: String(answer.error_code ?? ''), message: answer.message});
}

export function askForLogIn() {
  const hadSession = isLoggedIn();
  keep(null);
  if (hadSession) window.dispatchEvent(new Event('session-ended'));
  window.dispatchEvent(new Event('log-in-needed'));
}

/** Gets a ticket for the password, which is not kept. */
export async function logIn(user, password) {
  const credentials = String.fromCharCode(...new TextEncoder().encode(`${user}:${password}`));
  const wanted = {topics: ['*'], operations: ['all'], label: 'console'};
  keep((await request('POST', 'v1/tickets', wanted, {authorization: `Basic ${btoa(credentials)}`})).ticket);
  window.dispatchEvent(new Event('logged-in'));
}

/**
 * The WebSocket URL of a route, with the host, the path prefix and the TLS by which the browser has reached this page.
 * @type {(path: string) => string}
 */
export const socketUrl = (path) => new URL(path, document.baseURI).href.replace(/^http(s?:\/\/)([^/]*@)?/, 'ws$1');

/** A WebSocket for the messages of the stream protocol, as JSON. */
export function openStream() {
  return new WebSocket(socketUrl('v1/stream'), ['millrace.json.v1', ...(ticket ? [`millrace.auth.${ticket}`] : [])]);
}

/** The reply to one message of the stream protocol, for what HTTP has no resource. */
export const call = (type, fields) => new Promise((resolve, reject) => {
  const socket = openStream();
  const send = (message) => socket.send(JSON.stringify(message));
  socket.onopen = () => {
    send({type: 'hello', minVersion: 1, maxVersion: 1, clientId: 'console', features: []});
    send({type, requestId: '1', ...fields});
  };
  socket.onmessage = ({data}) => {
    const message = JSON.parse(data);
    if (message.type === 'error') reject(failure(400, message));
    else if (message.requestId === '1') resolve(message);
    else return;
    socket.close();
  };
  socket.onclose = ({code}) => {
    if (isRefused(code)) askForLogIn();
    reject(failure(0, UNREACHABLE));
  };
});

/** Whether a WebSocket was closed because the log-in was wrong, or has expired. A single sign-on proxy renews its token itself. */
export const isRefused = (code) => code === 4013 || (code === 4014 && isLoggedIn());

/** Runs it after a while; in a hidden tab not before somebody looks at it again. Returns a function that prevents it. */
export function later(run, ms) {
  const timer = setTimeout(() => document.hidden ? document.addEventListener('visibilitychange', run, {once: true}) : run(), ms);
  return () => { clearTimeout(timer); document.removeEventListener('visibilitychange', run); };
}
