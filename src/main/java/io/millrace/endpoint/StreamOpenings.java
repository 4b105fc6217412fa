package io.millrace.endpoint;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.Map;

/** The traits of HTTP requests that open streams. */
public final class StreamOpenings {
  public static final String EVENT_STREAM = "text/event-stream";

  /** The type of a response. Without the charset, Python's requests reads it as Latin-1. */
  public static final String EVENT_STREAM_UTF_8 = EVENT_STREAM + "; charset=utf-8";

  private static final int REQUEST_BYTES = 3_000;
  private static final int HEADER_BYTES = 150;

  private StreamOpenings() {}

  public static boolean wantsWebSocket(HttpServerRequest request) {
    return request.headers().contains(HttpHeaders.UPGRADE, "websocket", true);
  }

  public static boolean wantsEvents(HttpServerRequest request) {
    String accept = request.getHeader(HttpHeaders.ACCEPT);
    return accept != null && accept.toLowerCase(Locale.ROOT).contains(EVENT_STREAM);
  }

  public static boolean opensStream(HttpServerRequest request) {
    return request.method().equals(HttpMethod.GET)
        && (wantsWebSocket(request) || wantsEvents(request));
  }

  /**
   * An estimate of the heap that a request takes until it is upgraded or has ended. Cookies can be
   * most of it.
   */
  public static int heapBytes(HttpServerRequest request) {
    int sizeBytes = REQUEST_BYTES + 2 * request.uri().length();
    for (Map.Entry<String, String> header : request.headers()) {
      sizeBytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
    }
    return sizeBytes;
  }
}
