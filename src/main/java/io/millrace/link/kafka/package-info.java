/**
 * The source of a link, spoken to in Kafka's protocol.
 *
 * <p>Threading: one thread for each link; its public classes take calls from any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.link.kafka;
