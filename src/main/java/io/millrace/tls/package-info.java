/**
 * The parts of TLS that the listeners and the bus share: the choice of the engine, and the
 * certificates in a PEM file.
 *
 * <p>Threading: any thread that may block.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.tls;
