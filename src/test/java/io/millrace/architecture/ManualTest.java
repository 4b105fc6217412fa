package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.Programs;
import io.millrace.testing.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of the manual: its links in the clone and the packages, its excerpts, its version. */
class ManualTest {
  private static final Path CLONE = Path.of("").toAbsolutePath();
  private static final Path CHANGELOG = CLONE.resolve("CHANGELOG.md");
  private static final Pattern LINK =
      Pattern.compile("\\]\\((?!https?:)(?<file>[^)\\s#]*)(?:#(?<anchor>[^)\\s]+))?\\)");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^```.*?^```$");
  private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern EXCERPT = Pattern.compile("(?ms)^```\\w+ from=(\\S+)\n(.*?)^```$");
  private static final Pattern DEPENDENCY =
      Pattern.compile("<artifactId>millrace[\\w-]*</artifactId>\\s*<version>(.+?)<");

  @TempDir private Path folder;

  @Test
  void shouldLinkToFilesAndHeadingsThatExist() throws IOException {
    assertThat(brokenLinks(CLONE)).isEmpty();
  }

  @Test
  void shouldFindBrokenLinks() throws IOException {
    // given
    Files.createDirectory(folder.resolve("docs"));
    Files.writeString(
        folder.resolve("docs/a.md"), "# Why not?\n<a id=\"old\"></a>\n```\n# comment\n```\n");
    Files.writeString(
        folder.resolve("README.md"),
        "[a](docs/a.md#why-not) [a](docs/a.md#old) [a](docs/a.md#comment) [b](docs/b.md) [c](..)");

    // when // then
    assertThat(brokenLinks(folder))
        .containsExactly(
            "README.md: ](docs/a.md#comment)", "README.md: ](docs/b.md)", "README.md: ](..)");
  }

  @Test
  void shouldLeadToEveryPageFromTheReadme() throws IOException {
    // given
    List<Path> pages = pages(CLONE);
    List<Path> reached = new ArrayList<>(List.of(CLONE.resolve("README.md")));

    // when
    for (int next = 0; next < reached.size(); next++) {
      Path page = reached.get(next);
      for (MatchResult link : links(page)) {
        Path target = target(page, link);
        if (pages.contains(target) && !reached.contains(target)) {
          reached.add(target);
        }
      }
    }

    // then
    assertThat(pages).isSubsetOf(reached);
  }

  @Test
  void shouldListEveryPageOfTheReferenceInItsIndex() throws IOException {
    // given
    Path index = CLONE.resolve("docs/reference/README.md");

    // when
    List<Path> listed = links(index).stream().map(link -> target(index, link)).toList();

    // then
    assertThat(pages(CLONE))
        .filteredOn(page -> page.startsWith(index.getParent()) && !listed.contains(page))
        .containsExactly(index);
  }

  @Test
  void shouldShowExamplesAsTheirFilesHaveThem() throws IOException {
    assertThat(CLONE.resolve("README.md")).content().containsPattern(EXCERPT);
    assertThat(outdatedExcerpts(CLONE)).isEmpty();
  }

  @Test
  void shouldFindOutdatedExcerpts() throws IOException {
    // given
    Files.createDirectory(folder.resolve("docs"));
    Files.writeString(folder.resolve("a.js"), "{\n  await send();\n  close();\n}\n");
    Files.writeString(
        folder.resolve("docs/a.md"),
        "```js from=../a.js\nawait send();\nclose();\n```\n```js from=../a.js\nsend();\n```\n");

    // when // then
    assertThat(outdatedExcerpts(folder)).containsExactly("docs/a.md: send();\n");
  }

  @ParameterizedTest
  @CsvSource({"archive, bin/millrace serve", "debian, systemctl status millrace"})
  void shouldGiveEachPackageItsOwnCommandsAndWorkingLinks(String kind, String firstCommand)
      throws Exception {
    // when
    Programs.output(Await.LIMIT, "packaging/stage-manual.sh", folder.toString());
    Path manual = folder.resolve(kind);
    String readme = Files.readString(manual.resolve("README.md"));
    assertThat(readme).startsWith("# Millrace").doesNotContain("scripts/");
    assertThat(manual.resolve("docs/start/command-line-tour.md"))
        .content()
        .contains("millrace topic list")
        .doesNotContain("scripts/");
    assertThat(readme.substring(readme.indexOf("```"))).startsWith("```sh\n" + firstCommand);
    assertThat(pages(manual)).hasSameSizeAs(pages(CLONE));
    assertThat(brokenLinks(manual)).isEmpty();
    assertThat(manual.resolve("packaging/Containerfile")).content().contains("\nCOPY millrace.jar");
  }

  @Test
  void shouldCallReleasesByTheirNames() throws IOException {
    for (Path page : pages(CLONE)) {
      if (!page.equals(CHANGELOG)) {
        assertThat(Released.COMMITS)
            .as(page.toString())
            .noneMatch(Files.readString(page)::contains);
      }
    }
  }

  @Test
  void shouldAddNoPrefixToTheMetricsThatHaveNone() throws IOException {
    // given
    Pattern meter = Pattern.compile("\\.(?:counter|gauges?|timer)\\(\\s*\"(?!millrace)([a-z.]+)\"");
    List<String> wrong = new ArrayList<>();
    for (Path source : SourceFile.below(CLONE.resolve("src/main/java"))) {
      meter
          .matcher(Files.readString(source))
          .results()
          .forEach(found -> wrong.add("millrace_" + found.group(1).replace('.', '_')));
    }

    // when // then
    assertThat(wrong).contains("millrace_audit_events_lost");
    for (Path page : pages(CLONE)) {
      assertThat(wrong).as(page.toString()).noneMatch(Files.readString(page)::contains);
    }
  }

  @Test
  void shouldNameTheVersionOfTheBuildEverywhere() throws IOException {
    // given
    String version =
        Pattern.compile("<version>(.+?)</version>")
            .matcher(Files.readString(CLONE.resolve("pom.xml")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);

    // when // then
    assertThat(CHANGELOG).content().contains("\n## " + version + "\n");
    List<String> named = new ArrayList<>();
    for (Path page : pages(CLONE)) {
      DEPENDENCY.matcher(Files.readString(page)).results().forEach(it -> named.add(it.group(1)));
    }
    assertThat(named).containsOnly(version);
    assertThat(CLONE.resolve("src/main/resources/io/millrace/javascript/package.json"))
        .content()
        .contains("\"version\": \"" + version + "\"");
  }

  /** The pages at the top of a clone or package, and all below its {@code docs}. */
  private static List<Path> pages(Path root) throws IOException {
    try (Stream<Path> top = Files.list(root);
        Stream<Path> docs = Files.walk(root.resolve("docs"))) {
      return Stream.concat(top, docs)
          .filter(file -> file.toString().endsWith(".md"))
          .filter(file -> !file.toString().contains("node_modules"))
          .toList();
    }
  }

  private static List<String> brokenLinks(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    Map<Path, Set<String>> anchors = new HashMap<>();
    for (Path page : pages(root)) {
      for (MatchResult link : links(page)) {
        Path file = target(page, link);
        boolean exists = file.startsWith(root) && Files.exists(file);
        if (exists && link.group(2) != null && !anchors.containsKey(file)) {
          anchors.put(file, anchorsOf(file));
        }
        if (!exists || (link.group(2) != null && !anchors.get(file).contains(link.group(2)))) {
          broken.add(root.relativize(page) + ": " + link.group());
        }
      }
    }
    return broken;
  }

  /** The blocks marked {@code from=FILE} whose lines are not in that file, indentation apart. */
  private static List<String> outdatedExcerpts(Path root) throws IOException {
    List<String> outdated = new ArrayList<>();
    for (Path page : pages(root)) {
      for (MatchResult block : EXCERPT.matcher(Files.readString(page)).results().toList()) {
        String file = Files.readString(page.resolveSibling(block.group(1)));
        if (Collections.indexOfSubList(unindented(file), unindented(block.group(2))) < 0) {
          outdated.add(root.relativize(page) + ": " + block.group(2));
        }
      }
    }
    return outdated;
  }

  private static List<String> unindented(String text) {
    return text.lines().map(String::strip).toList();
  }

  private static List<MatchResult> links(Path page) throws IOException {
    return LINK.matcher(prose(page)).results().toList();
  }

  private static Path target(Path page, MatchResult link) {
    return link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)).normalize();
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  private static Set<String> anchorsOf(Path page) throws IOException {
    String text = prose(page);
    return Stream.concat(
            ANCHOR.matcher(text).results().map(found -> found.group(1)),
            HEADING.matcher(text).results().map(found -> anchorOf(found.group(1))))
        .collect(Collectors.toSet());
  }

  /** The anchor that GitHub gives a heading. */
  private static String anchorOf(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-');
  }
}
