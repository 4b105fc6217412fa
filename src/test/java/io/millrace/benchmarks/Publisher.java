package io.millrace.benchmarks;

import io.millrace.benchmarks.Figures.Case;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The last step of each case of {@code scripts/bench/all.sh}. It adds the case's results to the
 * figures, and rewrites the files that show them. The script compiles it with only the JDK.
 *
 * <pre>Publisher PROJECT [RELEASE MACHINE CASE OTHER_SYSTEM COMMAND ROUNDS RESULTS]</pre>
 */
public final class Publisher {
  static final String FIGURES = "scripts/bench/figures.tsv";
  static final String PAGE = "docs/reference/benchmarks.md";
  static final String CHART = "docs/images/benchmarks.svg";

  private Publisher() {}

  public static void main(String[] arguments) throws IOException {
    Path project = Path.of(arguments[0]);
    if (arguments.length > 1) {
      Results results =
          new Results(Files.readString(Path.of(arguments[7])), Integer.parseInt(arguments[6]));
      String name = arguments[3];
      String other = arguments[4];
      Case measured =
          new Case(name, other, arguments[5], results.figuresOf(name, !other.equals(Figures.NONE)));
      Files.writeString(
          project.resolve(FIGURES),
          read(project).with(arguments[1], arguments[2], measured).text());
      System.out.println(Pages.rows(measured));
    }
    for (Map.Entry<String, String> file : filesOf(project).entrySet()) {
      Files.writeString(project.resolve(file.getKey()), file.getValue());
    }
  }

  /** The content that each file must have, by its path in the project. */
  static Map<String, String> filesOf(Path project) throws IOException {
    Figures figures = read(project);
    Pages pages = new Pages(figures);
    return Map.of(
        PAGE, pages.rewrite(Files.readString(project.resolve(PAGE))),
        CHART, Chart.draw(figures.beside("Kafka")));
  }

  private static Figures read(Path project) throws IOException {
    return Figures.parse(Files.readString(project.resolve(FIGURES)));
  }
}
