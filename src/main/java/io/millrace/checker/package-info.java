/**
 * A checker that compares what clients saw of a topic with what the broker promises: nothing
 * acknowledged is lost, nothing is there twice, order is kept, replicas agree.
 *
 * <p>Threading: plain classes, one thread each; no clock, no randomness, no network.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.checker;
