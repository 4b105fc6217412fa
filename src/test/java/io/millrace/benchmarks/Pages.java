package io.millrace.benchmarks;

import io.millrace.benchmarks.Figures.Case;
import io.millrace.benchmarks.Figures.Figure;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The parts of Markdown pages that come from the figures. Each lies between the lines {@code <!--
 * figures: NAME -->} and {@code <!-- end of figures -->}.
 */
record Pages(Figures figures) {
  private static final Pattern PART =
      Pattern.compile("(?s)(<!-- figures: (\\S+) -->\n).*?(<!-- end of figures -->)");

  String rewrite(String page) {
    return PART.matcher(page)
        .replaceAll(
            part ->
                Matcher.quoteReplacement(
                    part.group(1) + "\n" + part(part.group(2)) + "\n\n" + part.group(3)));
  }

  private String part(String name) {
    return switch (name) {
      case "release" -> release();
      case "Kafka", "NATS" -> advantagesOf(name);
      default -> {
        if (!Results.CASES.contains(name)) {
          throw new IllegalArgumentException("a page asks for the unknown figures " + name);
        }
        yield figures
            .find(name)
            .map(it -> "```sh\n" + it.command() + "\n```\n\n" + rows(it))
            .orElse("The case `" + name + "` has no figures for this release.");
      }
    };
  }

  private String release() {
    List<String> missing =
        Results.CASES.stream().filter(name -> figures.find(name).isEmpty()).toList();
    return "The figures are those of release %s. Servers and clients shared one machine: %s."
            .formatted(figures.release(), figures.machine())
        + (missing.isEmpty()
            ? ""
            : " These cases were not measured: `" + String.join("`, `", missing) + "`.");
  }

  private String advantagesOf(String system) {
    List<Figure> compared = figures.beside(system);
    String list =
        compared.stream()
            .filter(it -> it.cost().median() > 1)
            .map(
                it ->
                    "- %s: %s%s"
                        .formatted(
                            it.load(),
                            it.measure().label,
                            it.cost().min() > 1 ? "" : ", but not in every round"))
            .collect(Collectors.joining("\n"));
    if (compared.isEmpty()) {
      return "This release has no figures beside " + system + ".";
    }
    return list.isEmpty()
        ? system + " is ahead in none of this page's median ratios."
        : system + " is ahead in these figures of this page:\n\n" + list;
  }

  static String rows(Case measured) {
    boolean hasOther = !measured.other().equals(Figures.NONE);
    StringBuilder text = new StringBuilder("| load | measure | Millrace |");
    text.append(hasOther ? " " + measured.other() + " | ratio |" : "");
    text.append("\n|").append("---|".repeat(hasOther ? 5 : 3));
    for (Figure it : measured.figures()) {
      text.append(
          "\n| %s | %s, %s | %s |"
              .formatted(it.load(), it.measure().label, it.measure().unit, it.millrace()));
      text.append(hasOther ? " " + it.other() + " | " + it.ratio() + " |" : "");
    }
    return text.toString();
  }
}
