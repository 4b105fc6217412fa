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
      int before = failures.size();
      long first = FIRST_SEED + done;
      int count = Math.min(AT_ONCE, COUNT - done);
      long[] tableSeeds =
          LongStream.range(first, first + count)
              .filter(seed -> TABLE_EVERY > 0 && seed % TABLE_EVERY == 0)
              .toArray();
      try (World world =
          new World(Files.createTempDirectory(folder, "world"), count + tableSeeds.length)) {
        List<Supplier<Optional<String>>> stories = new ArrayList<>();
        for (long seed = first; seed < first + count; seed++) {
          stories.add(new Story(world, node, seed)::run);
        }
        for (long seed : tableSeeds) {
          stories.add(new TableStory(world, node, seed)::run);
        }
        CompletableFuture<List<Optional<String>>> outcomes =
            CompletableFuture.supplyAsync(() -> TestNodes.sideBySide(stories, Supplier::get));
        world.runEvents();
        outcomes.join().forEach(outcome -> outcome.ifPresent(failures::add));
        System.out.println(count + " stories from seed " + first + " have run");
        failures.stream().skip(before).forEach(System.out::println);
      }
    }

    // then
    assertThat(failures.stream().map(failure -> failure.lines().findFirst().orElseThrow()))
        .as(
            "failed stories; -Dmillrace.stories.seed=N -Dmillrace.stories.count=1 repeats one,"
                + " and -Dmillrace.stories.table.every=1 its table story%n%s",
            String.join("\n", failures.subList(0, Math.min(TOLD_IN_FULL, failures.size()))))
        .isEmpty();
  }
}
