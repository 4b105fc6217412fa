package io.millrace.server;

import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;

/** The check for keys and passwords that every user of the machine may read. */
final class PublicSecrets {
  private PublicSecrets() {}

  static List<String> warnings(SettingValues settings) {
    return Stream.of(
            SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE,
            ListenerSettings.TLS_KEY_FILE,
            ListenerSettings.TLS_SNI_KEY_FILE,
            ClusterSettings.CLUSTER_TLS_KEY,
            RemoteSettings.S3_CREDENTIALS_FILE)
        .filter(setting -> isPublic(settings.get(setting)))
        .map(
            setting ->
                "%s is a secret that other users can read; run: chmod o-r %s"
                    .formatted(setting, ShellCommand.quoted(settings.get(setting))))
        .toList();
  }

  private static boolean isPublic(String name) {
    try {
      Path file = Path.of(name).toRealPath();
      for (Path folder = file.getParent(); folder != null; folder = folder.getParent()) {
        if (!Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_EXECUTE)) {
          return false;
        }
      }
      return Files.isRegularFile(file)
          && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
      return false; // The file's reader reports that it is missing, and Windows has no modes.
    }
  }
}
