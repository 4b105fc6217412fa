package io.millrace.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The examples of the manual's tour, and of the pages that continue it. */
final class Readme {
  static final Path TOUR = Path.of("docs/start/command-line-tour.md");
  static final Path CLIENTS = Path.of("docs/build/http-api.md");
  static final Path APPLICATIONS = Path.of("docs/build/filters-and-tables.md");

  private Readme() {}

  /** The lines of each fenced block of a language. */
  static List<List<String>> blocks(Path page, String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
        .matcher(Files.readString(page))
        .results()
        .map(block -> Arrays.asList(block.group(1).split("\n")))
        .toList();
  }
}
