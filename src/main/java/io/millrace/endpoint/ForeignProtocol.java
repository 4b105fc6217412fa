package io.millrace.endpoint;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** A protocol that clients send by mistake to a port which expects frames. */
enum ForeignProtocol {
  HTTP("HTTP", "HTTP and WebSocket are served on the port that http.port names"),
  TLS("TLS", "this port does not use TLS"),
  TEXT("text", "send JSON or lines of text over HTTP, to the port that http.port names");

  private static final Set<String> METHOD_STARTS =
      Set.of("GET ", "HEAD", "POST", "PUT ", "PATC", "DELE", "OPTI", "CONN", "TRAC", "PRI ");

  /** Printable ASCII. As a length, it would be at least 512 MiB. */
  private static final Pattern TEXT_START = Pattern.compile("\\p{Print}[\\p{Print}\\s]{3}");

  /** The type of a handshake record, and the major version (RFC 8446, section 5.1). */
  private static final int TLS_START = 0x1603;

  private final String title;
  private final String advice;

  ForeignProtocol(String title, String advice) {
    this.title = title;
    this.advice = advice;
  }

  /** The client's mistake, such as "sent HTTP to the Kafka port". */
  String mistake(Listener listener) {
    return "sent %s to the %s port"
        .formatted(title, listener == Listener.KAFKA ? "Kafka" : "stream protocol's");
  }

  String explanation(Listener listener) {
    if (this == TLS && listener != Listener.KAFKA) {
      return advice
          + "; a Java client behind a proxy that ends TLS probes it without harm, and stops that with"
          + " node.discovery.enable=false";
    } else if (this != TEXT) {
      return advice;
    }
    return "this port expects a 32-bit big-endian length before each binary %s message; %s"
        .formatted(listener == Listener.KAFKA ? "Kafka" : "Avro", advice);
  }

  /** The protocol whose first four bytes read as this length of a frame. */
  static Optional<ForeignProtocol> of(int length) {
    byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
    String start = new String(bytes, StandardCharsets.ISO_8859_1);
    if (TEXT_START.matcher(start).matches()) {
      return Optional.of(METHOD_STARTS.contains(start) ? HTTP : TEXT);
    }
    return length >>> Short.SIZE == TLS_START ? Optional.of(TLS) : Optional.empty();
  }
}
