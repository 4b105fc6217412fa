package io.millrace.log.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.StateMemory;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeletedKeysTest {
  @Test
  void shouldKeepTheLatestKeysWithoutTheMemoryOfTheIndexes() {
    // given
    NodeKeyIndexes node = TestKeyIndexes.of(400_000, new StateMemory(0));
    DeletedKeys deleted = new DeletedKeys(node);
    long[] digests = new Random(1).longs(10_000).toArray();

    // when
    Arrays.stream(digests).forEach(digest -> deleted.add(digest, digest, 0));

    // then
    assertThat(Arrays.stream(digests, 0, 7_000)).noneMatch(one -> deleted.contains(one, one));
    assertThat(Arrays.stream(digests, 9_500, 10_000)).allMatch(one -> deleted.contains(one, one));
    assertThat(node.hasRoom(400_000)).isTrue();
  }
}
