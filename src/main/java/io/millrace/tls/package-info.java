/**
 * The parts of TLS that the listeners and the bus share: the choice of the engine, and the
 * certificates and keys in PEM files.
 *
 * <p>Threading: any thread that may block.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.tls;
