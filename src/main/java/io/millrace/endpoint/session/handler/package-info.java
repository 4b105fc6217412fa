/**
 * The handlers of the stream protocol's messages, registered in {@link
 * io.millrace.endpoint.session.handler.MessageHandlers}.
 *
 * <p>Threading: the event loop of the session; handlers keep no state of a session.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.handler;
