package io.millrace.endpoint.http;

import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The modules of the JavaScript client joined into one, which works wherever it is copied. They
 * share one scope then, so their top-level names must differ, and an import cannot rename.
 */
final class ModuleBundle {
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import \\{[^}]+} from '\\./([\\w-]+\\.js)';\\R");
  private static final Pattern EXPORT = Pattern.compile("(?m)^export ");

  private final UnaryOperator<String> sources;
  private final Set<String> included = new HashSet<>();

  private ModuleBundle(UnaryOperator<String> sources) {
    this.sources = sources;
  }

  /**
   * The text of a module, with each module that it needs in place of the first import of it.
   *
   * @param sources gives the text of a module by its file name
   */
  static String of(String entry, UnaryOperator<String> sources) {
    return new ModuleBundle(sources).withImports(sources.apply(entry));
  }

  private String withImports(String text) {
    return IMPORT.matcher(text).replaceAll(line -> Matcher.quoteReplacement(once(line.group(1))));
  }

  private String once(String name) {
    return included.add(name)
        ? "\n" + withImports(EXPORT.matcher(sources.apply(name)).replaceAll(""))
        : "";
  }
}
