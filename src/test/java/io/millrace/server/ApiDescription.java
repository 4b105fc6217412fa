package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** An OpenAPI description whose objects are closed, so that a member which it lacks is an error. */
final class ApiDescription {
  static final ObjectMapper JSON = new ObjectMapper();
  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

  private final JsonNode root;

  /** A method of a path, with its Operation Object. */
  record Route(String method, String path, JsonNode json) {
    String id() {
      return json.get("operationId").asText();
    }

    JsonNode body() {
      return json.at("/requestBody/content/application~1json");
    }
  }

  ApiDescription(String yaml) {
    root = JSON.valueToTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
    close(root);
  }

  private void close(JsonNode node) {
    assertThat(resolve(node).isMissingNode()).as("the target of %s is missing", node).isFalse();
    node.forEach(this::close);
    if (node.has("properties")) {
      ((ObjectNode) node).put("additionalProperties", false);
    }
  }

  JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? root.at(node.get("$ref").asText().substring(1)) : node;
  }

  List<Route> routes() {
    List<Route> routes = new ArrayList<>();
    for (var path : root.get("paths").properties()) {
      for (var method : path.getValue().properties()) {
        if (!method.getKey().equals("parameters")) {
          routes.add(
              new Route(
                  method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
        }
      }
    }
    return routes;
  }

  Route route(String id) {
    return routes().stream().filter(route -> route.id().equals(id)).findFirst().orElseThrow();
  }

  List<String> queryNames(Route route) {
    return route
        .json()
        .path("parameters")
        .valueStream()
        .map(this::resolve)
        .filter(parameter -> parameter.get("in").asText().equals("query"))
        .map(parameter -> parameter.get("name").asText())
        .toList();
  }

  /** The ways in which a value differs from one of the description's schemas. */
  List<String> violations(JsonNode schema, JsonNode value) {
    ObjectNode whole = schema.deepCopy();
    whole.set("components", root.get("components"));
    return SCHEMAS.getSchema(whole).validate(value).stream()
        .map(fault -> fault.getInstanceLocation() + ": " + fault.getMessage())
        .toList();
  }

  /** The ways in which an answer differs from those of its route. */
  List<String> violations(Route route, HttpResponse<String> answer) throws IOException {
    JsonNode all = route.json().get("responses");
    String status = Integer.toString(answer.statusCode());
    JsonNode content = resolve(all.get(all.has(status) ? status : "default")).path("content");
    String type = answer.headers().firstValue("Content-Type").orElse("").split(";", 2)[0];
    if (!content.has(type)) {
      return content.has("*/*") ? List.of() : List.of(status + " is not described as " + type);
    }
    return type.equals("application/json")
        ? violations(content.get(type).get("schema"), JSON.readTree(answer.body()))
        : List.of();
  }
}
