/**
 * The broker's own writes to presence topics, and the sweep of the rows of lost nodes.
 *
 * <p>Threading: the event loop of the bus clients that a class is given.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.bus.presence;
