/**
 * The requests to group coordinators, and their responses. The terms are those of Kafka's group
 * protocols: the classic one (KIP-62, KIP-345, KIP-394), the consumer protocol, in which the server
 * assigns partitions (KIP-848), and that of Kafka Streams (KIP-1071).
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.group;
