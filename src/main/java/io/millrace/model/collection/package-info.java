/**
 * Operations on lists, sets, buffers and JSON maps.
 *
 * <p>Threading: none has shared state.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.collection;
