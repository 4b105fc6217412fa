/**
 * The node's event bus: typed senders and consumers, connections to other nodes, and the limits of
 * what is in flight.
 *
 * <p>Threading: a {@link io.millrace.bus.LoopBus} belongs to the event loop that created it, and
 * calls back on it.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.bus;
