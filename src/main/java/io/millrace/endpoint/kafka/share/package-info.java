/**
 * Kafka's APIs for share groups (KIP-932).
 *
 * <p>May import: as endpoint.kafka.group.
 *
 * <p>Threading: each handler belongs to one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.share;
