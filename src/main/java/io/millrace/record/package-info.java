/**
 * The record batch in Kafka's v2 format: header access, building, reading, compression, key hash,
 * reference-counted slices of a log.
 *
 * <p>Threading: flyweights and readers belong to one thread; slices may be released on any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.record;
