/**
 * The workers of queues: their streams and single takes, the records that they hold, and their
 * acknowledgements.
 *
 * <p>Threading: the event loop of the session.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.queue;
