package io.millrace.endpoint.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.endpoint.http.RawHttp;
import io.millrace.model.config.BrokerSettings;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.server.Server;
import io.millrace.testing.Http;
import io.millrace.testing.Search;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schema registry of a broker, as clients of Confluent's registry use it. */
class SchemaRegistryIT {
  private static final Path CONTRACT =
      Path.of("src/test/resources/io/millrace/endpoint/schema/contract.txt");
  private static final String JSON = "application/json";
  private static final String EVENT =
      "syntax = 'proto3'; message E { map<int32, int32> m = 1; message N {} N n = 2; }";

  /** As protoc compiles it, with the entry of the map as the first nested message. */
  private static final String COMPILED_EVENT =
      "CgdlLnByb3RvIlkKAUUSFAoBbRgBIAMoCzIJLkUuTUVudHJ5Eg8KAW4YAiABKAsyBC5FLk4aKAoGTUVu"
          + "dHJ5EgsKA2tleRgBIAEoBRINCgV2YWx1ZRgCIAEoBToCOAEaAwoBTmIGcHJvdG8z";

  @TempDir private Path data;

  private Server open() {
    return open("schema.memory.bytes", "0");
  }

  private Server open(String setting, String value) {
    return Server.open(
        BrokerSettings.of(
            Map.of(
                setting,
                value,
                "data.dir",
                data.toString(),
                "tcp.port",
                "-1",
                "http.port",
                "0",
                "kafka.port",
                "-1",
                "schema.registry.port",
                "0")));
  }

  private HttpResponse<String> send(
      int port, String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        Http.at(port)
            .request(path)
            .headers(headers)
            .method(
                method,
                body.isEmpty()
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    try {
      return Http.send(request);
    } catch (IOException e) {
      throw new AssertionError(method + " " + path, e);
    }
  }

  private String answer(int port, String request) {
    String[] parts = request.split(" ", 3);
    String body = parts.length > 2 ? parts[2] : "";
    HttpResponse<String> response = send(port, parts[0], parts[1], body, "Content-Type", JSON);
    return response.statusCode() + " " + response.body();
  }

  @Test
  void shouldNotListNothingWhileItsLogCannotBeRead() throws IOException {
    // given
    try (Server server = open()) {
      String register = "POST /subjects/s/versions {\"schema\":\"\\\"int\\\"\"}";
      assertThat(answer(server.port(Listener.SCHEMA_REGISTRY), register)).startsWith("200");
    }
    Files.write(data.resolve("_schemas-0/partition.meta"), new byte[0]);

    try (Server server = open()) {
      // when
      String subjects = answer(server.port(Listener.SCHEMA_REGISTRY), "GET /subjects");

      // then
      assertThat(subjects).startsWith("500").contains("the leader of _schemas does not answer");
    }
  }

  @Test
  void shouldAnswerAsTheContractSays() throws IOException {
    try (Server server = open()) {
      List<String> lines =
          Files.readAllLines(CONTRACT, StandardCharsets.UTF_8).stream()
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .toList();
      int port = server.port(Listener.SCHEMA_REGISTRY);
      assertThat(answer(server.port(Listener.HTTP), "GET /v1/topics/_schemas"))
          .as("no topic is made for reads")
          .startsWith("404");
      for (int i = 0; i < lines.size(); i += 2) {
        // when
        String answer = answer(port, lines.get(i));

        // then
        String expected = Pattern.quote(lines.get(i + 1)).replace("*", "\\E.*\\Q");
        assertThat(answer).as(lines.get(i)).matches("(?s)" + expected);
      }
      assertThat(answer(server.port(Listener.HTTP), "GET /registry/subjects"))
          .isEqualTo(answer(port, "GET /subjects"));
      speaksTheMediaTypesOfTheRegistry(port);
      readsAndWritesRecordsBySchema(server.port(Listener.HTTP));
      showsMoreToClientsThatKnowIt(port);
      refusesASchemaThatIsTooLarge(port);
      saysWhyAHostIsRefused(port);
    }
    // and after a restart
    try (Server server = open()) {
      int port = server.port(Listener.SCHEMA_REGISTRY);
      assertThat(answer(port, "POST /subjects/new/versions {\"schema\":\"\\\"bytes\\\"\"}"))
          .isEqualTo("200 {\"id\":45}");
    }
  }

  private void readsAndWritesRecordsBySchema(int port) {
    // given
    String schema =
        "{\\\"type\\\":\\\"record\\\",\\\"name\\\":\\\"R\\\",\\\"fields\\\":["
            + "{\\\"name\\\":\\\"a\\\",\\\"type\\\":\\\"long\\\"}]}";
    String registered =
        answer(port, "POST /registry/subjects/rows-value/versions {\"schema\":\"" + schema + "\"}");
    String id = registered.replaceAll("\\D+(\\d+)}$", " $1").split(" ")[1];
    answer(port, "POST /v1/topics/rows {\"partitions\":1}");

    // when
    String written =
        answer(port, "POST /v1/topics/rows/records?encode=schema {\"valueJson\":{\"a\":\"5\"}}");
    String refused =
        answer(
            port, "POST /v1/topics/rows/records?schemaId=" + id + " {\"valueJson\":{\"a\":\"x\"}}");
    String read = answer(port, "GET /v1/topics/rows/records?decode=schema");
    String plain = answer(port, "GET /v1/topics/rows/records");
    String many =
        "POST /v1/topics/rows/records?encode=schema ["
            + "{\"valueJson\":{\"a\":\"1234567890123456\"}},".repeat(6_000);
    String refusedInALaterTurn = answer(port, many + "{\"valueJson\":{\"a\":\"x\"}}]");

    // then
    assertThat(written).startsWith("200");
    assertThat(refused).startsWith("400").contains("record 0: 'a' must be a 64-bit integer");
    assertThat(refusedInALaterTurn).startsWith("400").contains("record 6000: ");
    assertThat(read).contains("\"valueJson\":{\"a\":\"5\"},", ",\"schemaId\":" + id);
    assertThat(plain).contains("\"value\":\"\\u0000");
    assertThat(
            answer(
                port,
                "POST /registry/subjects/p/versions {\"schemaType\":\"PROTOBUF\","
                    + "\"schema\":\"message M { optional int32 a = 1; }\"}"))
        .startsWith("200");
    assertThat(answer(port, "GET /registry/subjects/p/versions/1?format=serialized"))
        .contains("\"schema\":\"CgxzY2hlbWEucHJvdG8");
    assertThat(firstEvent(port, "/v1/topics/rows?from=earliest&decode=schema"))
        .contains("\"valueJson\":{\"a\":\"5\"}");
  }

  private String firstEvent(int port, String path) {
    try (Stream<String> lines =
        Http.CLIENT
            .send(
                Http.at(port).request(path).header("Accept", "text/event-stream").build(),
                HttpResponse.BodyHandlers.ofLines())
            .body()) {
      return lines.filter(line -> line.contains("\"records\"")).findFirst().orElseThrow();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(path, e);
    }
  }

  private void speaksTheMediaTypesOfTheRegistry(int port) {
    String v1 = "application/vnd.schemaregistry.v1+json";
    String body = "{\"schema\":\"\\\"bytes\\\"\"}";
    for (String type : List.of(v1, JSON, "application/octet-stream")) {
      assertThat(send(port, "POST", "/subjects/m", body, "Content-Type", type).statusCode())
          .isEqualTo(404);
    }
    HttpResponse<String> refused =
        send(port, "POST", "/subjects/m", body, "Content-Type", "text/plain");
    assertThat(refused.statusCode()).isEqualTo(415);
    assertThat(new JsonObject(refused.body()).getInteger("error_code")).isEqualTo(415);
    assertThat(send(port, "GET", "/subjects", "", "Accept", "*/*").headers().map())
        .containsEntry("content-type", List.of(v1));
    assertThat(send(port, "GET", "/subjects", "", "Accept", JSON).headers().map())
        .containsEntry("content-type", List.of(JSON));
  }

  private void showsMoreToClientsThatKnowIt(int port) {
    JsonObject version =
        new JsonObject(
            send(
                    port,
                    "GET",
                    "/subjects/m/versions/1",
                    "",
                    "Confluent-Accept-Unknown-Properties",
                    "true")
                .body());
    assertThat(version.getString("schemaType")).isEqualTo("AVRO");
    assertThat(answer(port, "GET /schemas/guids/" + version.getString("guid") + "/ids"))
        .isEqualTo("200 [{\"context\":\".\",\"id\":41}]");
  }

  private void refusesASchemaThatIsTooLarge(int port) {
    String body = "{\"schema\":\"" + " ".repeat(1 << 20) + "1\"}";
    assertThat(answer(port, "POST /subjects/large/versions " + body))
        .isEqualTo(
            "422 {\"error_code\":42209,\"message\":\"the schema has 1048577 characters, expected at"
                + " most 1048576 (schema.max.bytes)\"}");
    String metadata = "{\"properties\":{\"a\":\"" + "ä".repeat(1 << 19) + "\"}}";
    assertThat(
            answer(
                port,
                "POST /subjects/large/versions {\"schema\":\"\\\"int\\\"\",\"metadata\":"
                    + metadata
                    + "}"))
        .startsWith("422 {\"error_code\":42209")
        .contains("bytes with its metadata");
  }

  private void saysWhyAHostIsRefused(int port) {
    String request = "GET /subjects HTTP/1.1\r\nHost: registry:8081\r\nConnection: close\r\n\r\n";
    try (RawHttp http = new RawHttp(port)) {
      assertThat(http.send(request).readToEnd())
          .contains("421")
          .contains("error_code")
          .contains("http.allowed.hosts");
    }
  }

  @Test
  void shouldReadTheTopicOfAnotherRegistryAndWriteOnceItIsAdopted() {
    try (Server server = open()) {
      // given
      int http = server.port(Listener.HTTP);
      int port = server.port(Listener.SCHEMA_REGISTRY);
      String records = "POST /v1/topics/_schemas/records ";
      answer(
          http,
          "POST /v1/topics/_schemas"
              + " {\"partitions\":1,\"settings\":{\"cleanup.policy\":\"compact\"}}");
      JsonObject record =
          new JsonObject()
              .put("key", "{\"keytype\":\"SCHEMA\",\"subject\":\"old\",\"version\":1,\"magic\":1}")
              .put(
                  "value",
                  "{\"subject\":\"old\",\"version\":1,\"id\":7,\"schema\":\"\\\"int\\\"\"}");

      // when
      assertThat(answer(http, records + new JsonArray().add(record).encode())).startsWith("200");

      // then
      String register = "POST /subjects/old/versions {\"schema\":\"\\\"long\\\"\"}";
      assertThat(answer(port, "GET /subjects/old/versions/1")).startsWith("200");
      assertThat(answer(port, register)).startsWith("422 {\"error_code\":42205").contains("adopt");
      assertThat(
              answer(
                  http, "PATCH /v1/topics/_schemas {\"settings\":{\"schema.registry\":\"true\"}}"))
          .startsWith("200");
      assertThat(answer(port, register)).isEqualTo("200 {\"id\":8}");
      assertThat(answer(http, records + record.encode())).startsWith("400");
      String alter = "PATCH /v1/topics/_schemas {\"settings\":{\"%s\":\"%s\"}}";
      assertThat(answer(http, alter.formatted("cleanup.policy", "delete"))).startsWith("400");
      assertThat(answer(http, alter.formatted("cleanup.policy", "none"))).startsWith("200");
      assertThat(answer(http, "DELETE /v1/topics/_schemas/records")).contains("POLICY_VIOLATION");
      assertThat(answer(http, "DELETE /v1/topics/_schemas")).contains("POLICY_VIOLATION");
      assertThat(answer(http, alter.formatted("schema.registry", "false"))).startsWith("200");
      assertThat(answer(http, "DELETE /v1/topics/_schemas")).startsWith("200");
    }
  }

  @Test
  void shouldRefuseWhatDoesNotFitInTheMemoryForSchemas() {
    try (Server server = open("schema.memory.bytes", "4000000")) {
      // given
      int http = server.port(Listener.HTTP);
      String name = "n".repeat(1_000);
      String wide =
          "{'type':'array','items':{'type':'record','name':'W','fields':[{'name':'%s','type':'boolean'}]}}";
      answer(http, register("t-value", wide.formatted(name)));
      answer(http, "POST /v1/topics/t {}");
      for (int items : new int[] {256, 1_024}) {
        byte[] value = new byte[2 + items + 1];
        value[0] = (byte) 0x80;
        value[1] = (byte) (items / 64);
        String base64 = Base64.getEncoder().encodeToString(SchemaPrefix.write(1, value));
        answer(http, "POST /v1/topics/t/records {\"valueBase64\":\"" + base64 + "\"}");
      }

      // when // then
      String read = "GET /v1/topics/t/records?decode=schema&partition=0&offset=";
      assertThat(answer(http, read + 0)).contains("\"valueJson\":[{\"" + name);
      assertThat(answer(http, read + 1)).containsPattern("schemaError[^}]*schema.memory.bytes");
      String parts = "{'type':'int','x':[" + "0,".repeat(30_000) + "0]}";
      assertThat(answer(http, register("parts", parts)))
          .startsWith("422 {\"error_code\":42209")
          .contains("schema.memory.bytes");
      String described = "{'type':'int','x':'" + "d".repeat(400_000) + "'}";
      for (String subject : List.of("a", "b", "c")) {
        assertThat(answer(http, register(subject, described))).startsWith("200");
      }
      assertThat(answer(http, "GET /registry/schemas")).startsWith("422").contains("limit");
      assertThat(answer(http, "GET /registry/schemas?limit=2")).startsWith("200");
    }
  }

  @Test
  void shouldReadAndWriteRecordsByTheContextOfTheirSubject() {
    try (Server server = open()) {
      // given: both schemas have the id 1
      int http = server.port(Listener.HTTP);
      String record = "{'type':'record','name':'R','fields':[{'name':'%s','type':'int'}]}";
      answer(http, register("prices-value", record.formatted("cents")));
      answer(http, register(":.eu:people-value", record.formatted("age")));
      answer(http, "POST /v1/topics/people {}");

      // when
      String written =
          answer(http, "POST /v1/topics/people/records?schemaId=1 {\"valueJson\":{\"age\":5}}");

      // then
      assertThat(written).startsWith("200");
      assertThat(
              List.of(
                  answer(http, "GET /v1/topics/people/records?decode=schema"),
                  Search.all(Http.at(http), "/v1/topics/people/find?decode=schema")
                      .records()
                      .toString(),
                  firstEvent(http, "/v1/topics/people?from=earliest&decode=schema")))
          .allMatch(read -> read.contains("\"valueJson\":{\"age\":5}"));
    }
  }

  @Test
  void shouldGiveEachClientAVersionWithItsIndexesOfNestedMessages() {
    try (Server server = open()) {
      // given
      int port = server.port(Listener.SCHEMA_REGISTRY);
      for (String subject : List.of("t-value", "event.proto")) {
        assertThat(sendAs("any", port, "/subjects/" + subject + "/versions", EVENT))
            .contains("\"id\":1,");
      }

      // when // then
      assertThat(sendAs("python", port, "/subjects/t-value", COMPILED_EVENT))
          .contains("40403", "version 1 has its declarations, but other indexes");
      assertThat(
              List.of(
                  sendAs("python", port, "/subjects/t-value?normalize=true", COMPILED_EVENT),
                  sendAs("python", port, "/subjects/event.proto", COMPILED_EVENT),
                  sendAs("javascript", port, "/subjects/t-value", COMPILED_EVENT),
                  sendAs("javascript", port, "/subjects/t-value/versions", COMPILED_EVENT)))
          .allMatch(found -> found.contains("\"id\":1,"));
      JsonObject own =
          new JsonObject(sendAs("python", port, "/subjects/t-value/versions", COMPILED_EVENT));
      assertThat(own.getInteger("id")).isEqualTo(2);
      assertThat(own.getString("schema")).as("a descriptor, as it was sent").isBase64();
      String listed = new JsonObject(sendAs("any", port, "/schemas/ids/2", "")).getString("schema");
      assertThat(sendAs("java", port, "/subjects/t-value/versions", listed)).contains("\"id\":2,");
      assertThat(sendAs("java", port, "/subjects/t-value/versions?normalize=true", listed))
          .contains("\"id\":1,");
      String served =
          new JsonObject(sendAs("javascript", port, "/schemas/ids/2?format=serialized", ""))
              .getString("schema");
      assertThat(served).isNotEqualTo(own.getString("schema"));
      assertThat(sendAs("javascript", port, "/subjects/t-value", served)).contains("\"id\":2,");
    }
  }

  /** Posts a Protobuf schema as a client of Confluent's does; without one it is a GET. */
  private String sendAs(String language, int port, String path, String schema) {
    String body = new JsonObject().put("schemaType", "PROTOBUF").put("schema", schema).encode();
    return send(
            port,
            schema.isEmpty() ? "GET" : "POST",
            path,
            schema.isEmpty() ? "" : body,
            "Content-Type",
            JSON,
            "Confluent-Accept-Unknown-Properties",
            "true",
            "Confluent-Client-Version",
            language + "/1.0")
        .body();
  }

  private static String register(String subject, String schema) {
    return "POST /registry/subjects/%s/versions %s"
        .formatted(subject, new JsonObject().put("schema", schema.replace('\'', '"')));
  }
}
