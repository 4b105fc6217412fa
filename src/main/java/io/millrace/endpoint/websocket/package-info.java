/**
 * Stream sessions for browsers: WebSocket with binary or text messages, subscriptions by URL, and
 * the same as server-sent events.
 *
 * <p>Threading: one {@link io.millrace.endpoint.websocket.StreamRoutes} per event loop, everything
 * of it on that loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.websocket;
