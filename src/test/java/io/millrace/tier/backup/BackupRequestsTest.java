package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TimeSource;
import org.junit.jupiter.api.Test;

class BackupRequestsTest {
  @Test
  void shouldServeARequestOnlyByARoundThatBeganAfterIt() {
    // given
    BackupRequests requests = new BackupRequests(TimeSource.SYSTEM);
    requests.request("first");
    requests.onRound();
    requests.request("second");

    // when
    requests.onComplete(5);

    // then
    assertThat(requests.request("first")).hasValue(5);
    assertThat(requests.request("second")).isEmpty();
    assertThat(requests.onRound()).isTrue();
    requests.onComplete(6);
    assertThat(requests.request("second")).hasValue(6);
    assertThat(requests.onRound()).as("uploads wait for their interval again").isFalse();
  }
}
