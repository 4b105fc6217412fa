package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The start of a node in a test's process. It reads the password file of admin, as serve does. */
public final class EmbeddedServers {
  private EmbeddedServers() {}

  public static Server open(SettingValues settings) {
    List<String> problems = new ArrayList<>();
    ListedUsers users = ListedUsers.of(Map.of(), settings, problems);
    assertThat(problems).isEmpty();
    return Server.open(settings, Map.of(), users);
  }
}
