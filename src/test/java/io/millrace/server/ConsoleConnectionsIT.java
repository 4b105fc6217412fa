package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A page with a personal ticket, and the console's view of it, in a real browser. */
@LongRun
final class ConsoleConnectionsIT {
  private static final String OPEN_PAGE =
      """
      import('./millrace.js').then(async ({Millrace}) => {
        const tickets = ['%s', '%s'];
        window.client = new Millrace('/', {ticket: () => tickets.at(0), onDisconnected: (error) => (window.lost ??= []).push(error.message)});
        await client.send('rooms', [{key: 'a', value: 'first'}]);
        tickets.shift();
        await client.renewTicket();
        await client.send('rooms', [{key: 'b', value: 'second'}]);
        const {value} = await client.subscribe({topics: ['rooms'], start: 'table'})[Symbol.asyncIterator]().next();
        return `${value.value} ${window.lost}`;
      })
      """;

  @Test
  void shouldCountTheRecordsOfAPageAndDisconnectIt(@TempDir Path folder) throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    try (GuardedBroker broker = new GuardedBroker(folder.resolve("data"));
        BrowserPage page = ConsolePage.open(folder.resolve("profile"), broker).page()) {
      // given
      ConsolePage console = new ConsolePage(page);
      console.logIn("admin", broker.password());
      assertThat(page.errors()).allMatch(error -> error.contains("401"));
      console.click("Create a topic");
      console.fill("dialog input", "rooms");
      console.fill("dialog select", "table");
      console.click("Create");
      page.awaitText("latest of each key");
      assertThat(page.eval(OPEN_PAGE.formatted(ticket(broker, "a"), ticket(broker, "b"))))
          .isEqualTo("second undefined");

      // when
      console.visit("#/connections");
      page.awaitText("rooms lag 0");
      console.assertUsable("connections");
      console.click("Disconnect <b>ann");
      console.click("Disconnect");

      // then
      page.awaitText("1 connection closed.");
      assertThat(page.await("window.lost?.[1]")).isEqualTo("the ticket has expired");
      assertThat(
              broker
                  .http()
                  .as("Bearer " + ticket(broker, "b"))
                  .send("GET", "/v1/whoami", "")
                  .statusCode())
          .isEqualTo(200);
      console.visit("#/topics");
      page.awaitText("\u2264 2");
      console.visit("#/");
      page.awaitText("1 topic \u00b7 6 partitions");
      assertKeepsTypedDurations(console);
    }
  }

  private static void assertKeepsTypedDurations(ConsolePage console) {
    console.visit("#/topics/rooms/settings");
    console.click("Change retention.ms");
    for (String typed : List.of("30 days", "500 ms")) {
      console.fill("dialog input", typed);
      var unused =
          console
              .page()
              .await("document.querySelector('dialog small').textContent === '" + typed + "'");
      assertThat(console.page().eval("document.querySelector('dialog input').value"))
          .isEqualTo(typed);
    }
  }

  private static String ticket(GuardedBroker broker, String room) throws Exception {
    JsonObject rooms =
        JsonObject.of(
            "operations",
            List.of("all"),
            "keyPrefixes",
            List.of(room),
            "writeKeyPrefixes",
            List.of(room));
    return broker
        .post(
            "/v1/tickets",
            JsonObject.of("subject", "<b>ann", "permissions", JsonObject.of("rooms", rooms))
                .encode())
        .getString("ticket");
  }
}
