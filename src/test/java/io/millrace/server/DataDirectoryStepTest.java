package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.NioDisk;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SettingPairs;
import io.millrace.tier.directory.DirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The permissions of the directories that have a node's records. */
class DataDirectoryStepTest {
  @TempDir private Path folder;

  private static void startAndStop(Path data) throws Exception {
    DataDirectoryStep step =
        new DataDirectoryStep(
            BrokerSettings.of(SettingPairs.ofBroker(data)), path -> new NioDisk());
    step.start();
    step.stop();
  }

  private static String modeOf(Path directory) throws IOException {
    return Integer.toOctalString((Integer) Files.getAttribute(directory, "unix:mode") % 4096);
  }

  @Test
  void shouldCloseANewDataDirectoryAndANewStoreToOtherUsers() throws Exception {
    // when
    startAndStop(folder.resolve("data"));
    DirectoryStore.open(new NioDisk(), folder.resolve("store"), 1, 0);

    // then
    assertThat(modeOf(folder.resolve("data"))).endsWith("0");
    assertThat(modeOf(folder.resolve("store"))).endsWith("0");
  }

  @ParameterizedTest
  @CsvSource({"755, 750", "2775, 2770", "700, 700", "1777, 1777"})
  void shouldKeepThePermissionsOfOwnerAndGroup(String before, String after) throws Exception {
    // given
    Path data = Files.createDirectory(folder.resolve("data"));
    Files.setAttribute(data, "unix:mode", Integer.parseInt(before, 8));

    // when
    startAndStop(data);

    // then
    assertThat(modeOf(data)).isEqualTo(after);
  }
}
