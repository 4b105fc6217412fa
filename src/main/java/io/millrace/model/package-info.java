/**
 * The value types that all layers share: names, ids, epochs, error codes, and the requests and
 * results of partitions and of the admin client. The interfaces for time, metrics, leases and the
 * conversion and removal of records are here too.
 *
 * <p>Threading: everything here is immutable or thread-safe.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model;
