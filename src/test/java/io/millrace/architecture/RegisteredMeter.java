package io.millrace.architecture;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call in the server's sources that registers a meter. No running node has all meters, since many
 * appear only with a link, an object store, a certificate or an error.
 *
 * @param method the method of {@code Metrics} that the call has, or that a helper is named after
 * @param labels the keys of the tags that the call spells out
 */
record RegisteredMeter(String method, String name, String description, List<String> labels) {
  private static final Pattern METHOD = Pattern.compile("(?i)(counter|gauges?|timer|histogram)$");

  static List<RegisteredMeter> all() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path source : SourceFile.below(Path.of("src/main/java"))) {
      String text = Files.readString(source);
      if (text.contains("Metrics") || text.contains("metrics()")) {
        sources.add(source);
      }
    }
    return SourceFile.parse(sources, (unit, positions) -> in(unit)).stream()
        .flatMap(List::stream)
        .toList();
  }

  private static List<RegisteredMeter> in(CompilationUnitTree unit) {
    List<RegisteredMeter> found = new ArrayList<>();
    new TreeScanner<Void, Void>() {
      @Override
      public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        of(call).ifPresent(found::add);
        return super.visitMethodInvocation(call, unused);
      }
    }.scan(unit, null);
    return found;
  }

  private static Optional<RegisteredMeter> of(MethodInvocationTree call) {
    Matcher called = METHOD.matcher(call.getMethodSelect().toString());
    List<Optional<String>> arguments =
        call.getArguments().stream()
            .map(RegisteredMeter::text)
            .dropWhile(Optional::isEmpty)
            .toList();
    if (!called.find() || arguments.size() < 2) {
      return Optional.empty();
    }
    String method = called.group().toLowerCase(Locale.ROOT);
    String name = arguments.get(0).orElseThrow();
    String description =
        arguments
            .get(1)
            .orElseThrow(() -> new AssertionError(name + " has no literal description"));
    List<String> labels = new ArrayList<>();
    for (int key = method.startsWith("gauge") ? 3 : 2; key < arguments.size(); key += 2) {
      arguments.get(key).ifPresent(labels::add);
    }
    return Optional.of(new RegisteredMeter(method, name, description, labels));
  }

  /** The value of a string literal, or of a sum of them. */
  private static Optional<String> text(ExpressionTree tree) {
    if (tree instanceof BinaryTree sum) {
      return text(sum.getLeftOperand())
          .flatMap(left -> text(sum.getRightOperand()).map(left::concat));
    }
    return tree instanceof LiteralTree literal && literal.getValue() instanceof String value
        ? Optional.of(value)
        : Optional.empty();
  }
}
