/**
 * Kafka's APIs for transactions, producer ids and the lookup of coordinators.
 *
 * <p>Threading: one handler per API and event loop, used on that loop only.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.transaction;
