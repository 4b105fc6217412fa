package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The members of a body that is one JSON object or empty; each member is read once. */
final class JsonMembers {
  private final Map<String, Object> left;
  private final Set<String> known = new TreeSet<>();
  private final Set<String> parameters;

  private JsonMembers(Map<String, Object> members, Set<String> parameters) {
    this.parameters = parameters;
    this.left = members;
  }

  static JsonMembers of(RoutingContext context) {
    ByteBuf body = BodyReader.bytes(context);
    if (!body.isReadable()) {
      return new JsonMembers(new HashMap<>(), context.queryParams().names());
    }
    try {
      Object value = Buffer.buffer(ByteBufUtil.getBytes(body)).toJsonValue();
      if (value instanceof JsonObject object) {
        return new JsonMembers(new HashMap<>(object.getMap()), context.queryParams().names());
      }
    } catch (RuntimeException e) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the body is not JSON", e);
    }
    throw new StreamException(ErrorCode.INVALID_REQUEST, "the body is not a JSON object");
  }

  private @Nullable Object take(String name) {
    known.add(name);
    return left.remove(name);
  }

  boolean has(String name) {
    known.add(name);
    return left.containsKey(name);
  }

  /** A text, or a number as it is written. */
  String text(String name, String otherwise) {
    Object value = take(name);
    if (value == null) {
      return otherwise;
    }
    if (value instanceof String || value instanceof Number) {
      return value.toString();
    }
    throw mistyped(name, "a text");
  }

  /** As {@link #text}, for a member that must be there, and not be null. */
  String requiredText(String name) {
    if (left.get(name) == null) {
      throw mistyped(name, "a text");
    }
    return text(name, "");
  }

  /** An array of strings; empty if it is missing. */
  List<String> optionalList(String name) {
    return has(name) ? list(name) : List.of();
  }

  /** An array of strings. */
  List<String> list(String name) {
    if (take(name) instanceof List<?> all
        && all.stream().allMatch(each -> each instanceof String)) {
      return all.stream().map(String::valueOf).toList();
    }
    throw mistyped(name, "an array of strings");
  }

  /** An object of objects, which is not empty. */
  Map<String, JsonMembers> objects(String name) {
    if (!(take(name) instanceof Map<?, ?> all)
        || all.isEmpty()
        || !all.values().stream().allMatch(each -> each instanceof Map)) {
      throw mistyped(name, "an object with one or more objects");
    }
    Map<String, JsonMembers> objects = new HashMap<>();
    all.forEach(
        (key, object) -> {
          Map<String, Object> members = new HashMap<>();
          ((Map<?, ?>) object).forEach((member, value) -> members.put((String) member, value));
          objects.put((String) key, new JsonMembers(members, Set.of()));
        });
    return objects;
  }

  /** An array of any values. */
  List<?> array(String name) {
    if (take(name) instanceof List<?> all) {
      return all;
    }
    throw mistyped(name, "an array");
  }

  int integer(String name, int otherwise) {
    return typed(name, Integer.class, otherwise, "a number");
  }

  /** A whole number from 0 to {@code max} that must be there, as a number or a text. */
  long natural(String name, long max) {
    String text = text(name, "");
    if (!text.matches("\\d{1,18}") || Long.parseLong(text) > max) {
      throw mistyped(name, "a whole number of 0 or more");
    }
    return Long.parseLong(text);
  }

  boolean bool(String name, boolean otherwise) {
    return typed(name, Boolean.class, otherwise, "true or false");
  }

  /** Empty if it is absent or null. */
  Optional<Boolean> bool(String name) {
    boolean isGiven = left.get(name) != null;
    return Optional.of(bool(name, false)).filter(value -> isGiven);
  }

  private <T> T typed(String name, Class<T> type, T otherwise, String expected) {
    Object value = take(name);
    if (value != null && !type.isInstance(value)) {
      throw mistyped(name, expected);
    }
    return value == null ? otherwise : type.cast(value);
  }

  /** An object of settings; null resets one to its default, as an empty string does. */
  Map<String, String> texts(String name) {
    Object value = take(name);
    if (value == null) {
      return new HashMap<>();
    }
    if (!(value instanceof Map<?, ?> entries)) {
      throw mistyped(name, "an object of strings");
    }
    Map<String, String> texts = new HashMap<>();
    entries.forEach((key, text) -> texts.put(String.valueOf(key), setting(name, text)));
    return texts;
  }

  /**
   * As {@link #texts}, but an empty text, as of an unset shell variable, does not pass for null.
   */
  Map<String, String> nonEmptyTexts(String name) {
    if (left.get(name) instanceof Map<?, ?> entries && entries.containsValue("")) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, "\"" + name + "\" has an empty value; null removes a value");
    }
    return texts(name);
  }

  private static String setting(String name, @Nullable Object value) {
    if (value == null) {
      return "";
    }
    if (value instanceof String || value instanceof Number || value instanceof Boolean) {
      return value.toString();
    }
    throw mistyped(name, "an object of strings");
  }

  /** Refuses members that nothing has asked for, and known ones that are in the query. */
  void refuseOthers() {
    for (String name : parameters) {
      // A dry run that has come this far is switched off.
      if (!IgnoredInputs.isDryRun(name)
          && known.stream().anyMatch(member -> IgnoredInputs.resembles(name, member))) {
        throw IgnoredInputs.refusal(name, "in the query", "it belongs in the body");
      }
    }
    if (!left.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the body has a member '"
              + left.keySet().iterator().next()
              + "' that is not known; known are "
              + String.join(", ", known));
    }
  }

  private static StreamException mistyped(String name, String expected) {
    return new StreamException(ErrorCode.INVALID_REQUEST, "\"" + name + "\" is not " + expected);
  }

  /** The members of an object; null if it is absent. */
  @Nullable JsonMembers object(String name) {
    Object value = take(name);
    if (value == null) {
      return null;
    } else if (!(value instanceof Map<?, ?> given)) {
      throw mistyped(name, "an object");
    } else {
      Map<String, Object> members = new HashMap<>();
      given.forEach((key, member) -> members.put(String.valueOf(key), member));
      return new JsonMembers(members, Set.of());
    }
  }
}
