package io.millrace.server;

import io.millrace.model.access.AccessChange;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The users whose passwords a node gets at its start. The list decides: a start stores new
 * passwords, and deletes the users that this node has stored earlier and that are listed no more.
 */
final class ListedUsers {
  static final ListedUsers NONE = new ListedUsers(Map.of(), false);

  private final Map<String, String> passwords;
  private final boolean hasAdministrator;

  private ListedUsers(Map<String, String> passwords, boolean hasAdministrator) {
    this.passwords = passwords;
    this.hasAdministrator = hasAdministrator;
  }

  /**
   * These users and the administrator of {@code security.admin.password.file}. A listed user named
   * admin is the administrator only if super.users lets it do everything anyway.
   */
  static ListedUsers of(Map<String, String> listed, SettingValues settings, List<String> problems) {
    Map<String, String> passwords = new TreeMap<>(listed);
    Setting<String> setting = SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE;
    String file = settings.get(setting);
    if (file.isEmpty()) {
      String superUsers = settings.get(SecuritySettings.SUPER_USERS);
      return new ListedUsers(passwords, superUsers.matches("(.*;)? *User:admin *(;.*)?"));
    }
    try {
      String password = UserText.password(Path.of(file));
      if (password.isEmpty()) {
        problems.add(setting + " is '" + file + "', expected a password in its first line");
      }
      passwords.put(User.ADMIN, password);
    } catch (IOException | InvalidPathException e) {
      problems.add(setting + " cannot be read: " + file + ": " + e);
    }
    return new ListedUsers(passwords, true);
  }

  Optional<String> administratorsPassword() {
    return Optional.ofNullable(hasAdministrator ? passwords.get(User.ADMIN) : null);
  }

  /**
   * The changes that make the stored users as listed. A password that is stored already causes
   * none, since that would end the user's connections and tickets.
   *
   * @param directoryId this node's; salts derive from it, which marks the users that it has stored
   */
  List<AccessChange> changes(Collection<User> stored, String directoryId) {
    List<AccessChange> changes = new ArrayList<>();
    List<ScramMechanism> all = List.of(ScramMechanism.values());
    passwords.forEach(
        (name, password) -> {
          boolean isAdmin = hasAdministrator && name.equals(User.ADMIN);
          if (stored.stream()
              .filter(user -> user.name().equals(name) && (user.admin() || !isAdmin))
              .noneMatch(user -> hasPassword(user, password))) {
            byte[] salt = salt(directoryId, name);
            List<ScramVerifier> verifiers =
                all.stream()
                    .map(by -> ScramVerifier.of(by, password, salt, ScramVerifier.MIN_ITERATIONS))
                    .toList();
            changes.add(new AccessChange.StoreUser(new User(name, isAdmin, verifiers), false));
          }
        });
    for (User user : passwords.isEmpty() ? List.<User>of() : stored) {
      byte[] salt = salt(directoryId, user.name());
      if (!passwords.containsKey(user.name())
          && user.verifiers().stream().anyMatch(old -> Arrays.equals(old.salt().array(), salt))) {
        changes.add(new AccessChange.DeleteVerifiers(user.name(), all));
      }
    }
    return changes;
  }

  private static boolean hasPassword(User user, String password) {
    return user.verifiers().stream()
        .allMatch(
            old ->
                old.equals(
                    ScramVerifier.of(
                        old.mechanism(), password, old.salt().array(), old.iterations())));
  }

  private static byte[] salt(String directoryId, String name) {
    try {
      return ScramVerifier.salt(
          MessageDigest.getInstance("SHA-256")
              .digest((directoryId + name).getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
