package beside;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A request, an answer or a part of one: values by the names that Kafka's schemas give them. */
final class Fields extends LinkedHashMap<String, Object> {

  static Fields of(Object... namesAndValues) {
    return new Fields().with(namesAndValues);
  }

  /** A copy with these values. */
  Fields with(Object... namesAndValues) {
    Fields copy = new Fields();
    copy.putAll(this);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      copy.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return copy;
  }

  long number(String name) {
    return ((Number) get(name)).longValue();
  }

  /** The entries of a list; none if it is missing or null. */
  @SuppressWarnings("unchecked")
  List<Fields> list(String name) {
    return get(name) == null ? List.of() : (List<Fields>) get(name);
  }

  Fields first(String name) {
    return list(name).get(0);
  }

  /** Whether a field of this name has this value, at any depth. */
  boolean has(String name, Object value) {
    return has(this, name, String.valueOf(value));
  }

  private static boolean has(Object part, String name, String value) {
    if (part instanceof Map<?, ?> fields) {
      return (fields.containsKey(name) && String.valueOf(fields.get(name)).equals(value))
          || fields.values().stream().anyMatch(each -> has(each, name, value));
    }
    return part instanceof List<?> entries && entries.stream().anyMatch(each -> has(each, name, value));
  }

  boolean isOk() {
    return "NONE".equals(get("error_code"));
  }
}
