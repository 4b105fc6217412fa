/**
 * The handling of sockets that the listeners, the bus and the Java client share.
 *
 * <p>Threading: any thread; the work runs on the channel's event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.net;
