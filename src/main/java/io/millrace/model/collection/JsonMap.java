package io.millrace.model.collection;

import java.util.LinkedHashMap;
import java.util.Map;

/** The members of a JSON object in their order, for packages that know no JSON library. */
public final class JsonMap {
  private JsonMap() {}

  public static Map<String, Object> of(Object... namesAndValues) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      members.put(namesAndValues[i].toString(), namesAndValues[i + 1]);
    }
    return members;
  }
}
