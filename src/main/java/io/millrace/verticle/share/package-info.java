/**
 * The verticle of the coordinators that store the state of queues.
 *
 * <p>Threading: all of these coordinators of a node run on one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.share;
