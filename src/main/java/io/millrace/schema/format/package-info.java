/**
 * The formats of schemas: Avro, JSON Schema and Protobuf. Each reads the text of a schema, decides
 * which schemas are compatible, and shows records as JSON.
 *
 * <p>Threading: schemas are immutable.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.schema.format;
