package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the design document with the package rules and with the sources. */
class DesignDocumentTest {

  private static final Path DESIGN = Path.of("DESIGN.md");
  private static final Path PACKAGES = Path.of("docs/internals/packages.md");
  private static final Path AS_IT_SHOULD_BE = Path.of("target/package-table.md");
  private static final Path MAIN = Path.of("src/main/java/io/millrace");
  private static final Path TESTS = Path.of("src/test/java/io/millrace");
  private static final Pattern VERTICLE_OR_STEP =
      Pattern.compile(
          "(?m)^(public )?final class \\w+(<.*>)?\\s+"
              + "(extends (VerticleBase|ListenerVerticle|FrameListener)|implements StartStep)\\b");

  /** Two humps and more, as in {@code LogVerticle}: one may be any word. */
  private static final Pattern CLASS_NAME =
      Pattern.compile("`([A-Z][a-z]+(?:[A-Z][a-z]*)+)(?:[.#]\\w+)?`");

  private static final String HEADER = "| package | what it is | may import |";

  @Test
  void shouldShowThePackageTableThatTheRulesEnforce() throws IOException {
    // given
    List<String> expected = tablesByLayer();

    // when
    List<String> shown =
        Files.readAllLines(PACKAGES).stream().dropWhile(line -> !line.startsWith("## ")).toList();

    // then
    Files.write(AS_IT_SHOULD_BE, expected);
    assertThat(shown)
        .as("the table in %s (as it should be, to copy: %s)", PACKAGES, AS_IT_SHOULD_BE)
        .isEqualTo(expected);
    assertThat(shown)
        .containsOnlyOnceElementsOf(PackagePlan.ROWS.stream().map(PackageRow::toMarkdown).toList());
  }

  @Test
  void shouldNameEachPackageOnce() {
    assertThat(PackagePlan.ROWS).extracting(PackageRow::name).doesNotHaveDuplicates();
  }

  @Test
  void shouldNameOnlyPackagesOfTheTableAsImports() {
    // given
    List<String> names = PackagePlan.ROWS.stream().map(PackageRow::name).toList();

    // when // then
    assertThat(PackagePlan.ROWS)
        .allSatisfy(
            row ->
                assertThat(row.imports())
                    .as("imports of '%s'", row.name())
                    .allMatch(imported -> imported.equals("*") || names.contains(base(imported))));
  }

  @Test
  void shouldHaveNoRowWithoutItsPackage() throws IOException {
    // given
    Set<String> found = new HashSet<>();
    for (Path source : sources(MAIN)) {
      found.add(MAIN.relativize(source.getParent()).toString().replace('/', '.'));
    }

    // when // then
    assertThat(PackagePlan.ROWS)
        .filteredOn(row -> row.kind() == PackageRow.Kind.WRITTEN)
        .extracting(PackageRow::name)
        .containsExactlyInAnyOrderElementsOf(found);
  }

  @Test
  void shouldNameEveryVerticleAndEveryStepOfTheStart() throws IOException {
    // given
    List<String> expected = new ArrayList<>();
    for (Path source : sources(MAIN)) {
      if (VERTICLE_OR_STEP.matcher(Files.readString(source)).find()) {
        expected.add("`" + nameOf(source) + "`");
      }
    }

    // when
    String design = Files.readString(DESIGN);

    // then
    assertThat(expected).hasSizeGreaterThan(15);
    assertThat(design).contains(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DESIGN.md",
        "CONTRIBUTING.md",
        "docs/internals/README.md",
        "docs/internals/checks.md",
        "docs/internals/design-notes.md",
        "docs/internals/fault-tests.md",
        "docs/internals/raft-library.md",
        "docs/internals/contributor-recipes.md",
        "docs/internals/rules.md",
        "docs/internals/testing.md"
      })
  void shouldNameOnlyClassesThatExist(String page) throws IOException {
    // given
    Set<String> classes = new HashSet<>();
    for (Path folder : List.of(MAIN, TESTS)) {
      sources(folder).forEach(source -> classes.add(nameOf(source)));
    }

    // when
    List<String> named =
        CLASS_NAME
            .matcher(Files.readString(Path.of(page)))
            .results()
            .map(name -> name.group(1))
            .toList();

    // then
    assertThat(named).isNotEmpty();
    assertThat(named.stream().filter(name -> !classes.contains(name)))
        .as("names in %s that no class has", page)
        .isEmpty();
  }

  private static List<Path> sources(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }

  private static String nameOf(Path source) {
    return source.getFileName().toString().replace(".java", "");
  }

  private static String base(String pattern) {
    return pattern.endsWith(".*") ? pattern.substring(0, pattern.length() - 2) : pattern;
  }

  /** A heading and a table for each layer that the design document lists. */
  private static List<String> tablesByLayer() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String layer : layerRows()) {
      String name = layer.substring(2, layer.indexOf(" | "));
      String heading = "## " + Character.toUpperCase(name.charAt(0)) + name.substring(1);
      lines.addAll(List.of("", heading, "", HEADER, "|---|---|---|"));
      PackagePlan.ROWS.stream()
          .filter(row -> layer.contains("`" + topPackage(row) + "`"))
          .forEach(row -> lines.add(row.toMarkdown()));
    }
    return lines.subList(1, lines.size());
  }

  /** The root package has only the main class, which belongs with the server. */
  private static String topPackage(PackageRow row) {
    return row.name().isEmpty() ? "server" : row.name().split("\\.", -1)[0];
  }

  private static List<String> layerRows() throws IOException {
    return Files.readAllLines(DESIGN).stream()
        .dropWhile(line -> !line.equals("| layer | packages |"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .toList();
  }
}
