/**
 * The verticle of the coordinators that store the state of queues.
 *
 * <p>May import: bus, record, share.state, verticle.coordinator and the model packages, Vert.x
 * core.
 *
 * <p>Threading: all of these coordinators of a node run on one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.share;
