/**
 * The verticle of the group coordinators: their requests on the bus, and their settings.
 *
 * <p>Threading: all group coordinators of a node run on one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.group;
