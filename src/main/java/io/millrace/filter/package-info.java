/**
 * The queries of readers: conditions on records, and the parts of their values that are selected.
 *
 * <p>Threading: queries are immutable; everything else belongs to one thread at a time.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.filter;
