package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the console is made of, and how much of it there is. */
class ConsoleFilesTest {
  private static final Path FOLDER = Path.of("src/main/resources/io/millrace/console");

  private static final int LIBRARY_BYTES = 75_000;

  /** SHA-256 of the libraries as published. scripts/release.sh names their versions too. */
  private static final Map<String, String> PUBLISHED =
      Map.of(
          "lib/preact.js",
              "948b322c19f2fe6f0e9a8ba7f893fe5336666f2c731809f108dcefe4f8b84911", // preact 11.3.0,
          // dist/preact.mjs
          "lib/hooks.js",
              "b1db41409d81e5217de2ad204c9cbedb9f2c9d25e98938b08cfa43c75966a354", // preact 11.3.0,
          // hooks/dist/hooks.mjs
          "lib/htm.js",
              "ab33dd3f38059b9be4d5f5350128eefb2356639c4e0bbe9d9e8b3ba75847e9e4", // htm 3.1.1,
          // dist/htm.mjs
          "lib/uplot.js",
              "19c8d4c6ad88929a79f4ae49d6f7161566dfd0ba3d15cc495e974f787eb78f1f", // uplot 1.6.32,
          // dist/uPlot.iife.min.js
          "lib/uplot.css",
              "df630c6a8d6f8eeaff264b50f73ce5b114f646ffd9a0bb74f049b0a00135fa04"); // uplot 1.6.32,

  // dist/uPlot.min.css

  /** Ways in which a text could become markup or a script; and foreign addresses. */
  private static final Pattern FORBIDDEN =
      Pattern.compile(
          "innerHTML|outerHTML|insertAdjacentHTML|document\\.write|srcdoc|DOMParser|eval\\(|new"
              + " Function|https?://(?!www\\.w3\\.org/2000/svg)");

  private static final Pattern PAGES =
      Pattern.compile("^const PAGES = \\['(.*)'];$", Pattern.MULTILINE);

  private static boolean isLibrary(String name) {
    return name.startsWith("lib/");
  }

  private static String text(String name) throws IOException {
    return Files.readString(FOLDER.resolve(name));
  }

  private static long bytes(Predicate<String> counts) throws IOException {
    long bytes = 0;
    for (String name : ConsoleFiles.NAMES) {
      bytes += counts.test(name) ? Files.size(FOLDER.resolve(name)) : 0;
    }
    return bytes;
  }

  @Test
  void shouldServeEveryFile() throws IOException {
    try (Stream<Path> files = Files.walk(FOLDER)) {
      assertThat(
              files
                  .filter(Files::isRegularFile)
                  .map(file -> FOLDER.relativize(file).toString())
                  .filter(name -> !name.endsWith(".LICENSE") && !name.equals("index.html")))
          .containsExactlyInAnyOrderElementsOf(ConsoleFiles.NAMES);
    }
  }

  @Test
  void shouldHaveLibrariesAsTheyWerePublished() throws Exception {
    for (Map.Entry<String, String> library : PUBLISHED.entrySet()) {
      // A bundler would find the module by its name; the page has none.
      String published = text(library.getKey()).replace("from\"./preact.js\"", "from\"preact\"");
      byte[] sum =
          MessageDigest.getInstance("SHA-256").digest(published.getBytes(StandardCharsets.UTF_8));
      assertThat(HexFormat.of().formatHex(sum)).as(library.getKey()).isEqualTo(library.getValue());
    }
    assertThat(ConsoleFiles.NAMES.stream().filter(ConsoleFilesTest::isLibrary))
        .containsExactlyInAnyOrderElementsOf(PUBLISHED.keySet());
  }

  @Test
  void shouldNeverMakeMarkupOfTexts() throws IOException {
    for (String name : ConsoleFiles.NAMES) {
      if (!isLibrary(name)) {
        assertThat(text(name)).as(name).doesNotContainPattern(FORBIDDEN);
      }
    }
  }

  @Test
  void shouldKeepTheLibrariesSmall() throws IOException {
    assertThat(bytes(ConsoleFilesTest::isLibrary)).isLessThan(LIBRARY_BYTES);
  }
}
