/**
 * Kafka's APIs for share groups (KIP-932).
 *
 * <p>Threading: each handler belongs to one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.share;
