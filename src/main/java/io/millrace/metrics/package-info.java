/**
 * The Micrometer implementation of the metrics interface: counters, timers and gauges in
 * Prometheus's format, with a bound on their number.
 *
 * <p>Threading: thread-safe; gauges are read on the scraping thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.metrics;
