package io.millrace.model.memory;

import java.util.Arrays;
import java.util.List;

/** The picture of a memory plan in the manual: a bar for each budget, on one scale, as SVG. */
final class MemoryPicture {
  private static final int BARS_X = 116;
  private static final int HEAP_WIDTH = 270;
  private static final int ROW_HEIGHT = 22;
  private static final String FRAME =
      """
      <svg xmlns="http://www.w3.org/2000/svg" width="400" height="%1$s" viewBox="0 0 400 %1$s" font-family="system-ui, sans-serif" font-size="14" fill="#17212b">
        <title>The memory budgets of a node with the default settings</title>
        <rect x="0.5" y="0.5" width="399" height="%2$s" rx="8" fill="#fff" stroke="#c5ccd3"/>
      %3$s</svg>
      """;
  private static final String WHOLE = "fill=\"#f5f7f9\" stroke=\"#56616c\"";
  private static final String TOTAL = "fill=\"#fdf0dc\" stroke=\"#8a4b00\"";
  private static final String CEILING = "fill=\"#e0f1f4\" stroke=\"#0b6a7c\"";
  private static final String MINIMUM = "fill=\"#0b6a7c\" stroke=\"#0b6a7c\"";

  private final MemoryPlan plan;
  private final StringBuilder shapes = new StringBuilder();

  /** The baseline of the next row. */
  private int y = 28;

  private MemoryPicture(MemoryPlan plan) {
    this.plan = plan;
  }

  static String of(MemoryPlan plan) {
    return new MemoryPicture(plan).draw();
  }

  private String draw() {
    box(BARS_X, HEAP_WIDTH, WHOLE);
    text(14, "heap");
    text(BARS_X + 6, (plan.heapBytes() >> 20) + " MiB");
    y += ROW_HEIGHT;
    heading("Together, these stop at the total");
    box(BARS_X, widthOf(plan.totalBytes()), TOTAL);
    row("total", plan.totalBytes());
    budgets(Budget.Kind.LASTING, Budget.Kind.CACHE, Budget.Kind.OF_STATE);
    heading("Outside the total, while work is running");
    budgets(Budget.Kind.PASSING);
    heading("Outside the heap, in direct memory");
    budgets(Budget.Kind.DIRECT);
    y += 12;
    box(BARS_X, 24, MINIMUM);
    text(BARS_X + 30, "minimum");
    box(BARS_X + 120, 24, CEILING);
    text(BARS_X + 150, "ceiling, in MiB");
    return FRAME.formatted(y + 18, y + 17, shapes);
  }

  private void budgets(Budget.Kind... kinds) {
    Arrays.stream(Budget.values())
        .filter(budget -> List.of(kinds).contains(budget.kind()))
        .forEach(this::budget);
  }

  private void budget(Budget budget) {
    box(BARS_X, widthOf(plan.ceilingBytes(budget)), CEILING);
    if (plan.minimumBytes(budget) > 0) {
      box(BARS_X, widthOf(plan.minimumBytes(budget)), MINIMUM);
    }
    row(budget.toString(), plan.ceilingBytes(budget));
  }

  private void row(String name, long bytes) {
    text(14, name);
    text(BARS_X + widthOf(bytes) + 6, Long.toString(bytes >> 20));
    y += ROW_HEIGHT;
  }

  private void heading(String words) {
    y += 10;
    shapes.append("  <text x=\"14\" y=\"%s\" font-weight=\"bold\">%s</text>\n".formatted(y, words));
    y += ROW_HEIGHT + 2;
  }

  private void text(long x, String words) {
    shapes.append("  <text x=\"%s\" y=\"%s\">%s</text>\n".formatted(x, y, words));
  }

  private void box(int x, long width, String style) {
    shapes.append(
        "  <rect x=\"%s\" y=\"%s\" width=\"%s\" height=\"18\" %s/>\n"
            .formatted(x, y - 14, width, style));
  }

  private long widthOf(long bytes) {
    return Math.round((double) bytes / plan.heapBytes() * HEAP_WIDTH);
  }
}
