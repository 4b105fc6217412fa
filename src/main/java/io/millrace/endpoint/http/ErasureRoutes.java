package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.ErasureAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.PrefixErasure;
import io.millrace.endpoint.session.write.ErasedKeys;
import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The routes that erase records, and that tell the status of an erasure. The key is in the body, so
 * that no proxy logs it. So is the id, which grows with the number of partitions.
 *
 * <p>Threading: one event loop.
 */
final class ErasureRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(2 << 20, "of a request about an erasure");

  private final SessionLoop loop;
  private final RequestBodies bodies;

  ErasureRoutes(SessionLoop loop, RequestBodies bodies) {
    this.loop = loop;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/topics/:topic/erasures")
        .on(HttpMethod.POST, PrefixErasure.NEEDS, bodies.json(LIMIT), this::erase)
        .end();
    resources
        .at("/v1/topics/:topic/erasures/status")
        .on(HttpMethod.POST, ErasureAdmin.TO_DESCRIBE, bodies.json(LIMIT), this::describe)
        .end();
  }

  private void erase(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    String name = context.pathParam("topic");
    String text = body.has("prefix") ? body.requiredText("prefix") : null;
    String base64 = body.has("prefixBase64") ? body.requiredText("prefixBase64") : null;
    boolean isDryRun = body.bool("dryRun", false);
    String given = text == null ? base64 : text;
    if (given == null && !isDryRun) {
      answer(context, erase(new ErasureAdmin(loop.admin(), access), name, body));
      return;
    } else if (given == null || (text != null && base64 != null)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected one of \"prefix\" and \"prefixBase64\", which \"dryRun\" needs");
    }
    body.refuseOthers();
    PrefixErasure erasure =
        new PrefixErasure(
            loop, access, name, key(given, text == null), () -> !context.response().closed());
    if (isDryRun) {
      JsonReply.answer(
          context,
          erasure
              .preview()
              .map(
                  size ->
                      JsonObject.of(
                          "keys", JsonReply.number(size.keys()),
                          "records", JsonReply.number(size.records()))));
    } else {
      answer(context, erasure.erase());
    }
  }

  private static void answer(RoutingContext context, Future<ErasureReceipt> receipt) {
    JsonReply.answer(context, receipt.map(done -> new JsonObject(done.toJson())));
  }

  private Future<ErasureReceipt> erase(ErasureAdmin admin, String name, JsonMembers body) {
    String text = body.has("key") ? body.requiredText("key") : null;
    String base64 = body.has("keyBase64") ? body.requiredText("keyBase64") : null;
    int partition = body.has("partition") ? (int) body.natural("partition", Integer.MAX_VALUE) : -1;
    long offset = body.has("offset") ? body.natural("offset", Long.MAX_VALUE) : -1;
    body.refuseOthers();
    String given = text == null ? base64 : text;
    if (given == null && partition >= 0 && offset >= 0) {
      return admin.eraseRecord(name, partition, offset, loop.decompressionBudgetBytes());
    } else if (given == null || partition >= 0 || offset >= 0 || (text != null && base64 != null)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected a body with \"key\", with \"keyBase64\", or with \"partition\" and \"offset\"");
    }
    boolean isExact = text == null;
    ByteBuffer key = key(given, isExact);
    return admin.eraseKey(name, topic -> ErasedKeys.formsOf(loop, topic, key, isExact));
  }

  private static ByteBuffer key(String text, boolean isBase64) {
    try {
      return ByteBuffer.wrap(
          isBase64 ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the key or prefix is not Base64: " + e.getMessage(), e);
    }
  }

  private void describe(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    String id = body.text("id", "");
    boolean rewritesNow = body.bool("rewriteNow", false);
    body.refuseOthers();
    JsonReply.answer(
        context,
        new ErasureAdmin(loop.admin(), access)
            .describe(context.pathParam("topic"), id, rewritesNow)
            .map(status -> new JsonObject(status.toJson())));
  }
}
