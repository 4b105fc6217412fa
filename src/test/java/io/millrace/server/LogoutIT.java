package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The end of one ticket in a cluster. */
class LogoutIT {
  private static final String RIGHTS = "{\"topics\":[\"*\"],\"operations\":[\"all\"]}";

  @Test
  void shouldEndOneTicketOnEveryNodeAndAcrossRestarts(@TempDir Path folder) throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "a-long-password");
    Map<String, String> settings =
        Map.of("security.mode", "enforce", "security.admin.password.file", password.toString());
    try (TestNodes nodes = TestNodes.start(folder, 3, settings)) {
      // given
      byte[] login = "admin:a-long-password".getBytes(StandardCharsets.UTF_8);
      Http admin = nodes.http(1).as("Basic " + Base64.getEncoder().encodeToString(login));
      String ended = Await.until(() -> admin.post("/v1/tickets", RIGHTS).getString("ticket"));
      String other = admin.post("/v1/tickets", RIGHTS).getString("ticket");
      Await.until("node 2 knows the user", () -> status(nodes, 2, ended) == 200);
      WebSocket closing = open(nodes, ended);
      WebSocket staying = open(nodes, other);
      Await.until("both are open", () -> admin.get("/v1/connections").getInteger("count") == 2);

      // when
      JsonObject reply =
          nodes.http(1).as("Bearer " + ended).call("DELETE", "/v1/tickets/current", "");

      // then
      assertThat(reply.getBoolean("stored")).isTrue();
      assertThat(nodes.ids()).map(node -> status(nodes, node, ended)).containsOnly(401);
      Await.until("its socket is closed", closing::isInputClosed);
      assertThat(staying.isInputClosed()).isFalse();
      staying.abort();
      nodes.stop(List.of(3));
      nodes.start(List.of(3));
      Await.until("the other ticket works", () -> status(nodes, 3, other) == 200);
      assertThat(status(nodes, 3, ended)).isEqualTo(401);
    }
  }

  private static int status(TestNodes nodes, int node, String ticket) throws IOException {
    return nodes.http(node).as("Bearer " + ticket).send("GET", "/v1/whoami").statusCode();
  }

  private static WebSocket open(TestNodes nodes, String ticket) {
    URI stream = URI.create("ws://" + nodes.address(2, Listener.HTTP) + "/v1/stream");
    WebSocket socket =
        Http.CLIENT
            .newWebSocketBuilder()
            .subprotocols("millrace.json.v1", "millrace.auth." + ticket)
            .buildAsync(stream, new WebSocket.Listener() {})
            .join();
    JsonObject hello =
        JsonObject.of(
            "type",
            "hello",
            "minVersion",
            1,
            "maxVersion",
            1,
            "clientId",
            "page",
            "features",
            List.of());
    return socket.sendText(hello.encode(), true).join();
  }
}
