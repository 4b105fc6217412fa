/**
 * The codec of the Kafka protocol: decodes frames to requests and encodes responses to frames. The
 * messages are those of kafka-clients.
 *
 * <p>Threading: no class keeps anything between calls, so any one thread at a time.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.protocol.kafka;
