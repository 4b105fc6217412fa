package io.millrace.endpoint.http;

import io.millrace.diagnosis.Refusals;
import io.millrace.endpoint.HttpPeer;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The invalid events of one request. Shippers drop a refused batch and pages never see the
 * response, so the log and {@code why} report both refused and skipped events.
 *
 * <p>Threading: the request's event loop.
 */
final class RejectedEvents {
  /** Each skipped event costs an exception on the event loop. */
  private static final int MAX_SKIPPED = 10_000;

  private static final Set<Integer> FINAL_STATUSES = Set.of(400, 413, 415);
  private static final String KEY = "rejectedEvents";

  private boolean skips;
  private boolean isPassedOn;
  private int count;
  private @Nullable StreamException first;

  private RejectedEvents() {}

  /** Follows a request from before its body is read, and reports when it is answered. */
  static void watch(RoutingContext context, Refusals refusals) {
    RejectedEvents rejected = new RejectedEvents();
    String topic = context.pathParam("topic");
    context.put(KEY, rejected);
    context.addHeadersEndHandler(sent -> rejected.report(context, topic, refusals));
    rejected.skips =
        switch (context.request().getParam("onInvalid", "fail")) {
          case "fail" -> false;
          case "skip" -> true;
          default ->
              throw StreamException.ofPublic(
                  ErrorCode.INVALID_REQUEST, "onInvalid must be fail or skip");
        };
  }

  static RejectedEvents of(RoutingContext context) {
    return context.get(KEY);
  }

  /** Adds the number of skipped events to a reply, if its request has {@code onInvalid=skip}. */
  static JsonObject describe(RoutingContext context, JsonObject reply) {
    RejectedEvents rejected = context.get(KEY);
    if (rejected == null || !rejected.skips) {
      return reply;
    }
    reply.put("rejected", rejected.count);
    return rejected.first == null
        ? reply
        : reply.put("rejectedReason", rejected.first.getMessage());
  }

  boolean skips() {
    return skips;
  }

  /**
   * Counts an invalid event.
   *
   * @throws StreamException if the whole request fails for it
   */
  void add(StreamException refusal) {
    if (!skips) {
      throw refusal;
    } else if (first == null) {
      first = refusal;
    } else if (count == MAX_SKIPPED) {
      StreamException many =
          first.reworded(
              text ->
                  "the body has more than %s invalid events, such as: %s"
                      .formatted(MAX_SKIPPED, text));
      throw new StreamException(
          ErrorCode.INVALID_RECORD, String.valueOf(many.getMessage()), many.publicReason(), first);
    }
    count++;
  }

  /** Notes that a session has the valid events. It reports their refusal itself. */
  void onPassedOn() {
    isPassedOn = true;
  }

  private void report(RoutingContext context, String topic, Refusals refusals) {
    String text;
    if (!context.failed() && first != null) {
      text =
          "skipped %s of a request's events (onInvalid=skip): %s"
              .formatted(count, first.publicReason().text());
    } else if (!isPassedOn
        && FINAL_STATUSES.contains(context.response().getStatusCode())
        && context.failure() instanceof StreamException refusal) {
      text = "all events of a request were refused: " + refusal.publicReason().text();
    } else {
      return;
    }
    if (TopicName.isValid(topic)) {
      refusals.onRecords(
          "",
          HttpPeer.of(context).address(),
          topic,
          ErrorCode.INVALID_RECORD,
          new PublicReason(text));
    }
  }
}
