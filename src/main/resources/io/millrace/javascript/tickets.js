/** The tickets or tokens of a client: fetching them, the time of their renewal, and their differences. */
import { MillraceError } from './errors.js';

const FETCH_TIMEOUT_MS = 10_000;
const PATIENCE_MS = 10_000;
const LOOK_MS = 20;
const MIN_RENEWAL_MS = 250;
const MAX_RENEWAL_MS = 86_400_000;
const TICKET_HEADER = 'eyJhbGciOiJIUzI1NiJ9.';
const PERMISSION_CLAIMS = ['topics', 'operations', 'keys', 'where', 'select', 'writeKeys', 'scope', 'prefixes'];

/** @typedef {{resolve: (nothing?: undefined) => void, reject: (error: unknown) => void}} Caller */

/** @type {(ticket: string) => Record<string, any>} */
const claimsOf = (ticket) => JSON.parse(atob(ticket.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')));

/**
 * The issuer, subject and permissions of a ticket, as texts to compare. They are empty for the token of an OAuth server.
 * @type {(ticket: string) => {issuer: string, subject: string, permissions: string}}
 */
export function describeTicket(ticket) {
  const opaque = { issuer: '', subject: '', permissions: '' };
  if (!ticket.startsWith(TICKET_HEADER)) return opaque;
  try {
    const claims = claimsOf(ticket);
    const permissions = PERMISSION_CLAIMS.map((name) => (Array.isArray(claims[name]) && name !== 'prefixes' ? claims[name].sort() : claims[name]));
    return { issuer: claims.sub, subject: claims.subject ?? '', permissions: JSON.stringify(permissions) };
  } catch {
    return opaque; // The broker refuses it, with the reason.
  }
}

/**
 * The person whom a ticket or token names, with its issuer, as a text to compare. It is empty if there is none, or the token is opaque.
 * @type {(ticket: string) => string}
 */
export function personOf(ticket) {
  try {
    const claims = claimsOf(ticket);
    const [issuer, subject] = ticket.startsWith(TICKET_HEADER) ? [claims.sub, claims.subject] : [claims.iss, claims.sub];
    return subject ? JSON.stringify([issuer, subject]) : '';
  } catch {
    return ''; // Only the broker can judge it.
  }
}

/**
 * Whether two tickets have the same subject or none, and different issuers, as when a backend has moved to a second user.
 * @type {(last: string, next: string) => boolean}
 */
export function isReissued(last, next) {
  const [before, after] = [last, next].map(describeTicket);
  return before.issuer !== after.issuer && before.subject === after.subject;
}

export class Tickets {
  #source;
  #renew;
  #expiresAtMs = Infinity;

  /** True from the fetch of a ticket until the broker refuses it. */
  #hasTicket = false;
  #cancelFetch = () => {};
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @type {Caller[]} The calls of renewTicket that wait for the next fetch. */
  #waiting = [];
  /** @type {Caller[]} The calls that wait for the broker to accept the present one. */
  #served = [];

  /**
   * @param {() => unknown} source the application's function
   * @param {() => void} renew
   */
  constructor(source, renew) {
    this.#source = source;
    this.#renew = renew;
  }

  /** True if the last ticket is still valid as far as the client knows, and the application has not asked for a new one. */
  get isValid() {
    return this.#hasTicket && !this.#waiting.length && performance.now() < this.#expiresAtMs;
  }

  /** Resolves when the broker has accepted a ticket that was fetched after this call. */
  request() {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      this.#renew();
    });
  }

  /**
   * Calls the application's function. The result never comes if the connection is lost first.
   * @returns {Promise<string>}
   */
  fetch() {
    clearTimeout(this.#timer);
    this.#served = this.#waiting.splice(0);
    return new Promise((resolve, reject) => {
      let isOver = false;
      const finish = () => {
        isOver = true;
        clearTimeout(limit);
      };
      /** @type {(problem: string, cause?: unknown) => void} */
      const fail = (problem, cause) => {
        if (isOver) return;
        finish();
        const error = Object.assign(new MillraceError('CONNECTION_LOST', `the ticket function ${problem}`, true), { cause });
        for (const caller of this.#served.splice(0)) caller.reject(error);
        reject(error);
      };
      const limit = setTimeout(() => fail(`did not answer within ${FETCH_TIMEOUT_MS} ms`), FETCH_TIMEOUT_MS);
      this.#cancelFetch = finish;
      new Promise((give) => give(this.#source.call(undefined))).then(
        (ticket) => {
          if (typeof ticket !== 'string') return fail(`returned ${typeof ticket}, expected a string`);
          if (!/^[\w=-]+(\.[\w=-]*){2,}$/.test(ticket.trim())) return fail('returned a text that is not a ticket or token');
          if (isOver) return;
          this.#hasTicket = true;
          this.#expiresAtMs = Infinity; // Only the broker can tell, since the page's clock may be wrong.
          resolve(ticket.trim());
          finish();
        },
        (cause) => fail(`failed: ${cause?.message ?? cause}`, cause),
      );
    });
  }

  /**
   * Delays a renewal until a condition holds, for up to PATIENCE_MS. The result never comes if the connection is lost first.
   * @param {() => boolean} holds
   * @returns {Promise<void>}
   */
  delayUntil(holds) {
    const deadlineMs = performance.now() + PATIENCE_MS;
    return new Promise((resolve) => {
      const look = () => {
        if (holds() || performance.now() >= deadlineMs) resolve();
        else this.#timer = setTimeout(look, LOOK_MS);
      };
      // From a timer, it sees no gap between two requests of one call.
      this.#timer = setTimeout(look, 0);
    });
  }

  /** @param {number} expiresInMs 0 for never */
  onAccepted(expiresInMs) {
    this.#expiresAtMs = performance.now() + (expiresInMs || Infinity);
    for (const caller of this.#served.splice(0)) caller.resolve();
    this.schedule();
  }

  onRefused() {
    this.#hasTicket = false;
  }

  /** Sets the next attempt. It leaves time for further ones, and spreads those of pages that connected together. */
  schedule() {
    const delayMs = (this.#expiresAtMs - performance.now()) * (0.5 + Math.random() / 5);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(this.#renew, this.#waiting.length ? 0 : Math.min(MAX_RENEWAL_MS, Math.max(MIN_RENEWAL_MS, delayMs)));
  }

  onDisconnected() {
    clearTimeout(this.#timer);
    this.#cancelFetch();
    this.#waiting.push(...this.#served.splice(0));
  }

  /** @param {Error} reason */
  close(reason) {
    this.onDisconnected();
    for (const caller of this.#waiting.splice(0)) caller.reject(reason);
  }
}
