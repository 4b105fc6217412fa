package io.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.client.ConsumerRecord;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Values of a schema that refers to another one, with a registry that knows both. */
class RegistrySchemasIT {
  private static final JsonObject USER =
      new JsonObject()
          .put("id", 7)
          .put(
              "schema",
              "{\"type\":\"record\",\"name\":\"User\",\"fields\":["
                  + "{\"name\":\"id\",\"type\":\"long\"},{\"name\":\"home\",\"type\":\"Home\"}]}")
          .put(
              "references",
              new JsonArray()
                  .add(
                      new JsonObject()
                          .put("name", "Home")
                          .put("subject", "a/b")
                          .put("version", 2)));

  private static final JsonObject HOME =
      new JsonObject()
          .put("schema", "{\"type\":\"enum\",\"name\":\"Home\",\"symbols\":[\"DE\",\"FR\"]}");

  private static final Map<String, JsonObject> ANSWERS =
      Map.of(
          "/v1/cluster",
          new JsonObject().put("clusterId", "ours"),
          "/schemas/ids/7?subject=users-value",
          USER,
          "/subjects/users-value/versions/latest",
          USER,
          "/subjects/a%2Fb/versions/2?deleted=true",
          HOME);

  private final List<String> notes = new ArrayList<>();
  private HttpServer server;
  private RegistryOptions registry;
  private RegistrySchemas schemas;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          JsonObject answer =
              ANSWERS.get(exchange.getRequestURI().toString().replace("/registry", ""));
          byte[] body =
              (answer == null ? "{\"error_code\":40403,\"message\":\"none\"}" : answer.encode())
                  .getBytes(UTF_8);
          exchange.sendResponseHeaders(answer == null ? 404 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/registry/";
    registry = new RegistryOptions(url, null);
    schemas = new RegistrySchemas(registry);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void shouldMakeValuesOfJsonAndShowThem() throws Exception {
    // given
    ByteBuffer json = UTF_8.encode("{\"id\":\"5\",\"home\":\"FR\"}");

    // when
    ByteBuffer value = schemas.encoded("users", schemas.latestId("users"), json);
    ConsumerRecord shown = schemas.decoded(record(value), notes::add);

    // then
    assertThat(value).isEqualTo(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 7, 10, 2}));
    assertThat(shown.valueText()).isEqualTo("{\"id\":\"5\",\"home\":\"FR\"}");
    assertThat(shown.keyText()).isEqualTo("k");
    assertThat(notes).isEmpty();
  }

  @Test
  void shouldShowWhatCannotBeDecodedAsItIsAndSayWhyOnce() throws Exception {
    // given
    ByteBuffer ofNoSchema = ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 8, 10});
    ByteBuffer cut = ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 7, 10});
    ByteBuffer whole = ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 7, 10, 2});

    // when // then
    for (ByteBuffer value : List.of(ofNoSchema, ofNoSchema, cut, cut)) {
      assertThat(schemas.decoded(record(value), notes::add).value()).isEqualTo(value);
    }
    assertThat(schemas.decoded(record(whole), notes::add).valueText()).startsWith("{");
    assertThat(notes)
        .hasSize(2)
        .first()
        .isEqualTo("users-0@1 is not decoded and shown as it is: none (40403)");
  }

  @Test
  void shouldRefuseTheRegistryOfAnotherCluster() throws Exception {
    // when // then
    BrokerRegistry.requireCluster(registry, "ours");
    assertThatThrownBy(() -> BrokerRegistry.requireCluster(registry, "theirs"))
        .hasMessageContaining("belongs to another cluster");
  }

  private static ConsumerRecord record(ByteBuffer value) {
    return new ConsumerRecord("users", 0, 1, 2, UTF_8.encode("k"), value, List.of());
  }
}
