/**
 * The value types that all layers share: names, ids, epochs, error codes, and the interfaces for
 * time and metrics.
 *
 * <p>Threading: everything here is immutable or thread-safe.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model;
