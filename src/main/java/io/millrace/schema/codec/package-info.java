/**
 * The records of {@code _schemas} as bytes: JSON, as Confluent's, Redpanda's and Karapace's
 * registries write and read it.
 *
 * <p>Threading: any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.schema.codec;
