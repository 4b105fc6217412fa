/**
 * The commands that brokers send to the controller, and its replies. The terms are those of Kafka's
 * brokers and controllers (KIP-497, KIP-455, KIP-631, KIP-841). Also a node's identity, which
 * joining nodes ask for.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.control;
