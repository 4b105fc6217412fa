/**
 * Stream sessions, independent of their transport: the handshake, the log-in, limits, requests and
 * open streams. The kinds of streams and the writes are in the packages below.
 *
 * <p>Threading: everything belongs to one event loop; a {@link
 * io.millrace.endpoint.session.SessionLoop} and all its sessions are used on it only.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session;
