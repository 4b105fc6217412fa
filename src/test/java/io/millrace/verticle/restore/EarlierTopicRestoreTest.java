package io.millrace.verticle.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import io.millrace.tier.backup.Catalog;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The choice of a backup by its time. */
class EarlierTopicRestoreTest {
  private static final TopicImage OLD = TestImage.topic(new TopicId(1, 1), "t", 1, Map.of());
  private static final TopicImage NEW = TestImage.topic(new TopicId(1, 2), "t", 1, Map.of());

  private final Map<Catalog.Id, Catalog> catalogs = new TreeMap<>(Comparator.reverseOrder());

  private void backUp(long timeMs, TopicImage topic, long records) {
    ClusterImage image = ClusterImage.empty().withTopic(topic);
    TierPointer pointer = new TierPointer("f", 1, "f/m", 0, records, 0, records);
    Catalog.Id id = new Catalog.Id(1, timeMs, timeMs);
    catalogs.put(
        id,
        new Catalog(id, image, List.of(), List.of())
            .withTiers(image.tiers().with(topic.partitionId(0), pointer)));
  }

  private long chosen(long beforeMs) throws IOException {
    return EarlierTopicRestore.choose(
            List.copyOf(catalogs.keySet()), catalogs::get, new TopicName("t"), beforeMs)
        .id()
        .timeMs();
  }

  @Test
  void shouldPassOverEmptyBackupsOfTheSameTopicOnly() throws IOException {
    // given
    backUp(10, OLD, 5);
    backUp(20, OLD, 0);
    backUp(30, NEW, 0);

    // when // then
    assertThatThrownBy(() -> chosen(31))
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND))
        .hasMessageContaining("--before 1970-01-01T00:00:00.021Z");
    assertThat(chosen(21)).isEqualTo(10);
  }
}
