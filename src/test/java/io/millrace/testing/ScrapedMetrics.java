package io.millrace.testing;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics that Prometheus reads from a node of this machine. */
public final class ScrapedMetrics {
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+ \\S+)");

  private ScrapedMetrics() {}

  /** The value of each series, by its name with its labels. */
  public static Map<String, Double> values(int httpPort) throws IOException, InterruptedException {
    return values(text(httpPort));
  }

  public static Map<String, Double> values(String text) {
    return Stream.of(text.split("\n"))
        .filter(line -> !line.startsWith("#"))
        .collect(
            Collectors.toMap(
                line -> line.substring(0, line.lastIndexOf(' ')),
                line -> Double.valueOf(line.substring(line.lastIndexOf(' ')))));
  }

  /** Each metric's name and its type. */
  public static List<String> types(int httpPort) throws IOException, InterruptedException {
    return TYPE.matcher(text(httpPort)).results().map(found -> found.group(1)).toList();
  }

  private static String text(int httpPort) throws IOException, InterruptedException {
    return Http.at(httpPort).send("GET", "/metrics").body();
  }
}
