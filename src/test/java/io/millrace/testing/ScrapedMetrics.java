package io.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics that Prometheus reads from a node of this machine. */
public final class ScrapedMetrics {
  /** The reference of all metrics. */
  public static final Path PAGE = Path.of("docs/reference/metrics.md");

  private static final Pattern FAMILY =
      Pattern.compile("(?m)^# HELP (\\S+) (.*)\n# TYPE \\S+ (\\S+)\n(.*)");
  private static final Pattern LABEL = Pattern.compile("[{,](?!le=)(\\w+)=\"");
  private static final Pattern OF_LIBRARY = Pattern.compile("(jvm|process|system|vertx)_.*");
  private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+ \\S+)");

  /** A metric, with the labels of its first series. */
  public record Family(String name, String type, List<String> labels, String description) {
    /** Whether this is the gauge that Micrometer adds to a timer. */
    public boolean isMaximum() {
      return name.endsWith("_seconds_max");
    }

    /** Its row in the reference, up to the description. */
    public String rowStart() {
      String quoted = labels.stream().map("`%s`"::formatted).collect(Collectors.joining(", "));
      return "| `%s` | %s | %s | ".formatted(name, type, quoted);
    }
  }

  private ScrapedMetrics() {}

  public static List<Family> families(String text) {
    return FAMILY
        .matcher(text)
        .results()
        .map(
            found ->
                new Family(found.group(1), found.group(3), labels(found.group(4)), found.group(2)))
        .toList();
  }

  private static List<String> labels(String series) {
    return LABEL.matcher(series).results().map(found -> found.group(1)).toList();
  }

  /** Fails unless the reference has each of the node's own metrics, with its type and labels. */
  public static void assertDocumented(int httpPort) throws IOException, InterruptedException {
    String page = Files.readString(PAGE);
    assertThat(families(text(httpPort)))
        .filteredOn(family -> !family.isMaximum() && !OF_LIBRARY.matcher(family.name()).matches())
        .extracting(Family::rowStart)
        .isNotEmpty()
        .filteredOn(row -> !page.contains(row))
        .as("metrics that %s lacks: see MetricsPageTest", PAGE)
        .isEmpty();
  }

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
