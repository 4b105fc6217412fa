package io.millrace.client;

import io.millrace.protocol.stream.message.Welcome;

/**
 * The state of a {@link BrokerChannel}:
 *
 * <pre>
 *   Opening --socket open--> Greeting --welcome--> Up
 *    ^   |                      |                  |
 *    |   +---- not reached -----+----- closed -----+
 *    |                          v
 *    +--- back-off over --- Waiting
 *   any --close()--> Closed
 * </pre>
 */
sealed interface ChannelState {
  /** Waits for the next attempt to connect. */
  record Waiting(EventLoop.Timer timer) implements ChannelState {}

  /** Several addresses are tried before {@link Opening}, each with its own timeout. */
  record Searching() implements ChannelState {}

  /** The transport is being opened. */
  record Opening(long deadlineNanos) implements ChannelState {}

  /** Hello was sent, and Welcome is awaited. */
  record Greeting(Wire wire, long deadlineNanos) implements ChannelState {}

  /** The handshake is complete. */
  record Up(Wire wire, Welcome welcome, BrokerAddress address) implements ChannelState {}

  /** Closed for good. */
  record Closed() implements ChannelState {}
}
