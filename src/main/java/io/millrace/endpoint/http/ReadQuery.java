package io.millrace.endpoint.http;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.OptionalLong;
import java.util.function.IntConsumer;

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
    int schemaVersion,
    Query filter) {
  static final int MAX_WAIT_MS = 30_000;
  private static final int DEFAULT_RECORDS = 100;
  private static final int MAX_RECORDS = 10_000;

  /**
   * @throws StreamException if a parameter is invalid, or there is no such topic or partition
   */
  static ReadQuery of(RoutingContext context, ClientAccess access, int schemaVersion) {
    HttpServerRequest request = context.request();
    TopicImage topic = TopicRoutes.topic(context, Operation.READ, access);
    return new ReadQuery(
        topic,
        Topics.requirePartition(topic, number(request, "partition", 0, Integer.MAX_VALUE)),
        offset(request.getParam("offset", "earliest")),
        number(request, "max", DEFAULT_RECORDS, MAX_RECORDS),
        number(request, "waitMs", 0, MAX_WAIT_MS),
        Isolation.parse(request.getParam("isolation", "committed")),
        ReaderVersions.decodes(request::getParam),
        schemaVersion,
        filter(request, access, topic).readingAs(schemaVersion));
  }

  /** Handles a request once the number of its {@code schemaVersion} is known. */
  static void withSchemaVersion(
      RoutingContext context, ClientAccess access, SessionLoop loop, IntConsumer handler) {
    TopicImage topic = TopicRoutes.topic(context, Operation.READ, access);
    ReaderVersions.resolve(loop, topic.name(), ReaderVersions.askedBy(context.request()::getParam))
        .map(
            number -> {
              handler.accept(number);
              return number;
            })
        .onFailure(context::fail);
  }

  /** The parameters {@code where} and {@code select}, within the limits of the client's ticket. */
  static Query filter(HttpServerRequest request, ClientAccess access, TopicImage topic) {
    return Query.of(request.getParam("where"), request.getParam("select"))
        .within(access.identity().scopeFor(topic.name().value()));
  }

  private static long offset(String text) {
    return switch (text) {
      case "earliest" -> OffsetsRequest.EARLIEST;
      case "latest" -> OffsetsRequest.LATEST;
      default -> natural(text).orElseThrow(ReadQuery::notAnOffset);
    };
  }

  private static StreamException notAnOffset() {
    return new StreamException(
        ErrorCode.INVALID_START_OFFSET,
        "offset is neither earliest, latest nor a number of 0 or more");
  }

  /** A number from the query; {@code otherwise} if it is missing. */
  static int number(HttpServerRequest request, String name, int otherwise, int max) {
    String text = request.getParam(name);
    if (text == null) {
      return otherwise;
    }
    long value = natural(text).orElse(Long.MAX_VALUE);
    if (value > max) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, name + " is not a number from 0 to " + max);
    }
    return (int) value;
  }

  /** The number of 0 or more that a text is; empty if it is none. */
  static OptionalLong natural(String text) {
    try {
      long number = Long.parseLong(text);
      return number < 0 ? OptionalLong.empty() : OptionalLong.of(number);
    } catch (NumberFormatException notANumber) {
      return OptionalLong.empty();
    }
  }
}
