package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Disk;
import io.millrace.log.NioDisk;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The start of a node in a test's process. It reads the password file of admin, as serve does. */
public final class EmbeddedServers {
  private EmbeddedServers() {}

  public static Server open(SettingValues settings) {
    return open(settings, NioDisk::at, TimeSource.SYSTEM);
  }

  /**
   * Starts a node on the disk that is given for its data directory, with its coordinators' clock.
   */
  public static Server open(SettingValues settings, Function<Path, Disk> disks, TimeSource time) {
    List<String> problems = new ArrayList<>();
    ListedUsers users = ListedUsers.of(Map.of(), settings, problems);
    assertThat(problems).isEmpty();
    return Server.open(settings, Map.of(), users, disks, time);
  }
}
