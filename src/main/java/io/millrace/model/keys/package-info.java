/**
 * The keys that a reader asks a partition for.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.keys;
