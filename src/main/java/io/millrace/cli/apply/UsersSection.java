package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.client.UserDetails;
import io.millrace.model.access.Principal;
import io.millrace.model.access.User;
import io.millrace.model.system.UserText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The users of a file. It names where their passwords are, and never holds one. */
final class UsersSection implements Section {
  private static final String FILE = "password-file";
  private static final String VARIABLE = "password-variable";

  private final List<YamlValue> users;
  private final Map<String, String> passwords = new HashMap<>();

  UsersSection(YamlValue section, Surroundings surroundings) {
    users = section.entries();
    for (YamlValue user : users) {
      user.allow(List.of(FILE, VARIABLE));
      String name = user.check(() -> new User(user.name(), false, List.of())).name();
      if (user.entries().size() > 1) {
        throw user.invalid("give only one of %s and %s".formatted(FILE, VARIABLE));
      }
      user.check(() -> secret(user, surroundings))
          .ifPresent(
              text ->
                  passwords.put(
                      name,
                      text.lines()
                          .findFirst()
                          .filter(line -> !line.isEmpty())
                          .orElseThrow(
                              () -> user.invalid("the password of " + name + " is empty"))));
    }
  }

  private static Optional<String> secret(YamlValue user, Surroundings surroundings) {
    return user.find(VARIABLE)
        .map(
            at ->
                at.as(surroundings::variable)
                    .orElseThrow(() -> at.invalid("the variable " + at.text() + " is not set")))
        .or(() -> user.find(FILE).map(at -> at.as(surroundings.of(at.file())::file)))
        .or(() -> surroundings.passwordFileOf(user.name()));
  }

  /** The users without the administrator, whom each cluster makes itself. */
  static Map<String, Object> export(Admin admin) {
    Map<String, Object> all = new TreeMap<>();
    admin.listUsers().await().stream()
        .filter(user -> !user.admin())
        .forEach(user -> all.put(user.name(), Map.of()));
    return all;
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    new TreeMap<>(passwords)
        .forEach(
            (user, password) ->
                UserText.passwordWarning(password, "of " + user).ifPresent(plan::warn));
    Admin admin = cluster.admin();
    Map<String, UserDetails> present =
        admin.listUsers().await().stream()
            .collect(Collectors.toMap(UserDetails::name, user -> user));
    Set<String> named = users.stream().map(YamlValue::name).collect(Collectors.toSet());
    present.values().stream()
        .filter(user -> !user.admin() && !named.contains(user.name()))
        .forEach(
            user ->
                plan.warn(
                    "only the cluster has user %s; 'millrace user delete' removes it"
                        .formatted(user.name())));
    String caller = admin.whoami().await().user();
    for (YamlValue user : users) {
      String name = user.name();
      String password = passwords.get(name);
      UserDetails stored = present.get(name);
      if (stored == null) {
        if (!name.matches("[\\x01-\\x7f]+") || new Principal(name).isGroup()) {
          throw user.invalid(
              "no new user can have the name '%s'; use ASCII characters, and do not begin with Group:"
                  .formatted(name));
        } else if (password == null) {
          throw user.invalid(
              "the new user %s needs a password: give %s or %s, or a file of that name in --password-dir"
                  .formatted(name, FILE, VARIABLE));
        }
        plan.add(
            Plan.Stage.USERS,
            user,
            "+ user " + name,
            List.of(),
            () -> admin.storeUser(name, password, true).await());
      } else if (password != null && !user.check(() -> cluster.hasPassword(stored, password))) {
        if (stored.admin()) {
          throw user.invalid(
              "a file does not change the administrator's password; use 'millrace user'");
        }
        plan.add(
            name.equals(caller) ? Plan.Stage.OWN_PASSWORD : Plan.Stage.USERS,
            user,
            "~ user " + name,
            List.of("password: changes"),
            () -> admin.storeUser(name, password, false).await());
      }
    }
  }
}
