package io.millrace.server;

import io.millrace.log.directory.ManifestFile;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.node.NodeDisk;
import io.millrace.server.GivenSettings.Given;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The check of variables with Kafka's names at an upgrade. Releases before 0.4.0 ignored them, so a
 * forgotten one must not begin to delete, hide or expose records.
 */
final class UpgradeCheck {
  private static final Pattern LIMITS =
      Pattern.compile(".*\\.(retention|expiration|min\\.compaction\\.lag)\\.(ms|minutes|bytes)");
  private static final Pattern DECISIVE =
      Pattern.compile(
          "data\\.dir|cluster\\.seeds"
              + "|.*\\.(cleanup\\.policy|unclean\\.leader\\.election\\.enable|min\\.insync\\.replicas)");
  private static final Pattern RIGHTS =
      Pattern.compile("super\\.users|allow\\.everyone\\..*|ssl\\.principal\\..*|sasl\\.oauth.*");

  private final SettingValues before;
  private final SettingValues after;
  private final GivenSettings given;
  private final Path root;

  /**
   * @param before the settings without those variables
   * @param root the root of the file system; any other than the real one holds relative paths too
   */
  UpgradeCheck(SettingValues before, GivenSettings given, Path root) {
    this.before = before;
    this.after = given.values();
    this.given = given;
    this.root = root;
  }

  /** Checks the settings, and the names of the users whom those variables list. */
  void apply(Set<String> users) {
    try {
      if (!users.isEmpty() && isUpgraded(after)) {
        refuseUsers(users);
      }
      for (Setting<?> setting : after.settings()) {
        boolean isDirectory = setting.equals(ServerSettings.DATA_DIR);
        if (mayHarm(setting) && (isUpgraded(before) || (!isDirectory && isUpgraded(after)))) {
          given.find(setting.name()).ifPresent(value -> refuse(setting, value));
        }
      }
    } catch (IOException e) {
      given.problems().add("the manifest of the data directory cannot be read: " + e);
    }
  }

  private boolean mayHarm(Setting<?> setting) {
    Object old = before.get(setting);
    Object next = after.get(setting);
    if (old.equals(next)) {
      return false;
    } else if (LIMITS.matcher(setting.name()).matches()) {
      // A negative limit is none, and so the largest.
      return !(old instanceof Number from && next instanceof Number to)
          || Long.compareUnsigned(to.longValue(), from.longValue()) < 0;
    }
    return DECISIVE.matcher(setting.name()).matches()
        || (RIGHTS.matcher(setting.name()).matches()
            && before.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE);
  }

  private boolean isUpgraded(SettingValues settings) throws IOException {
    String name = settings.get(ServerSettings.DATA_DIR);
    Path directory = root.getParent() == null ? Path.of(name) : Path.of(root.toString(), name);
    return ManifestFile.isOfEarlierRelease(NodeDisk.local(directory).disk(), directory);
  }

  private void refuseUsers(Set<String> users) {
    String problem =
        String.format(
            "the release that last ran on this node's data ignored the users in KAFKA_CLIENT_USERS"
                + " and in Kafka's JAAS settings (%s); now they would be created, or their passwords"
                + " replaced; take them out, or to confirm them, start once without them and then"
                + " list them again",
            String.join(", ", users));
    given.problems().add(problem);
  }

  private void refuse(Setting<?> setting, Given value) {
    given.refuse(
        value,
        String.format(
            "the release that last ran on this node's data ignored this; now it would change %s"
                + " from '%s' to '%s', which can delete, hide or expose records; take it out, or"
                + " confirm it with %s=%s",
            setting.name(),
            before.given().getOrDefault(setting.name(), setting.defaultText()),
            value.text(),
            setting.environmentName(),
            value.text()));
  }
}
