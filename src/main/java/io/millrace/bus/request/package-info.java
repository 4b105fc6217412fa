/**
 * The messages on the event bus, their addresses and what they carry.
 *
 * <p>Threading: messages are immutable, except for buffers, which have one owner at a time.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.bus.request;
