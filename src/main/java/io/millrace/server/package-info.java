/**
 * The composition root: reads the configuration, wires every part, starts them in order and stops
 * them in reverse.
 *
 * <p>Threading: decided here for all the parts; configuration is read on the thread that starts.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.server;
