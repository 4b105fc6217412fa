import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The chart of docs/reference/benchmarks.md, drawn from the table of measures on that page.
 *
 * <pre>java scripts/bench/programs/Chart.java</pre>
 */
final class Chart {
  private static final Path PAGE = Path.of("docs/reference/benchmarks.md");
  private static final Path CHART = Path.of("docs/images/benchmarks.svg");
  private static final Pattern ROW =
      Pattern.compile("\\| (.+?) \\| (.+?) \\| .*\\| ([\\d.]+) \\(([\\d.]+)-([\\d.]+)\\) \\|");
  private static final int WIDTH = 820;
  private static final int LABEL_WIDTH = 340;
  private static final int BAR_WIDTH = 420;
  private static final int LINE_HEIGHT = 22;

  private final StringBuilder svg = new StringBuilder();
  private final double scale;

  /** A row of the table: the median of a ratio, and its range. */
  private record Ratio(String measure, String load, double median, double min, double max) {
    static Ratio parse(String line) {
      Matcher row = ROW.matcher(line);
      if (!row.matches()) {
        throw new IllegalArgumentException("expected a ratio and its range at the end of " + line);
      }
      return new Ratio(
          row.group(1),
          row.group(2),
          Double.parseDouble(row.group(3)),
          Double.parseDouble(row.group(4)),
          Double.parseDouble(row.group(5)));
    }
  }

  private Chart(List<Ratio> ratios) {
    scale = BAR_WIDTH / ratios.stream().mapToDouble(Ratio::max).reduce(1, Math::max);
    int y = LINE_HEIGHT;
    String measure = "";
    for (Ratio ratio : ratios) {
      if (!ratio.measure().equals(measure)) {
        measure = ratio.measure();
        y += LINE_HEIGHT + 6;
        add("<text x='10' y='%d' font-weight='bold'>%s</text>", y, escaped(measure));
      }
      y += LINE_HEIGHT;
      addBar(ratio, y);
    }
    add("<path d='M%.0f 28V%d' stroke='#777' stroke-dasharray='4'/>", x(1), y + 8);
    add("<text x='%.0f' y='20' text-anchor='middle'>1 = equal</text>", x(1));
    add("<text x='10' y='20'>Millrace divided by the other system; shorter is better</text>");
    svg.insert(
        0,
        """
        <svg xmlns='http://www.w3.org/2000/svg' width='%s' height='%s' font-family='sans-serif' font-size='13'>
        <rect width='100%%' height='100%%' fill='white'/>
        """
            .formatted(WIDTH, y + LINE_HEIGHT));
    add("</svg>");
  }

  public static void main(String[] arguments) throws IOException {
    List<Ratio> ratios =
        Files.readAllLines(PAGE).stream()
            .dropWhile(line -> !line.startsWith("| measure |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .map(Ratio::parse)
            .toList();
    Files.writeString(CHART, new Chart(ratios).svg);
  }

  private void addBar(Ratio ratio, int y) {
    add("<text x='24' y='%d'>%s</text>", y, escaped(ratio.load()));
    add(
        "<rect x='%d' y='%d' width='%.0f' height='14' fill='%s'/>",
        LABEL_WIDTH, y - 12, ratio.median() * scale, ratio.median() <= 1 ? "#7fb2dd" : "#f0a860");
    add("<path d='M%.0f %dH%.0f' stroke='black'/>", x(ratio.min()), y - 5, x(ratio.max()));
    add("<text x='%d' y='%d' text-anchor='end'>%.2f</text>", LABEL_WIDTH - 6, y, ratio.median());
  }

  private double x(double ratio) {
    return LABEL_WIDTH + ratio * scale;
  }

  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  private static String escaped(String text) {
    return text.replace("`", "").replace("&", "&amp;").replace("<", "&lt;");
  }
}
