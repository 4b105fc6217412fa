package io.millrace.endpoint;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/** A protocol that clients send by mistake to a port which expects frames. */
enum ForeignProtocol {
  HTTP("HTTP and WebSocket are served on the port that http.port names"),
  TLS("this port does not use TLS");

  private static final Set<String> METHOD_STARTS =
      Set.of("GET ", "HEAD", "POST", "PUT ", "PATC", "DELE", "OPTI", "CONN", "TRAC", "PRI ");

  /** The type of a handshake record, and the major version (RFC 8446, section 5.1). */
  private static final int TLS_START = 0x1603;

  final String explanation;

  ForeignProtocol(String explanation) {
    this.explanation = explanation;
  }

  /** The protocol whose first four bytes read as this length of a frame. */
  static Optional<ForeignProtocol> of(int length) {
    byte[] start = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
    if (METHOD_STARTS.contains(new String(start, StandardCharsets.ISO_8859_1))) {
      return Optional.of(HTTP);
    }
    return length >>> Short.SIZE == TLS_START ? Optional.of(TLS) : Optional.empty();
  }
}
