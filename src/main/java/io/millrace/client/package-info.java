/**
 * The Java client of the stream protocol: producer, consumer, an admin client for topics, groups
 * and the cluster, and blocking facades of producer and consumer for code that is not reactive.
 *
 * <p>Threading: each client has one event loop on which its connection lives. Its callbacks run
 * there too, unless it comes from a {@code MillraceClient}; what is called from other threads says
 * so. Everything behind the public classes is plain code that is driven through the ports {@code
 * EventLoop} and {@code Wire}.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.client;
