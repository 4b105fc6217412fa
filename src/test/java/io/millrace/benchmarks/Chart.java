package io.millrace.benchmarks;

import io.millrace.benchmarks.Figures.Figure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The chart of the benchmarks: a bar for each median ratio, and a line for its range. */
final class Chart {
  private static final int WIDTH = 820;
  private static final int LABEL_WIDTH = 340;
  private static final int BAR_WIDTH = 420;
  private static final int LINE_HEIGHT = 22;

  private final StringBuilder svg = new StringBuilder();
  private final double scale;

  private Chart(List<Figure> figures) {
    scale = BAR_WIDTH / figures.stream().mapToDouble(it -> it.cost().max()).reduce(1, Math::max);
  }

  static String draw(List<Figure> figures) {
    Map<String, List<Figure>> groups =
        figures.stream()
            .collect(Collectors.groupingBy(Chart::title, LinkedHashMap::new, Collectors.toList()));
    return new Chart(figures).draw(groups);
  }

  private static String title(Figure figure) {
    return figure.measure() == Measure.THROUGHPUT ? "time for a record" : figure.measure().label;
  }

  private String draw(Map<String, List<Figure>> groups) {
    int y = LINE_HEIGHT;
    for (Map.Entry<String, List<Figure>> group : groups.entrySet()) {
      y += LINE_HEIGHT + 6;
      add("<text x='10' y='%d' font-weight='bold'>%s</text>", y, group.getKey());
      for (Figure figure : group.getValue()) {
        y += LINE_HEIGHT;
        addBar(figure.load(), figure.cost(), y);
      }
    }
    add("<path d='M%.0f 42V%d' stroke='#777' stroke-dasharray='4'/>", x(1), y + 8);
    add("<text x='%.0f' y='38' text-anchor='middle'>1 = equal</text>", x(1));
    add("<text x='10' y='20'>Millrace divided by Kafka; shorter is better</text>");
    return """
        <svg xmlns='http://www.w3.org/2000/svg' width='%s' height='%s' font-family='sans-serif' font-size='13'>
        <rect width='100%%' height='100%%' fill='white'/>
        %s</svg>
        """
        .formatted(WIDTH, y + LINE_HEIGHT, svg);
  }

  private void addBar(String load, Spread ratio, int y) {
    add("<text x='24' y='%d'>%s</text>", y, load);
    add(
        "<rect x='%d' y='%d' width='%.0f' height='14' fill='%s'/>",
        LABEL_WIDTH, y - 12, ratio.median() * scale, ratio.median() <= 1 ? "#7fb2dd" : "#f0a860");
    add("<path d='M%.0f %dH%.0f' stroke='black'/>", x(ratio.min()), y - 5, x(ratio.max()));
    add(
        "<text x='%d' y='%d' text-anchor='end'>%s</text>",
        LABEL_WIDTH - 6, y, Spread.number(ratio.median()));
  }

  private double x(double ratio) {
    return LABEL_WIDTH + ratio * scale;
  }

  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
