/**
 * The streams of sessions: where each starts, its credit, and its own reads while it is behind.
 *
 * <p>Threading: the event loop of the session.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.read;
