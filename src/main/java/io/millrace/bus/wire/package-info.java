/**
 * The codec for messages between nodes: Avro records, followed by the record bytes.
 *
 * <p>Threading: stateless, unless a class says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.bus.wire;
