/**
 * The binary form of the records in coordinators' logs, whatever they say: Avro, readable by every
 * later release.
 *
 * <p>Threading: safe from any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.coordinator.codec;
