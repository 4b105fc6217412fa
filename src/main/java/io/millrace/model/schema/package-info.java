/**
 * Schemas, and what the schema coordinator is asked and answers.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.schema;
