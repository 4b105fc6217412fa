/**
 * Stream sessions, independent of their transport: the handshake, requests and their answers,
 * streams of records with credit, shared reading for subscribers, batching of plain records.
 *
 * <p>Threading: everything belongs to one event loop; a {@link
 * io.millrace.endpoint.session.SessionLoop} and all its sessions are used on it only.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session;
