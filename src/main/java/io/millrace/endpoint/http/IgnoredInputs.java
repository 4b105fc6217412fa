package io.millrace.endpoint.http;

import io.millrace.endpoint.RouteInputs;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import io.millrace.model.config.SimilarNames;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The refusal of inputs that a route would ignore although they matter: one of its parameters
 * misspelt or repeated, or content, a condition, a filter, a position or a dry run where it takes
 * none. Other extras pass, such as those that defeat caches.
 */
final class IgnoredInputs implements RouteInputs.Check {
  private static final BodyLimit LIMIT =
      new BodyLimit(256 * 1024, "of a request that takes no body");

  /** Names that matter on any route, {@link #folded}. */
  private static final Set<String> MEANINGFUL =
      Set.of(
          "key",
          "keys",
          "keyjson",
          "keybase64",
          "keyprefix",
          "value",
          "valuejson",
          "valuebase64",
          "headers",
          "encode",
          "schemaid",
          "schemaversion",
          "where",
          "filter",
          "condition",
          "match",
          "select",
          "fields",
          "topic",
          "topics",
          "group",
          "isolation",
          "from",
          "start",
          "since",
          "after",
          "before",
          "until",
          "timestampms",
          "lastrecords",
          "resumetoken",
          "transactionalid",
          "commitid");

  private static final List<String> PARTS_OF_POSITIONS = List.of("offset", "partition");

  /** The parts of names by which a client may hope to delete only some records. */
  private static final List<String> PARTS_OF_BOUNDS = List.of("before", "until", "upto", "older");

  private static final List<String> PARTS_OF_DRY_RUNS = List.of("dryrun", "validateonly");
  private static final Set<String> NO = Set.of("false", "null", "0", "[]");

  private final BodyReader reader;

  IgnoredInputs(RequestBodies bodies) {
    this.reader = new BodyReader(bodies, LIMIT);
  }

  @Override
  public void readUnusedBody(RoutingContext context, RouteInputs inputs) {
    if (inputs.hasBody() || (inputs.isOpen() && !changes(context.request().method()))) {
      context.next();
    } else {
      reader.handle(context);
    }
  }

  @Override
  public void refuseIgnored(RoutingContext context, RouteInputs inputs) {
    HttpMethod method = context.request().method();
    if (inputs.isOpen() && !changes(method)) {
      return;
    }
    String query = context.request().query();
    if (query != null) {
      checkQuery(method, inputs, context.queryParams());
      checkSemicolons(method, inputs, query);
    }
    ByteBuf body = BodyReader.bytes(context);
    if (!inputs.hasBody() && body.isReadable()) {
      checkBody(method, inputs, body.toString(StandardCharsets.UTF_8).strip());
    }
  }

  private static boolean changes(HttpMethod method) {
    return !method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD);
  }

  private static void checkQuery(HttpMethod method, RouteInputs inputs, MultiMap query) {
    for (Map.Entry<String, String> given : query) {
      String name = given.getKey();
      // Vert.x finds a parameter in any case.
      if (inputs.parameters().stream().noneMatch(name::equalsIgnoreCase)) {
        checkUnused(method, inputs, name, given.getValue(), "in the query");
      } else if (!inputs.areRepeatable() && !given.getValue().equals(query.get(name))) {
        throw StreamException.ofPublic(
            ErrorCode.INVALID_REQUEST,
            "the parameter '%s' has several values, so nothing was done; give it once"
                .formatted(name));
      }
    }
  }

  /** A semicolon is part of a value, but some clients separate parameters with it. */
  private static void checkSemicolons(HttpMethod method, RouteInputs inputs, String query) {
    String[] pieces = query.split(";", -1);
    for (int at = 1; at < pieces.length; at++) {
      String[] pair = pieces[at].split("&", 2)[0].split("=", 2);
      if (pair.length == 2) {
        checkUnused(
            method,
            inputs,
            pair[0],
            pair[1],
            "after a ; (write & between parameters, and %3B in a value)");
      }
    }
  }

  /** Checks a body that no handler reads, as JSON or else as a form. */
  static void checkBody(HttpMethod method, RouteInputs inputs, String body) {
    Object members;
    try {
      members =
          body.startsWith("{") || body.startsWith("[")
              ? Json.decodeValue(body)
              : new QueryStringDecoder(body, false).parameters();
    } catch (DecodeException | IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "this request takes no body, and its body cannot be read, so nothing was done",
          e);
    }
    checkMembers(method, inputs, members);
  }

  private static void checkMembers(HttpMethod method, RouteInputs inputs, @Nullable Object json) {
    if (json instanceof JsonObject object) {
      checkMembers(method, inputs, object.getMap());
    } else if (json instanceof Map<?, ?> members) {
      members.forEach(
          (name, value) -> {
            Object only = value instanceof List<?> list && list.size() == 1 ? list.get(0) : value;
            checkUnused(method, inputs, String.valueOf(name), only, "in the body");
            checkMembers(method, inputs, value);
          });
    } else if (json instanceof Iterable<?> elements) {
      elements.forEach(element -> checkMembers(method, inputs, element));
    }
  }

  private static void checkUnused(
      HttpMethod method, RouteInputs inputs, String name, @Nullable Object value, String place) {
    String word = folded(name);
    if (changes(method) && isDryRun(name) && !NO.contains(String.valueOf(value))) {
      throw refusal(
          name,
          place,
          "for a dry run see GET /v1/topics/{topic}/deletion-preview, a GET of a drain or forget, \"dryRun\" in the body of a split, or \"validateOnly\" in the body of a PATCH");
    }
    boolean matters =
        MEANINGFUL.contains(word)
            || hasPart(word, PARTS_OF_POSITIONS)
            || (method.equals(HttpMethod.DELETE) && hasPart(word, PARTS_OF_BOUNDS))
            || inputs.parameters().stream().anyMatch(known -> resembles(name, known));
    if (matters && !inputs.isOpen()) {
      throw refusal(
          name,
          place,
          "the query of this request takes "
              + (inputs.parameters().isEmpty()
                  ? "no parameters"
                  : String.join(", ", inputs.parameters())));
    }
  }

  static boolean isDryRun(String name) {
    return hasPart(folded(name), PARTS_OF_DRY_RUNS);
  }

  private static boolean hasPart(String word, List<String> parts) {
    return parts.stream().anyMatch(word::contains);
  }

  /** Whether a name is a known one in another style, with one wrong letter, or with two swapped. */
  static boolean resembles(String name, String known) {
    String typed = folded(name);
    String meant = folded(known);
    if (meant.length() < 4 || Math.abs(typed.length() - meant.length()) > 1) {
      return typed.equals(meant);
    }
    boolean hasSameLetters =
        Arrays.equals(typed.chars().sorted().toArray(), meant.chars().sorted().toArray());
    return SimilarNames.edits(typed, meant) <= (hasSameLetters ? 2 : 1);
  }

  /** The letters of a name in lower case, without an index such as that of {@code where[owner]}. */
  private static String folded(String name) {
    StringBuilder letters = new StringBuilder();
    name.chars()
        .takeWhile(sign -> sign != '[')
        .filter(Character::isLetterOrDigit)
        .map(Character::toLowerCase)
        .forEach(letters::appendCodePoint);
    return letters.toString();
  }

  static StreamException refusal(String name, String place, String advice) {
    String mistake = "'%s' has no effect %s, so nothing was done".formatted(name, place);
    return new StreamException(
        ErrorCode.INVALID_REQUEST, mistake + "; " + advice, new PublicReason(mistake), null);
  }
}
