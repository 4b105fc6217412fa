package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;

/**
 * The reasons why the server closes a connection: the WebSocket close code, and part of the last
 * {@code error} message over TCP. The numbers never change.
 */
public enum CloseCode {
  MALFORMED(4000, "A message could not be read: correct the client."),
  UNKNOWN_MESSAGE(4001, "A message has an unknown type or schema: correct the client."),
  WRONG_ORDER(4002, "A message came before hello, or hello came twice: correct the client."),
  UNSUPPORTED_VERSION(4003, "Client and server share no protocol version: upgrade one of them."),
  HANDSHAKE_TIMEOUT(4004, "No hello came in time: send hello as the first message."),
  IDLE_TIMEOUT(4005, "The connection was idle for too long: send a ping every few minutes."),
  SILENT_PEER(4006, "The client did not answer pings: connect again."),
  FRAME_TOO_LARGE(4007, "A frame was larger than allowed: send smaller batches."),
  LIMIT_EXCEEDED(4008, "A limit of this server was exceeded: see the error before it."),
  GOING_AWAY(
      4009, "The server stops, or has lost contact with its cluster: connect to another node."),
  INTERNAL_ERROR(4010, "The server had an unexpected error: connect again."),
  SUBSCRIPTION_FAILED(4011, "The subscription in the URL failed: see the error before it."),
  SUBSCRIPTION_ENDED(4012, "The topic that the URL names was deleted."),
  AUTHENTICATION_FAILED(
      4013, "Authentication is missing or has failed: do not retry with the same credentials."),
  CREDENTIAL_EXPIRED(4014, "The client's token has expired: connect again with a new one."),
  OUTPUT_ENDED(1000, "The output that the URL names has ended.");

  private final int code;
  private final String advice;

  CloseCode(int code, String advice) {
    this.code = code;
    this.advice = advice;
  }

  /** The code for a connection that ends after a message with this error. */
  static CloseCode after(ErrorCode error) {
    return switch (error) {
      case UNKNOWN_MESSAGE -> UNKNOWN_MESSAGE;
      case FRAME_TOO_LARGE -> FRAME_TOO_LARGE;
      case LIMIT_EXCEEDED, THROTTLED -> LIMIT_EXCEEDED;
      default -> MALFORMED;
    };
  }

  /** 1000 for a normal closure, or 4000 to 4099. */
  public int code() {
    return code;
  }

  /** The cause and what the client should do, in one sentence. */
  public String advice() {
    return advice;
  }
}
