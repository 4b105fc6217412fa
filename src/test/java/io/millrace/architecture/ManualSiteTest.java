package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.ProblemSections;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual as the build has rendered it for the jar, and the product's links to it. */
class ManualSiteTest {
  private static final Pattern LINK = Pattern.compile("<\\w+ [^>]*?(?:href|src)=\"([^\"]+)\"");

  /** The content of each file, by its path on a node. */
  private static final Map<String, String> FILES = new TreeMap<>();

  @BeforeAll
  static void readSite() throws Exception {
    Path folder = Path.of(ManualSiteTest.class.getResource("/io/millrace/manual").toURI());
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
          FILES.put(
              "/docs/" + folder.toUri().relativize(file.toUri()).getPath().replaceAll("\\.gz$", ""),
              new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
    }
  }

  private static boolean exists(String address) {
    URI uri = URI.create(address);
    String file = FILES.get(uri.getPath());
    return file != null
        && (uri.getFragment() == null || file.contains(" id=\"" + uri.getFragment() + "\""));
  }

  private static List<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }

  private static List<String> all(String pattern, String file) throws IOException {
    return all(Pattern.compile(pattern), Files.readString(Path.of(file)));
  }

  @Test
  void shouldLinkOnlyToItsOwnFilesAndAnchorsByRelativePaths() {
    // when
    List<String> broken = new ArrayList<>();
    FILES.forEach(
        (page, html) -> {
          for (String link : page.endsWith(".html") ? all(LINK, html) : List.<String>of()) {
            if (!link.matches("https?:.*")
                && (link.startsWith("/") || !exists(URI.create(page).resolve(link).toString()))) {
              broken.add(page + ": " + link);
            }
          }
        });

    // then
    assertThat(broken).isEmpty();
    assertThat(FILES)
        .containsKeys(
            "/docs/README.html",
            "/docs/CHANGELOG.html",
            "/docs/SECURITY.html",
            "/docs/DESIGN.html",
            "/docs/conf/server.yaml.html",
            "/docs/examples/Send.java.html");
    assertThat(exists("/docs/index.html#no-such-section")).isFalse();
  }

  @Test
  void shouldNavigateToEveryPage() throws IOException {
    // given
    String home = FILES.get("/docs/index.html");
    List<String> listed = all(LINK, home.substring(home.indexOf("<nav"), home.indexOf("</nav>")));

    // when // then
    try (Stream<Path> files = Files.walk(Path.of("docs"))) {
      assertThat(
              files
                  .map(file -> Path.of("docs").toUri().relativize(file.toUri()).getPath())
                  .filter(name -> name.endsWith(".md") && !name.contains("node_modules"))
                  .map(name -> name.replace("README.md", "index.md").replace(".md", ".html")))
          .isSubsetOf(listed);
    }
  }

  @Test
  void shouldNeedNoNetworkAndNoRendererOfDiagrams() {
    assertThat(FILES.keySet())
        .as("pages with a foreign image or script, or with Mermaid in place of an SVG file")
        .filteredOn(name -> name.endsWith(".html"))
        .filteredOn(
            name ->
                FILES.get(name).contains(" src=\"http")
                    || FILES.get(name).contains("\"language-mermaid\""))
        .isEmpty();
  }

  @Test
  void shouldShowTheHtmlOfAnExampleAsText() {
    assertThat(FILES).doesNotContainKey("/docs/examples/departures.html");
    assertThat(FILES.get("/docs/examples/departures.html.html")).contains("&lt;script");
  }

  @Test
  void shouldHaveASectionForEachProblem() {
    assertThat(Problem.Kind.values())
        .as("kinds that lack a section in ProblemSections, or whose section is gone")
        .filteredOn(
            kind ->
                ProblemSections.ofId(kind.idPrefix() + "node 1")
                    .filter(ManualSiteTest::exists)
                    .isEmpty())
        .isEmpty();
    assertThat(ProblemSections.ofId("topic-deleted:topic t").filter(ManualSiteTest::exists))
        .isPresent();
    assertThat(ProblemSections.ofId("")).isEmpty();
    assertThat(ProblemSections.ofId("of-a-later-release:node 1")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "SINGLE_LOG_ELECTION, single-log-election",
    "UNNAMED_FOLDERS, orphaned",
    "SWEEP_FAILS, cleanup",
    "ERASURE_BLOCKED, decompression.max.bytes",
    "KEY_INDEX_INCOMPLETE, KEY_INDEX_INCOMPLETE",
    "SPLIT_KEYS, KEY_IN_SEVERAL_PARTITIONS",
    "LOG_DOWNLOAD, download",
    "DISK_FAILED, cannot be opened",
    "SOURCE_STILL_WRITTEN, still receives writes",
    "QUEUE_STATE_UNWRITTEN, cannot store",
    "QUEUE_UNREADABLE, cannot read"
  })
  void shouldExplainAProblemInItsSection(Problem.Kind kind, String words) {
    assertThat(section(ProblemSections.ofId(kind.idPrefix()).orElseThrow())).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "MillraceUncleanablePartitions, compaction disabled",
    "MillraceOfflineReplicas, cannot be opened",
    "MillraceSlowDisk, Syncs take",
    "MillraceFewFilesLeft, ulimit"
  })
  void shouldExplainAnAlertInItsSection(String alert, String words) throws IOException {
    String link = "(?s)alert: " + alert + "\\s.*?runbook_url: http://localhost:8080(\\S+)";
    assertThat(section(all(link, "packaging/monitoring/alerts.yaml").get(0))).contains(words);
  }

  /** The HTML from the address's heading to the next one. */
  private static String section(String address) {
    URI uri = URI.create(address);
    String page = FILES.get(uri.getPath());
    return page.substring(page.indexOf(" id=\"" + uri.getFragment() + "\""))
        .split("<h\\d|</main>", 2)[0];
  }

  @Test
  void shouldHaveASectionForEachAlert() throws IOException {
    // given
    String alerts = "packaging/monitoring/alerts.yaml";

    // when
    List<String> sections = all("runbook_url: http://localhost:8080(\\S+)", alerts);

    // then
    assertThat(sections).hasSameSizeAs(all("- alert: (\\w+)", alerts)).isNotEmpty();
    assertThat(sections).filteredOn(address -> !exists(address)).isEmpty();
  }

  @Test
  void shouldHaveASectionForEachOfTheConsole() throws IOException {
    // given
    String frame = "src/main/resources/io/millrace/console/app.js";

    // when // then
    assertThat(all("\\['(\\w+)', 'docs/", frame))
        .containsExactlyElementsOf(all("\\['(\\w+)', '\\w+', '#/", frame))
        .isNotEmpty();
    assertThat(all("'(docs/[^']+)'", frame)).filteredOn(link -> !exists("/" + link)).isEmpty();
  }

  @Test
  void shouldHaveTheSectionsThatTheQueriesExpect() throws IOException {
    assertThat(all("(\\S+\\.html\\S*)", "src/test/resources/manual/queries.txt"))
        .isNotEmpty()
        .filteredOn(address -> !exists("/docs/" + address))
        .isEmpty();
  }

  @Test
  void shouldNameItsLibrariesInARelease() throws IOException {
    assertThat(Path.of("scripts/release.sh"))
        .content()
        .contains(
            " lunr:" + all("<lunr.version>(.+)<", "pom.xml").get(0) + ":",
            " highlight.js:" + all("<highlightjs.version>(.+)<", "pom.xml").get(0) + ":");
  }
}
