/**
 * The presence rows of sessions, which end with their connections.
 *
 * <p>Threading: each event loop tracks the rows of its own sessions.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.presence;
