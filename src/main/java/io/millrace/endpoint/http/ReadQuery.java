package io.millrace.endpoint.http;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ContentDecoder;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;

/**
 * The parameters of a read: {@code
 * ?partition=0&offset=earliest&max=100&waitMs=0&isolation=committed&decode=none&where=&select=}.
 *
 * @param offset 0 or more, or {@link OffsetsRequest#EARLIEST} or {@link OffsetsRequest#LATEST}
 */
record ReadQuery(
    TopicImage topic,
    PartitionId partition,
    long offset,
    int maxRecords,
    int waitMs,
    Isolation isolation,
    boolean decodesSchemas,
    Query filter) {
  static final int MAX_WAIT_MS = 30_000;
  private static final int DEFAULT_RECORDS = 100;
  private static final int MAX_RECORDS = 10_000;

  /**
   * @throws StreamException if a parameter is invalid, or there is no such topic or partition
   */
  static ReadQuery of(RoutingContext context, ClientAccess access) {
    HttpServerRequest request = context.request();
    TopicImage topic = TopicRoutes.topic(context, Operation.READ, access);
    return new ReadQuery(
        topic,
        Topics.requirePartition(topic, number(request, "partition", 0, Integer.MAX_VALUE)),
        offset(request.getParam("offset", "earliest")),
        number(request, "max", DEFAULT_RECORDS, MAX_RECORDS),
        number(request, "waitMs", 0, MAX_WAIT_MS),
        Isolation.parse(request.getParam("isolation", "committed")),
        ContentDecoder.isAsked("decode", request.getParam("decode")),
        filter(request, access));
  }

  /** The parameters {@code where} and {@code select}, within the limits of the client's ticket. */
  static Query filter(HttpServerRequest request, ClientAccess access) {
    return Query.of(request.getParam("where"), request.getParam("select"))
        .within(access.identity().scope());
  }

  private static long offset(String text) {
    try {
      return switch (text) {
        case "earliest" -> OffsetsRequest.EARLIEST;
        case "latest" -> OffsetsRequest.LATEST;
        default -> {
          long offset = Long.parseLong(text);
          if (offset < 0) {
            throw new NumberFormatException("negative");
          }
          yield offset;
        }
      };
    } catch (NumberFormatException e) {
      throw new StreamException(
          ErrorCode.INVALID_START_OFFSET,
          "offset is neither earliest, latest nor a number of 0 or more",
          e);
    }
  }

  /** A number from the query; {@code otherwise} if it is missing. */
  static int number(HttpServerRequest request, String name, int otherwise, int max) {
    String text = request.getParam(name);
    try {
      int value = text == null ? otherwise : Integer.parseInt(text);
      if (text == null || (value >= 0 && value <= max)) {
        return value;
      }
    } catch (NumberFormatException e) {
      throw outOfRange(name, max);
    }
    throw outOfRange(name, max);
  }

  private static StreamException outOfRange(String name, int max) {
    return new StreamException(
        ErrorCode.INVALID_REQUEST, name + " is not a number from 0 to " + max);
  }
}
