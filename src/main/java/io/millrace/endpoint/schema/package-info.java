/**
 * The REST API of the schema registry, as clients of Confluent's registry use it.
 *
 * <p>Threading: one set of routes per event loop; schemas are parsed on workers.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.schema;
