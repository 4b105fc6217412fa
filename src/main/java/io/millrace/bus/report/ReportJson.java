package io.millrace.bus.report;

import io.millrace.diagnosis.Resource;
import io.millrace.model.access.ResourceType;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The parts of JSON that several reports have. */
final class ReportJson {
  private ReportJson() {}

  static <T> JsonArray array(List<T> values, Function<T, ?> encode) {
    return new JsonArray(values.stream().map(encode).toList());
  }

  static <T> List<T> list(JsonArray objects, Function<JsonObject, T> decode) {
    return objects.stream().map(JsonObject.class::cast).map(decode).toList();
  }

  static <T> JsonObject object(Map<String, T> values, Function<T, JsonObject> encode) {
    JsonObject json = new JsonObject();
    values.forEach((name, value) -> json.put(name, encode.apply(value)));
    return json;
  }

  static <T> Map<String, T> map(JsonObject objects, Function<JsonObject, T> decode) {
    Map<String, T> values = new LinkedHashMap<>();
    objects
        .fieldNames()
        .forEach(name -> values.put(name, decode.apply(objects.getJsonObject(name))));
    return values;
  }

  /** Each as {@code TOPIC flights}. */
  static JsonArray ofResources(List<Resource> resources) {
    return array(resources, each -> each.type().name() + " " + each.name());
  }

  static List<Resource> resources(JsonArray json) {
    return json.stream()
        .map(each -> ((String) each).split(" ", 2))
        .map(each -> new Resource(ResourceType.valueOf(each[0]), each[1]))
        .toList();
  }
}
