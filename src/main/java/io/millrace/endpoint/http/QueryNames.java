package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names of the query parameters that a route obeys. A parameter that is one of them misspelt,
 * or that asks for a condition, filter or position which the route lacks, is refused. Others pass,
 * such as those that defeat caches. No DELETE obeys its body, so the names in that are held to the
 * same rule.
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

  /** The parts of names by which a client may hope to delete only some records. */
  private static final Pattern BOUND = Pattern.compile("before|until|upto|older|offset|partition");

  /** A word that names a member of JSON or a field of a form. */
  private static final Pattern MEMBER = Pattern.compile("(?<![\\w-])([\\w-]{1,64}+)\"?\\s*+[:=]");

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
    boolean deletes = context.request().method().equals(HttpMethod.DELETE);
    if (deletes) {
      checkBodyOfDeletion(BodyReader.bytes(context).toString(StandardCharsets.UTF_8));
    }
    for (String name : context.queryParams().names()) {
      // Vert.x finds a parameter in any case.
      if (obeyed.stream().noneMatch(name::equalsIgnoreCase) && matters(name, deletes)) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "the parameter '%s' has no effect here, so nothing was done; this request takes %s"
                .formatted(name, obeyed.isEmpty() ? "no parameters" : String.join(", ", obeyed)));
      }
    }
  }

  void checkBodyOfDeletion(String body) {
    for (Matcher member = MEMBER.matcher(body); member.find(); ) {
      if (matters(member.group(1), true)) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "'%s' has no effect in the body of a DELETE, so nothing was deleted"
                .formatted(member.group(1)));
      }
    }
  }

  private boolean matters(String name, boolean deletes) {
    return meaningful.contains(folded(name)) || (deletes && BOUND.matcher(folded(name)).find());
  }

  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }
}
