/**
 * Stream sessions over TCP: frames of a 32-bit length and a message in Avro.
 *
 * <p>Threading: one endpoint per event loop; a connection belongs to the loop that accepted it.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.tcp;
