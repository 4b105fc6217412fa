package io.millrace.model.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OpenFilesTest {
  @Test
  void shouldLeaveTheLogsHalfOfWhatThereIs() {
    // given
    OpenFiles few = new OpenFiles(1_024);

    // when // then
    assertThat(few.forConnections(0)).isEqualTo(512);
    assertThat(few.forAppending()).isEqualTo(256);
    assertThat(few.warning()).hasValueSatisfying(text -> assertThat(text).contains("1024", "512"));
  }

  @Test
  void shouldSayNothingOfALimitThatIsHighEnough() {
    // when // then
    assertThat(new OpenFiles(4_096).warning()).isEmpty();
    assertThat(new OpenFiles(Long.MAX_VALUE).forConnections(0)).isEqualTo(Integer.MAX_VALUE);
    assertThat(OpenFiles.ofProcess().limit()).isPositive();
  }

  @Test
  void shouldGiveConnectionsTheFilesThatLogsDoNotNeed() {
    // given
    OpenFiles files = new OpenFiles(20_000);

    // when // then
    assertThat(files.forConnections(1)).isEqualTo(15_996);
    assertThat(files.forConnections(1_000)).isEqualTo(12_000);
    assertThat(files.forConnections(100_000)).isEqualTo(10_000);
  }
}
