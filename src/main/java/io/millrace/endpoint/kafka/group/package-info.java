/**
 * Kafka's APIs for groups and their committed offsets.
 *
 * <p>Threading: one handler per API and event loop, used on that loop only.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.group;
