/**
 * Connections of Kafka clients, their calls, and the parts that handlers of several subjects share.
 * The handlers are in the packages below; a loop receives them as {@link
 * io.millrace.endpoint.kafka.SupportedApis}.
 *
 * <p>Threading: a connection belongs to the event loop that accepted it.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka;
