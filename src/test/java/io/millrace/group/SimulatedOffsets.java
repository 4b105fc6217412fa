package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A group coordinator that follows the metadata of a simulation, and a client that commits one
 * offset in each topic. The coordinator's log is not on the simulated disks.
 */
public final class SimulatedOffsets {
  private final CoordinatorDriver driver = new CoordinatorDriver();
  private final Set<TopicId> committed = new HashSet<>();

  /** Applies an image, first as a running coordinator and then as one that is loaded anew. */
  public void onImage(ClusterImage image) {
    driver.changeImage(image);
    driver.reload();
    for (TopicImage topic : image.topics()) {
      if (committed.add(topic.id())) {
        commit(topic);
      }
    }
  }

  private void commit(TopicImage topic) {
    int before = driver.keyCount();
    driver.ask(
        new GroupRequest.CommitOffsets(
            "readers",
            new GroupRequest.Member("", Optional.empty()),
            -1,
            List.of(new OffsetCommit(new TopicPartition(topic.name(), 0), 1, 0, ""))));
    assertThat(driver.keyCount()).as("keys after a commit").isEqualTo(before + 1);
  }

  /** Whether the coordinator's log has an offset for each topic besides these. */
  public boolean areKeptExcept(Set<TopicId> deleted) {
    return driver.keyCount() >= committed.stream().filter(id -> !deleted.contains(id)).count();
  }
}
