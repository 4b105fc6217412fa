package io.millrace.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erasure and tickets, and its audit. Two rooms have two messages each, of which three go. */
final class ErasureAccessIT {
  private static final String ROOMS = "/v1/topics/rooms";

  @TempDir private static Path data;
  private static GuardedBroker broker;
  private static Http admin;

  @BeforeAll
  static void start() throws IOException {
    broker = new GuardedBroker(data, "audit.enable", "true");
    admin = broker.http().as(broker.authorization());
    Map<String, String> settings = Map.of("erasure.enable", "true", "key.history.enable", "true");
    admin.post(ROOMS, JsonObject.of("partitions", 1, "settings", settings));
    JsonArray records = new JsonArray();
    for (int n = 1; n <= 2; n++) {
      for (String room : List.of("lobby", "staff")) {
        records.add(JsonObject.of("key", room, "value", "{\"n\":" + n + "}"));
      }
    }
    admin.post(ROOMS + "/records", records);
    admin.post(ROOMS + "/erasures", JsonObject.of("partition", 0, "offset", "0"));
    admin.post(ROOMS + "/erasures", JsonObject.of("partition", 0, "offset", 1));
    admin.post(ROOMS + "/erasures", JsonObject.of("key", "staff"));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static Http withTicket(String limit, Object value) throws IOException {
    JsonObject terms =
        JsonObject.of("topics", List.of("rooms"), "operations", List.of("read", "write-all-keys"));
    String ticket = admin.post("/v1/tickets", terms.put(limit, value)).getString("ticket");
    return broker.http().as("Bearer " + ticket);
  }

  /** The records as {@code offset:value}, and the markers as {@code offset:erased}. */
  private static List<String> read(Http client, String path) throws IOException {
    JsonObject page = client.get(ROOMS + path);
    assertThat(page.encode()).doesNotContain("staff");
    return Http.objects(page, "records").stream()
        .map(one -> one.getString("offset") + ":" + one.getValue("erased", one.getValue("value")))
        .map(text -> text.replace("\"", ""))
        .toList();
  }

  @Test
  void shouldTellATicketOnlyOfItsOwnKeys() throws IOException {
    // given
    Http page = withTicket("keyPrefixes", List.of("lobby"));

    // when / then
    assertThat(read(page, "/records")).containsExactly("2:{n:2}", "4:{offset:0}");
    assertThat(read(page, "/history/lobby")).containsExactly("2:{n:2}");
  }

  @Test
  void shouldWithholdTheKeyFromATicketThatTestsValues() throws IOException {
    // given
    Http page = withTicket("where", "value.n = 2");
    String probe = "/records?where=" + URLEncoder.encode("key = 'other'", UTF_8);

    // when / then
    assertThat(read(page, "/records"))
        .containsExactly("2:{n:2}", "4:{offset:0}", "5:{offset:1}", "6:{}");
    assertThat(read(page, probe)).containsExactly("4:{offset:0}", "5:{offset:1}", "6:{}");
  }

  @Test
  void shouldNotLetATicketErase() throws IOException {
    // given
    Http page = withTicket("seconds", 600);

    // when
    int status = page.send("POST", ROOMS + "/erasures", JsonObject.of("key", "lobby")).statusCode();

    // then
    assertThat(status).isEqualTo(403);
    assertThat(read(admin, "/history/lobby")).hasSize(1);
  }

  @Test
  void shouldAuditAnErasureWithoutItsKey() {
    // when
    String audit =
        Await.until(
            () -> {
              String text = Files.readString(data.resolve("audit/audit.log"));
              Await.require(text.contains("Erase[a key, marker=0@6]"), text);
              return text;
            });

    // then
    assertThat(audit)
        .contains("Erase[offset 1 of partition 0, marker=0@5]")
        .doesNotContain("staff");
  }
}
