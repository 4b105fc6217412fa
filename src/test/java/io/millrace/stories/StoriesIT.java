package io.millrace.stories;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link Story stories} with each client against a real node. The properties {@code
 * millrace.stories.seed} and {@code millrace.stories.count} give the first seed and their number.
 */
final class StoriesIT {
  private static final long FIRST_SEED = Long.getLong("millrace.stories.seed", 41);
  private static final int COUNT = Integer.getInteger("millrace.stories.count", 40);

  /** Each seed that is a multiple of this also gives a {@link TableStory}; 0 for none. */
  private static final int TABLE_EVERY = Integer.getInteger("millrace.stories.table.every", 0);

  /** Each seed that is a multiple of this gives a {@link TeamStory} in place of a {@link Story}. */
  private static final int TEAM_EVERY = 5;

  /** Whether those run a second time, on two nodes between which their clients move. */
  private static final boolean HAS_MOVES = Boolean.getBoolean("millrace.stories.moves");

  /** With fewer, the nodes would find their clients well enough spread. */
  private static final int MIN_TEAMS_FOR_MOVES = 10;

  private static final int AT_ONCE = 100;
  private static final int MAX_FAILURES = 20;
  private static final int TOLD_IN_FULL = 3;

  @TempDir private Path folder;

  @Test
  void shouldGiveAJavaApplicationWhatItMayExpect() throws Exception {
    runStories(null);
  }

  @Test
  void shouldGiveAJavaScriptApplicationWhatItMayExpect() throws Exception {
    Tools.requireNode();
    try (NodeApplications node = new NodeApplications()) {
      runStories(node);
    }
  }

  private void runStories(NodeApplications node) throws Exception {
    // when
    List<String> failures = new ArrayList<>();
    for (int done = 0; done < COUNT && failures.size() < MAX_FAILURES; done += AT_ONCE) {
      long first = FIRST_SEED + done;
      List<Long> seeds =
          LongStream.range(first, first + Math.min(AT_ONCE, COUNT - done)).boxed().toList();
      List<Function<World, Supplier<Optional<String>>>> all = new ArrayList<>();
      List<Function<World, Supplier<Optional<String>>>> teams = new ArrayList<>();
      for (long seed : seeds) {
        if (seed % TEAM_EVERY == 0) {
          teams.add(world -> new TeamStory(world, node, seed)::run);
        } else {
          all.add(world -> new Story(world, node, seed)::run);
        }
        if (TABLE_EVERY > 0 && seed % TABLE_EVERY == 0) {
          all.add(world -> new TableStory(world, node, seed)::run);
        }
      }
      all.addAll(teams);
      failures.addAll(run(all, 1));
      if (HAS_MOVES && teams.size() >= MIN_TEAMS_FOR_MOVES) {
        failures.addAll(run(teams, 2));
      }
      System.out.println(seeds.size() + " stories from seed " + first + " have run");
    }

    // then
    assertThat(failures.stream().map(failure -> failure.lines().findFirst().orElseThrow()))
        .as(
            "failed stories; -Dmillrace.stories.seed=N -Dmillrace.stories.count=1 repeats one,"
                + " and -Dmillrace.stories.table.every=1 its table story%n%s",
            String.join("\n", failures.subList(0, Math.min(TOLD_IN_FULL, failures.size()))))
        .isEmpty();
  }

  /** Runs stories side by side in a world of their own, and returns the failures. */
  private List<String> run(List<Function<World, Supplier<Optional<String>>>> makers, int nodes)
      throws Exception {
    try (World world =
        new World(Files.createTempDirectory(folder, "world"), makers.size(), nodes)) {
      List<Supplier<Optional<String>>> stories =
          makers.stream().map(maker -> maker.apply(world)).toList();
      CompletableFuture<List<Optional<String>>> outcomes =
          CompletableFuture.supplyAsync(() -> TestNodes.sideBySide(stories, Supplier::get));
      world.runEvents();
      List<String> failures = outcomes.join().stream().flatMap(Optional::stream).toList();
      failures.forEach(System.out::println);
      return failures;
    }
  }
}
