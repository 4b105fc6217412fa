package io.millrace.process;

import io.millrace.testing.BrowserPage;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;

/** The browser of scripts/screenshot.sh, which shows the topic flights. */
public final class ConsolePicture {
  private ConsolePicture() {}

  /** The arguments are the broker's URL, a folder for the browser, and the picture's file. */
  public static void main(String[] arguments) throws Exception {
    try (BrowserPage page = BrowserPage.open(Path.of(arguments[1]))) {
      page.send(
          "Emulation.setDeviceMetricsOverride",
          JsonObject.of("width", 1084, "height", 560, "deviceScaleFactor", 1, "mobile", false));
      page.send("Emulation.setScrollbarsHidden", JsonObject.of("hidden", true));
      page.send("Page.navigate", JsonObject.of("url", arguments[0] + "/#/topics/flights"));
      page.awaitText("20,000");
      page.awaitText("2001/");
      page.picture(Path.of(arguments[2]));
    }
  }
}
