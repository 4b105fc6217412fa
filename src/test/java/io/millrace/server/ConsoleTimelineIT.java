package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The timeline of a key in the console, in a real browser. */
@LongRun
final class ConsoleTimelineIT {
  private static final String KEY = "<b>r\u00e4ume/../?</b>";

  @Test
  void shouldPageBackAndShowNewRecordsOfTheClickedKey(@TempDir Path folder) throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    try (GuardedBroker broker = new GuardedBroker(folder.resolve("data"));
        BrowserPage page = ConsolePage.open(folder.resolve("profile"), broker).page()) {
      // given
      broker.post("/v1/topics/chat", "{\"partitions\":2}");
      write(broker, 0, 60);
      ConsolePage console = new ConsolePage(page);
      console.logIn("admin", broker.password());
      var unused = page.errors(); // The browser reports the 401 before the log-in.
      console.visit("#/topics/chat");

      // when
      console.click(KEY);
      page.awaitText("50 records so far");
      console.click("Older");
      page.awaitText("60 records.");
      write(broker, 60, 62);
      page.awaitText("62 records.");

      // then
      assertThat(console.text("h2.timeline")).isEqualTo("Timeline of " + KEY);
      assertThat(
              page.eval(
                  "[...document.querySelectorAll('td.value')].map((e) => e.textContent).join()"))
          .isEqualTo(
              IntStream.range(0, 62)
                  .mapToObj(i -> "m" + (61 - i))
                  .collect(Collectors.joining(",")));
      console.assertUsable("timeline");
      console.click("All keys");
      page.awaitText("noise");
      console.assertUsable("keys");
    }
  }

  private static void write(GuardedBroker broker, int from, int end) throws Exception {
    JsonArray records = new JsonArray();
    for (int i = from; i < end; i++) {
      records
          .add(JsonObject.of("key", KEY, "value", "m" + i))
          .add(JsonObject.of("key", "other", "value", "noise"));
    }
    broker.post("/v1/topics/chat/records", records.encode());
  }
}
