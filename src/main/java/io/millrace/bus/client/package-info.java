/**
 * The typed clients of the event bus, by which endpoints and verticles reach partitions, group
 * coordinators and the controller on any node.
 *
 * <p>Threading: a client belongs to the event loop that created it, and calls back on it.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.bus.client;
