/**
 * Kafka's APIs for records: produce, fetch, offsets, and the metadata that leads clients to them.
 *
 * <p>Threading: one handler per API and event loop, used on that loop only.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.records;
