/**
 * The listener for Kafka clients, the list of its APIs, and the handlers that open a connection:
 * versions and log-in.
 *
 * <p>May import: endpoint, endpoint.access, endpoint.kafka and the packages below it, access,
 * protocol.kafka, bus, record, model.*, kafka-clients, Vert.x and the Netty below it.
 *
 * <p>Threading: one endpoint per event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.listener;
