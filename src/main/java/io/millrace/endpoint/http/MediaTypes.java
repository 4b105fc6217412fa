package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Locale;

/**
 * The check of a request's Content-Type. Only media types that an HTML form cannot send are
 * accepted, so a page of another origin must first send a CORS preflight, which the origin rules
 * refuse. The one exception is the route of {@link Beacons}.
 */
final class MediaTypes {
  static final String JSON = "application/json";
  static final String BYTES = "application/octet-stream";

  private MediaTypes() {}

  /**
   * Checks that the body has one of these types and no Content-Encoding.
   *
   * @throws StreamException UNSUPPORTED_MEDIA_TYPE
   */
  static void check(HttpServerRequest request, List<String> accepted) {
    String type = of(request);
    String encoding = request.getHeader(HttpHeaders.CONTENT_ENCODING);
    if (!accepted.contains(type)) {
      throw new StreamException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "the Content-Type is "
              + (type.isEmpty() ? "not given" : "not supported by this resource")
              + ", expected "
              + String.join(" or ", accepted));
    }
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw new StreamException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "the body has a Content-Encoding; send it uncompressed (compression.type sets how batches"
              + " are stored)");
    }
  }

  /** The media type without its parameters; empty if there is none. */
  static String of(HttpServerRequest request) {
    String header = request.getHeader(HttpHeaders.CONTENT_TYPE);
    if (header == null) {
      return "";
    }
    int parameters = header.indexOf(';');
    String type = parameters < 0 ? header : header.substring(0, parameters);
    return type.trim().toLowerCase(Locale.ROOT);
  }
}
