package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import io.millrace.mutation.Mutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A check that each mutant quotes text that its source file still has. The mutants are read from
 * the tests' sources, since most of them are only created in long runs.
 */
class MutantSourcesTest {

  @Test
  void shouldFindTheTextOfEveryMutantExactlyOnce() throws IOException {
    // given
    List<Path> tests = new ArrayList<>();
    for (Path test : SourceFile.below(Path.of("src/test/java"))) {
      if (!test.endsWith("MutantSourcesTest.java")
          && Files.readString(test).contains("new Mutant(")) {
        tests.add(test);
      }
    }

    // when
    List<List<Mutant>> found = SourceFile.parse(tests, (unit, positions) -> Finder.mutantsOf(unit));

    // then
    assertThat(found).isNotEmpty().noneMatch(List::isEmpty);
    assertAll(found.stream().flatMap(List::stream).map(mutant -> mutant::mutatedSource));
  }

  @Test
  void shouldNotTakeAnOutdatedMutantForOneThatWasFound() {
    // given
    Mutant outdated = new Mutant("outdated", "partition/Partition", "no such piece", "");

    // when // then
    assertThatThrownBy(outdated::load).isInstanceOf(AssertionError.class);
  }

  /** A search for calls whose arguments are a source file, a piece of it and a replacement. */
  private static final class Finder extends TreeScanner<Void, Void> {
    private final Map<String, String> constants = new HashMap<>();
    private final List<Mutant> mutants = new ArrayList<>();

    static List<Mutant> mutantsOf(CompilationUnitTree unit) {
      Finder finder = new Finder();
      finder.scan(unit, null);
      return finder.mutants;
    }

    @Override
    public Void visitVariable(VariableTree variable, Void unused) {
      text(variable.getInitializer())
          .ifPresent(text -> constants.put(variable.getName().toString(), text));
      return super.visitVariable(variable, unused);
    }

    @Override
    public Void visitNewClass(NewClassTree call, Void unused) {
      read(call.getArguments());
      return super.visitNewClass(call, unused);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
      read(call.getArguments());
      return super.visitMethodInvocation(call, unused);
    }

    private void read(List<? extends ExpressionTree> arguments) {
      for (int i = 0; i + 2 < arguments.size(); i++) {
        String source = text(arguments.get(i)).orElse("");
        if (source.matches("([a-z0-9]+/)+[A-Z]\\w+")) {
          ExpressionTree piece = arguments.get(i + 1);
          String original =
              text(piece).orElseThrow(() -> new AssertionError(piece + " is not a constant"));
          mutants.add(new Mutant(original, source, original, ""));
        }
      }
    }

    private Optional<String> text(ExpressionTree tree) {
      if (tree instanceof LiteralTree literal && literal.getValue() instanceof String text) {
        return Optional.of(text);
      } else if (tree instanceof IdentifierTree name) {
        return Optional.ofNullable(constants.get(name.toString()));
      } else if (tree instanceof BinaryTree sum) {
        return text(sum.getLeftOperand())
            .flatMap(left -> text(sum.getRightOperand()).map(left::concat));
      }
      return Optional.empty();
    }
  }
}
