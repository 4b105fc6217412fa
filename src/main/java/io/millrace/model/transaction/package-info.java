/**
 * The requests to transaction coordinators, and their replies. The terms are those of Kafka's
 * transactions (KIP-98, KIP-360, KIP-890).
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.transaction;
