/**
 * The values of client quotas: which clients may use how much, under the names that Kafka gives
 * them.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.quota;
