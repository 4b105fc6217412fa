/**
 * The verticle of the transaction coordinators: their requests on the bus, producer ids and
 * markers.
 *
 * <p>Threading: all transaction coordinators of a node run on one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.transaction;
