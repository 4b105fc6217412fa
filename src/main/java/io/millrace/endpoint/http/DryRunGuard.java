package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The refusal of changes that ask for a dry run where no route looks for that: in the query, or in
 * the body of a request that takes none. They would otherwise be carried out.
 */
final class DryRunGuard {
  private static final BodyLimit LIMIT =
      new BodyLimit(256 * 1024, "of a request that takes no body");
  private static final String NAMES = "(?i)(dry[-_]?run|validate[-_]?only)";
  private static final Pattern IN_QUERY = Pattern.compile("(^|&)" + NAMES + "(?!=false)(=|&|$)");
  private static final Pattern IN_BODY =
      Pattern.compile(NAMES + "\"?\\s*+[:=][\\s\"\\[]*+(?!false|null|0|\\])");
  private static final Pattern POST_WITHOUT_BODY =
      Pattern.compile("/v1/cluster/(rebalance|brokers/[^/]+/(drain|forget))/?");
  private static final Set<HttpMethod> CHANGING =
      Set.of(HttpMethod.POST, HttpMethod.PUT, HttpMethod.PATCH, HttpMethod.DELETE);

  private DryRunGuard() {}

  /** Its routes name no method, or the router would answer unknown paths with 405. */
  static void mount(Router router, RequestBodies bodies) {
    BodyReader reader = new BodyReader(bodies, LIMIT);
    router
        .route()
        .handler(
            context -> {
              if (takesNoBody(context)) {
                reader.handle(context);
              } else {
                context.next();
              }
            });
    router.route().handler(DryRunGuard::check);
  }

  private static boolean takesNoBody(RoutingContext context) {
    HttpMethod method = context.request().method();
    return method.equals(HttpMethod.DELETE)
        || (method.equals(HttpMethod.POST)
            && POST_WITHOUT_BODY.matcher(context.normalizedPath()).matches());
  }

  private static void check(RoutingContext context) {
    if (CHANGING.contains(context.request().method()) && asksForDryRun(context)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a dry run cannot be asked for in the query or in this body, so nothing was changed; see"
              + " GET /v1/topics/{topic}/deletion-preview, a GET of a drain or forget, or \"validateOnly\" in the body of a PATCH");
    }
    context.next();
  }

  private static boolean asksForDryRun(RoutingContext context) {
    String query = context.request().query();
    String body = BodyReader.bytes(context).toString(StandardCharsets.UTF_8);
    return (query != null && IN_QUERY.matcher(query).find())
        || (!body.isEmpty() && IN_BODY.matcher(body).find());
  }
}
