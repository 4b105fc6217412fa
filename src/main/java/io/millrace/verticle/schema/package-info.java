/**
 * The verticle of the schema coordinator: its requests on the bus, and this node's image of the
 * registry.
 *
 * <p>Threading: one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.schema;
