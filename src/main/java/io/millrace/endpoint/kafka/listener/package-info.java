/**
 * The listener for Kafka clients, the list of its APIs, and the handlers that open a connection:
 * versions and log-in.
 *
 * <p>Threading: one endpoint per event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.listener;
