package io.millrace.endpoint.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.RegistryAccess;
import io.millrace.endpoint.http.ErrorBody;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.schema.SchemaMemoryException;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;

/** The responses of the registry, in the media type that the client asks for. */
final class SchemaResponse {
  private static final String V1 = "application/vnd.schemaregistry.v1+json";
  private static final List<String> MEDIA_TYPES =
      List.of(V1, "application/vnd.schemaregistry+json", "application/json");

  /** Those of requests, which are JSON in each of them. */
  static final List<String> MEDIA_TYPES_READ =
      List.of(
          V1,
          "application/vnd.schemaregistry+json",
          "application/json",
          "application/octet-stream");

  /** The errors of requests that do not reach the registry. */
  static final ErrorBody ERRORS =
      (status, error) -> error(code(status), String.valueOf(error.getMessage()));

  private SchemaResponse() {}

  /** Refused log-ins and rights have codes with a number of their own. */
  private static int code(int status) {
    return status == 401 || status == 403 ? 100 * status + 1 : status;
  }

  private static JsonObject error(int code, String message) {
    return new JsonObject().put("error_code", code).put("message", message);
  }

  /**
   * Answers a request.
   *
   * @param schemaOnly whether only the text of the schema in the answer is sent, as it is
   */
  static void send(
      RoutingContext context, ClientAccess access, SchemaRoutes.Answer answer, boolean schemaOnly) {
    of(new RegistryCall(RegistryRequest.of(context), access), answer, schemaOnly)
        .onSuccess(reply -> send(context, reply.status(), reply.body()))
        .onFailure(context::fail);
  }

  /** The response to a call; fails with the errors that are not the registry's own. */
  static Future<RegistryAccess.Answer> of(
      RegistryCall call, SchemaRoutes.Answer answer, boolean schemaOnly) {
    Future<JsonNode> answered;
    try {
      answered = answer.to(call);
    } catch (SchemaException e) {
      answered = Future.failedFuture(e);
    }
    return answered
        .compose(call::completed)
        .map(
            body ->
                new RegistryAccess.Answer(
                    200, schemaOnly ? body.path("schema").asText() : body.toString()))
        .recover(failure -> asAnswer(refusal(failure)));
  }

  private static Future<RegistryAccess.Answer> asAnswer(Throwable failure) {
    if (!(failure instanceof SchemaException refused)) {
      return Future.failedFuture(failure);
    }
    JsonObject body = error(refused.error().code(), Objects.requireNonNull(refused.getMessage()));
    return Future.succeededFuture(
        new RegistryAccess.Answer(refused.error().status(), body.encode()));
  }

  private static Throwable refusal(Throwable failure) {
    if (!(failure instanceof SchemaMemoryException lack)) {
      return failure;
    }
    String message = Objects.requireNonNull(lack.getMessage());
    return lack.isRetriable()
        ? new StreamException(ErrorCode.THROTTLED, message)
        : new SchemaException(SchemaError.TOO_LARGE, message);
  }

  private static void send(RoutingContext context, int status, String body) {
    if (!context.response().closed()) {
      context
          .response()
          .setStatusCode(status)
          .putHeader(HttpHeaders.CONTENT_TYPE, mediaType(context))
          .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
          .end(body);
    }
  }

  private static String mediaType(RoutingContext context) {
    String accepted = context.request().getHeader(HttpHeaders.ACCEPT);
    return MEDIA_TYPES.stream()
        .filter(type -> accepted != null && accepted.contains(type))
        .findFirst()
        .orElse(V1);
  }
}
