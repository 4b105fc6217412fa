package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parser of an output's URL: {@code /v1/topics/TOPIC/outputs/KEY?after=...&waitMs=...}. */
public final class OutputUrl {
  public static final String ROUTE = "/v1/topics/:topic/outputs/*";
  public static final Set<String> PARAMETERS = Set.of("after", "waitMs");

  private static final Pattern PATH = Pattern.compile("/v1/topics/[^/]+/outputs/(.*)");
  private static final Pattern POSITION = Pattern.compile("([0-9]{1,18})\\.([0-9]{1,18})");

  private OutputUrl() {}

  /**
   * The key as it was sent: the router's form has lost empty segments.
   *
   * @throws StreamException INVALID_REQUEST
   */
  public static String key(HttpServerRequest request) {
    Matcher parts = PATH.matcher(request.path());
    if (!parts.matches()) {
      throw invalid("expected /v1/topics/TOPIC/outputs/KEY");
    }
    try {
      // Each character is one byte. A plus sign means a space only in queries.
      String bytes =
          URLDecoder.decode(parts.group(1).replace("+", "%2B"), StandardCharsets.ISO_8859_1);
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(StandardCharsets.ISO_8859_1.encode(bytes))
          .toString();
    } catch (IllegalArgumentException | CharacterCodingException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the key in the path is not percent-encoded UTF-8", e);
    }
  }

  /**
   * The subscription of a GET, in which {@code Last-Event-ID} takes precedence over {@code after}.
   *
   * @throws StreamException INVALID_REQUEST
   */
  public static SubscribeOutput subscription(
      HttpServerRequest request, String topic, MultiMap query) {
    if (!PARAMETERS.containsAll(query.names()) || query.entries().size() > query.size()) {
      throw invalid("the query may have only after and waitMs, each once");
    }
    SubscribeOutput.Builder asked =
        SubscribeOutput.newBuilder().setStreamId(1).setTopic(topic).setKey(key(request));
    String waitMs = query.get("waitMs");
    if (waitMs != null && !waitMs.matches("[0-9]{1,9}")) {
      throw invalid("waitMs is not a number of milliseconds");
    } else if (waitMs != null) {
      asked.setWaitMs(Integer.parseInt(waitMs));
    }
    String after = request.getHeader("Last-Event-ID");
    after = after == null || after.isEmpty() ? query.get("after") : after;
    if (after == null) {
      return asked.build();
    }
    Matcher position = POSITION.matcher(after);
    if (!position.matches()) {
      throw invalid("expected the epoch and the number of pieces to resume after, as in 12.57");
    }
    return asked
        .setEpoch(Long.parseLong(position.group(1)))
        .setSequence(Long.parseLong(position.group(2)))
        .build();
  }

  private static StreamException invalid(String text) {
    return new StreamException(ErrorCode.INVALID_REQUEST, text);
  }
}
