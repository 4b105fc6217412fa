package io.millrace.endpoint.websocket;

import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.UrlOptions;
import io.millrace.endpoint.session.read.StartSpec;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Subscribe;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The parser of subscription URLs: {@code
 * /v1/topics/{topic}?from=...&partitions=...&onSlow=...&onOutOfRange=...&isolation=...&decode=...&where=...&select=...},
 * where {@code from} is {@code earliest}, {@code latest} (the default), an offset for every
 * partition, {@code timestamp:<ms>}, {@code resume:<token>}, {@code last:<n>}, {@code table} or
 * {@code table:<token>}. The parameters {@code tokens}, {@code heartbeatMs} and {@code
 * maxMessageBytes} shape the messages.
 */
final class StreamUrl {
  /** The stream id of such a connection's only stream. */
  static final int STREAM_ID = 1;

  private static final String ISOLATION = "isolation";
  private static final String DECODE = "decode";

  private static final String WHERE = "where";
  private static final String SELECT = "select";
  private static final String TOKENS = "tokens";
  private static final String MAX_MESSAGE_BYTES = "maxMessageBytes";
  private static final String HEARTBEAT_MS = "heartbeatMs";
  private static final int SHORTEST_HEARTBEAT_MS = 1_000;
  private static final int LONGEST_HEARTBEAT_MS = 300_000;

  /** The default limit of Tomcat's client, which is the smallest among common libraries. */
  private static final int DEFAULT_MESSAGE_BYTES = 8_192;

  private static final int SMALLEST_MESSAGE_BYTES = 1_024;
  private static final int LARGEST_MESSAGE_BYTES = 1 << 20;
  static final Set<String> PARAMETERS =
      Set.of(
          "from",
          "partitions",
          "onSlow",
          "onOutOfRange",
          ISOLATION,
          DECODE,
          ReaderVersions.PARAMETER,
          WHERE,
          SELECT,
          TOKENS,
          HEARTBEAT_MS,
          MAX_MESSAGE_BYTES);
  private static final int MAX_PARTITIONS_NAMED = 10_000;

  private StreamUrl() {}

  /**
   * Parses a subscription.
   *
   * @param parameters the query's, each at most once
   * @param lastEventId the resume token of an earlier connection, which takes precedence over
   *     {@code from}; null if there is none
   * @param partitionCount of the topic
   * @throws StreamException INVALID_REQUEST or INVALID_START_OFFSET
   */
  static Subscribe subscribe(
      String topic,
      Map<String, List<String>> parameters,
      @Nullable String lastEventId,
      int partitionCount) {
    requireKnown(parameters);
    List<Integer> partitions = partitions(value(parameters, "partitions", ""));
    String from = value(parameters, "from", "latest");
    if (lastEventId != null && !lastEventId.isEmpty()) {
      from = (from.startsWith(StartSpec.TABLE) ? "table:" : "resume:") + lastEventId;
    }
    Start start = Start.of(from);
    List<StartOffset> offsets = new ArrayList<>();
    if (start.offset() != null) {
      int count = partitions.isEmpty() ? partitionCount : partitions.size();
      for (int i = 0; i < count; i++) {
        int partition = partitions.isEmpty() ? i : partitions.get(i);
        offsets.add(new StartOffset(topic, partition, start.offset()));
      }
    }
    return Subscribe.newBuilder()
        .setStreamId(STREAM_ID)
        .setTopics(List.of(topic))
        .setPartitions(partitions)
        .setStart(start.name())
        .setOffsets(offsets)
        .setTimestampMs(start.timestampMs())
        .setResumeToken(start.resumeToken())
        .setLastRecords(start.lastRecords())
        .setOnSlow(value(parameters, "onSlow", "wait"))
        .setOnOutOfRange(value(parameters, "onOutOfRange", "earliest"))
        .build();
  }

  /**
   * The query of a subscription; null if the URL asks for no filter and no table.
   *
   * @throws StreamException INVALID_REQUEST
   */
  static @Nullable Query query(HttpServerRequest request) {
    String where = request.getParam(WHERE);
    String select = request.getParam(SELECT);
    boolean isTable = request.getParam("from", "").startsWith(StartSpec.TABLE);
    return where == null && select == null && !isTable ? null : Query.of(where, select);
  }

  /** The features of the session that a query asks for. */
  static List<String> features(HttpServerRequest request) {
    List<String> features = new ArrayList<>();
    if (Isolation.parse(request.getParam(ISOLATION, "committed")) == Isolation.UNCOMMITTED) {
      features.add(Features.UNCOMMITTED);
    }
    if (ReaderVersions.decodes(request::getParam)) {
      features.add(Features.DECODE_SCHEMA);
    }
    return features;
  }

  /**
   * The shape of a subscription's messages.
   *
   * @param parameter the value of a query parameter, or null
   * @param isSocket false for server-sent events
   * @param settingBytes {@code stream.message.max.bytes}
   * @throws StreamException INVALID_REQUEST
   */
  static UrlOptions options(
      Function<String, @Nullable String> parameter,
      WireFormat format,
      boolean isSocket,
      int settingBytes) {
    boolean isJson = format == WireFormat.JSON;
    int defaultBytes =
        isSocket && isJson ? Math.min(DEFAULT_MESSAGE_BYTES, settingBytes) : settingBytes;
    String size = parameter.apply(MAX_MESSAGE_BYTES);
    int messageMaxBytes =
        size == null
            ? defaultBytes
            : within(MAX_MESSAGE_BYTES, size, SMALLEST_MESSAGE_BYTES, LARGEST_MESSAGE_BYTES);
    String heartbeat = parameter.apply(HEARTBEAT_MS);
    int heartbeatMs =
        heartbeat == null
            ? 0
            : within(HEARTBEAT_MS, heartbeat, SHORTEST_HEARTBEAT_MS, LONGEST_HEARTBEAT_MS);
    String tokens = parameter.apply(TOKENS);
    if (tokens == null || tokens.equalsIgnoreCase("false")) {
      return new UrlOptions(
          messageMaxBytes,
          isSocket ? UrlOptions.Tokens.PERIODIC : UrlOptions.Tokens.BY_TRANSPORT,
          heartbeatMs);
    } else if (isJson && tokens.equalsIgnoreCase("true")) {
      return new UrlOptions(messageMaxBytes, UrlOptions.Tokens.EACH_MESSAGE, heartbeatMs);
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST,
        "tokens is '%s', expected %s"
            .formatted(
                shown(tokens),
                isJson ? "true or false" : "false, since Avro messages have no field for a token"));
  }

  private static int within(String name, String text, int least, int most) {
    int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (number < least || number > most) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "%s is '%s', expected a number from %s to %s".formatted(name, shown(text), least, most));
    }
    return number;
  }

  /** Where to start; exactly one of the values is set. */
  private record Start(
      String name,
      @Nullable Long offset,
      @Nullable Long timestampMs,
      @Nullable String resumeToken,
      @Nullable Long lastRecords) {

    static Start of(String from) {
      int colon = from.indexOf(':');
      String kind = colon < 0 ? from : from.substring(0, colon);
      String argument = colon < 0 ? "" : from.substring(colon + 1);
      if (colon < 0) {
        return List.of("earliest", "latest", StartSpec.TABLE).contains(kind)
            ? new Start(kind, null, null, null, null)
            : new Start("offsets", number(from, from), null, null, null);
      }
      return switch (kind) {
        case "timestamp" -> new Start(kind, null, number(argument, from), null, null);
        case "resume", StartSpec.TABLE -> new Start(kind, null, null, argument, null);
        case "last" -> new Start(kind, null, null, null, number(argument, from));
        default -> throw notUnderstood(from);
      };
    }

    private static Long number(String text, String from) {
      try {
        long value = Long.parseLong(text);
        if (value >= 0) {
          return value;
        }
      } catch (NumberFormatException e) {
        throw notUnderstood(from);
      }
      throw notUnderstood(from);
    }

    private static StreamException notUnderstood(String from) {
      return new StreamException(
          ErrorCode.INVALID_START_OFFSET,
          "from is '"
              + shown(from)
              + "', expected earliest, latest, an offset, timestamp:<ms since 1970>,"
              + " resume:<token>, last:<records> or table");
    }
  }

  private static void requireKnown(Map<String, List<String>> parameters) {
    if (parameters.containsKey("group")) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a subscription by URL cannot join a group; connect to /v1/stream and subscribe with a"
              + " 'group'");
    }
    parameters.forEach(
        (name, values) -> {
          if (!PARAMETERS.contains(name) || values.size() != 1) {
            throw new StreamException(
                ErrorCode.INVALID_REQUEST,
                "the query has "
                    + (PARAMETERS.contains(name) ? "more than one '" : "an unknown '")
                    + shown(name)
                    + "'; known are from, partitions, onSlow, onOutOfRange, isolation, decode,"
                    + " schemaVersion, where, select, heartbeatMs, tokens and maxMessageBytes,"
                    + " each once");
          }
        });
  }

  private static String value(Map<String, List<String>> parameters, String name, String otherwise) {
    List<String> values = parameters.get(name);
    return values == null ? otherwise : values.get(0);
  }

  private static List<Integer> partitions(String text) {
    List<Integer> partitions = new ArrayList<>();
    for (String word : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      try {
        partitions.add(Integer.parseUnsignedInt(word));
      } catch (NumberFormatException e) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "partitions is '" + shown(text) + "', expected comma-separated numbers",
            e);
      }
      if (partitions.size() > MAX_PARTITIONS_NAMED) {
        throw new StreamException(
            ErrorCode.LIMIT_EXCEEDED,
            "more than " + MAX_PARTITIONS_NAMED + " partitions in the URL");
      }
    }
    return partitions;
  }

  private static String shown(String text) {
    String cut = text.length() > 60 ? text.substring(0, 60) + "..." : text;
    return cut.replaceAll("[^\\x20-\\x7e]", "?");
  }
}
