package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublisherTest {
  private static final String STARTS =
      """
      figures|seconds to the first writes
      kafka|1|1-node|4
      millrace|1|1-node|1
      millrace|2|1-node|3
      kafka|2|1-node|6
      kafka|3|1-node|5
      millrace|3|1-node|2
      kafka|1|3-node|10
      millrace|1|3-node|9
      millrace|2|3-node|12
      kafka|2|3-node|10
      kafka|3|3-node|10
      millrace|3|3-node|15
      """;
  private static final String PRODUCERS =
      """
      figures|records/s
      kafka|1|apache-16|100000
      millrace|1|apache-16|51234
      """;

  @TempDir private Path project;

  @BeforeEach
  void copyThePublishedFiles() throws IOException {
    for (String file : List.of(Publisher.FIGURES, Publisher.PAGE, Publisher.CHART)) {
      Files.createDirectories(project.resolve(file).getParent());
      Files.copy(Path.of(file), project.resolve(file));
    }
  }

  @Test
  void shouldLeadTheReadmeWithFiguresThatThePageHas() throws IOException {
    // when
    String lead = Files.readString(Path.of("README.md")).split("\n## ", 2)[0];
    List<String> figures =
        Pattern.compile("\\d[\\d,.]*\\d").matcher(lead).results().map(MatchResult::group).toList();

    // then
    assertThat(figures).isNotEmpty();
    assertThat(Path.of(Publisher.PAGE)).content().contains(figures);
  }

  @Test
  void shouldShowThePublishedFiguresInThePageAndTheChart() throws IOException {
    Publisher.filesOf(Path.of(""))
        .forEach(
            (file, content) ->
                assertThat(Path.of(file))
                    .as("%s; rewrite it with: scripts/bench/all.sh --pages", file)
                    .content()
                    .isEqualTo(content));
  }

  @Test
  void shouldHaveAPartOfThePageForEachCaseOfTheScript() throws IOException {
    // given
    String script = Files.readString(Path.of("scripts/bench/all.sh"));

    // when
    String[] cases = script.split("readonly CASES='", 2)[1].split("'", 2)[0].split(" ", -1);

    // then
    assertThat(Results.CASES).containsExactlyInAnyOrder(cases);
    for (String name : cases) {
      assertThat(Path.of(Publisher.PAGE)).content().contains("<!-- figures: " + name + " -->");
    }
  }

  @Test
  void shouldShowMediansRangesAndTheRatiosOfEachRound() throws IOException {
    // when
    publish("9.0.0", "2 cores", "start", 3, STARTS);

    // then
    assertThat(project.resolve(Publisher.PAGE))
        .content()
        .contains(
            "| one node | startup time, s | 2.00 (1.00-3.00) | 5.00 (4.00-6.00) | 0.40 (0.25-0.50) |",
            "| three nodes | startup time, s | 12.0 (9.00-15.0) | 10.0 | 1.20 (0.90-1.50) |");
    assertThat(project.resolve(Publisher.CHART)).content().contains(">0.40<", ">1.20<");
  }

  @Test
  void shouldListLongerTimesAndLowerThroughputAsKafkasAdvantages() throws IOException {
    // when
    publish("9.0.0", "2 cores", "start", 3, STARTS);
    publish("9.0.0", "2 cores", "producers", 1, PRODUCERS);

    // then
    assertThat(project.resolve(Publisher.PAGE))
        .content()
        .contains(
            """
            this page:

            - three nodes: startup time, but not in every round
            - 16 Kafka producers: throughput

            """,
            "| 51,200 | 100,000 | 0.51 |");
  }

  @Test
  void shouldDropTheFiguresOfAnotherReleaseOrMachine() throws IOException {
    // given
    publish("9.0.0", "2 cores", "start", 3, STARTS);

    // when // then
    publish("9.1.0", "2 cores", "producers", 1, PRODUCERS);
    assertThat(project.resolve(Publisher.FIGURES)).content().doesNotContain("STARTUP");
    publish("9.1.0", "4 cores", "start", 3, STARTS);
    assertThat(project.resolve(Publisher.FIGURES)).content().doesNotContain("THROUGHPUT");
    assertThat(project.resolve(Publisher.PAGE))
        .content()
        .contains("The case `producers` has no figures");
  }

  @Test
  void shouldKeepTheFileIfASystemLacksARound() {
    // given
    String incomplete = STARTS.replace("kafka|3|3-node|10\n", "");

    // when // then
    assertThatIllegalArgumentException()
        .isThrownBy(() -> publish("9.0.0", "2 cores", "start", 3, incomplete))
        .withMessageContaining("3 rounds of 3-node");
    assertThat(project.resolve(Publisher.FIGURES))
        .hasSameTextualContentAs(Path.of(Publisher.FIGURES));
  }

  private void publish(String release, String machine, String name, int rounds, String results)
      throws IOException {
    Path file = Files.writeString(project.resolve("results.tsv"), results.replace('|', '\t'));
    Publisher.main(
        new String[] {
          project.toString(),
          release,
          machine,
          name,
          "Kafka 4.4.0",
          "a command",
          Integer.toString(rounds),
          file.toString()
        });
  }
}
