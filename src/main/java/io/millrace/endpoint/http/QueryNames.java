package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names of the query parameters that a route obeys. A parameter that is one of them misspelt,
 * or that asks for a condition, filter or position which the route lacks, is refused. Others pass,
 * such as those that defeat caches.
 */
final class QueryNames {
  private static final List<String> NEVER_IGNORED =
      List.of(
          "ifKeyOffset",
          "ifEndOffset",
          "where",
          "filter",
          "select",
          "match",
          "key",
          "partition",
          "partitions",
          "offset",
          "from",
          "start",
          "before",
          "encode",
          "schemaId");

  static final QueryNames NONE = new QueryNames();

  private final List<String> obeyed;
  private final Set<String> meaningful;

  QueryNames(String... obeyed) {
    this.obeyed = List.of(obeyed);
    this.meaningful =
        Stream.concat(NEVER_IGNORED.stream(), this.obeyed.stream())
            .map(QueryNames::folded)
            .collect(Collectors.toSet());
  }

  /**
   * @throws StreamException INVALID_REQUEST if the route would ignore a parameter that matters
   */
  void check(RoutingContext context) {
    for (String name : context.queryParams().names()) {
      // Vert.x finds a parameter in any case.
      if (obeyed.stream().noneMatch(name::equalsIgnoreCase) && meaningful.contains(folded(name))) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "the parameter '%s' has no effect here, so nothing was done; this request takes %s"
                .formatted(name, obeyed.isEmpty() ? "no parameters" : String.join(", ", obeyed)));
      }
    }
  }

  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }
}
