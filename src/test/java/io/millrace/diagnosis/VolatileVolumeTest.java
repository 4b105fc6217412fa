package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolatileVolumeTest {
  @ParameterizedTest
  @CsvSource({"tmpfs, true", "ramfs, true", "ext4, false", "overlay, false", "'', false"})
  void shouldWarnOnlyOfAFileSystemInMemory(String fileSystem, boolean isReported) {
    // when
    var problems = new VolatileVolume(new NodeId(2), fileSystem).problems(ClusterImage.empty());

    // then
    assertThat(problems)
        .map(problem -> problem.kind().level() + " " + problem.id())
        .isEqualTo(isReported ? List.of("note data-in-memory:node 2") : List.of());
  }
}
