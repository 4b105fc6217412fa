package io.millrace.endpoint.http;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The header {@code Idempotency-Key}, which gives a write a message id. Where it cannot be checked,
 * the write is stored as without it, and the reply and {@code why} say so.
 */
final class IdempotencyKeys {
  static final String HEADER = "Idempotency-Key";

  /** The member of a reply, and the entry of a request's context. */
  private static final String CHECKED = "idempotencyChecked";

  private IdempotencyKeys() {}

  /** Whether a write has a key that its topic checks. */
  static boolean areChecked(RoutingContext context, SessionLoop loop, TopicImage topic) {
    if (!context.request().headers().contains(HEADER)) {
      return false;
    }
    boolean hasWindow =
        topic.settings().get(TopicSettings.MESSAGE_ID_WINDOW_MS) > 0
            || AutomaticIdWindow.isDue(topic.settings());
    context.put(CHECKED, hasWindow);
    if (!hasWindow) {
      loop.services().journal().refusals().uncheckedIds().onWrite(topic.name().value());
    }
    return hasWindow;
  }

  /** Refuses a transaction that relies on the header, since only its commit id stops a repeat. */
  static void requireCommitId(RoutingContext context, ProduceTransaction transaction) {
    String commitId = transaction.getCommitId();
    if (context.request().headers().contains(HEADER) && (commitId == null || commitId.isEmpty())) {
      throw IgnoredInputs.refusal(
          HEADER, "in a transaction", "give it a transactionalId and a commitId");
    }
  }

  /** The write with its request's key. It waits for all in-sync replicas, whatever its acks are. */
  static ProduceWithId withId(
      HttpServerRequest request,
      ProduceRecords write,
      @Nullable Long keyOffset,
      @Nullable Long endOffset) {
    return new ProduceWithId(
        0L,
        write.getTopic(),
        id(request.headers().getAll(HEADER)),
        write.getRecords(),
        keyOffset,
        endOffset,
        write.getTimeoutMs());
  }

  /** Some senders put the key in quotes, as a structured field, and others do not. */
  private static String id(List<String> values) {
    // Each character of a header is one byte.
    String id =
        new String(values.get(0).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    if (values.stream().distinct().count() > 1 || id.indexOf('\uFFFD') >= 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "expected one " + HEADER + " in UTF-8; nothing was written");
    }
    boolean isQuoted = id.length() > 1 && id.startsWith("\"") && id.endsWith("\"");
    return isQuoted ? id.substring(1, id.length() - 1) : id;
  }

  /** Tells the sender of a key whether it was checked. A transaction's key never is. */
  static JsonObject describe(RoutingContext context, JsonObject reply) {
    return context.request().headers().contains(HEADER)
        ? reply.put(CHECKED, context.get(CHECKED, false))
        : reply;
  }
}
