/**
 * The schema registry: its state as an immutable image, and the coordinator that decides about
 * changes.
 *
 * <p>Threading: images are immutable; a coordinator is called by one thread at a time.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.schema;
