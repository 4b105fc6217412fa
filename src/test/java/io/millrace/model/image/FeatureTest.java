package io.millrace.model.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureTest {
  @ParameterizedTest
  @CsvSource({
    "ELIGIBLE_LEADERS, 4",
    "SAFE_OPERATIONS, 7",
    "TIERED_STORAGE, 7",
    "QUEUE_RETENTION, 8",
    "SAFE_REMOVAL, 8",
    "REQUESTED_BACKUPS, 9"
  })
  void shouldBeginWithTheVersionThatOtherReleasesExpect(Feature feature, int version) {
    // given
    ClusterImage before = ClusterImage.empty().withMetadataVersion(version - 1);
    ClusterImage since = before.withMetadataVersion(version);

    // when // then
    assertThat(before.supports(feature)).isFalse();
    assertThat(since.supports(feature)).isTrue();
    assertThatCode(() -> since.require(feature, "do it")).doesNotThrowAnyException();
    assertThatThrownBy(() -> before.require(feature, "do it"))
        .hasMessageStartingWith("cannot do it yet: some brokers")
        .isInstanceOfSatisfying(
            StreamException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION));
  }
}
