package io.millrace.cli.access;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.client.Admin;
import io.millrace.client.UserDetails;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.User;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code user} command, with a method for each of its subcommands. */
@Command(
    name = "user",
    description = "List, create and delete users, and set their passwords.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false)
public final class UserCommand extends CommandGroup {
  public UserCommand() {
    super("list, create, set-password or delete");
  }

  @Command(name = "list", aliases = "ls", description = "List all users.", sortOptions = false)
  void list(@Mixin ClientOptions client, @Mixin OutputOption output) throws InterruptedException {
    List<UserDetails> users = AdminSession.ask(client, Admin::listUsers);
    if (output.isJson()) {
      print(new JsonArray(users.stream().map(UserCommand::json).toList()).encode());
      return;
    }
    Table table = new Table("USER", "ADMIN", "MECHANISMS");
    users.forEach(
        user ->
            table.row(
                user.name(),
                user.admin() ? "yes" : "no",
                user.mechanisms().stream()
                    .map(ScramMechanism::mechanismName)
                    .collect(Collectors.joining(", "))));
    table.lines().forEach(this::print);
  }

  private static JsonObject json(UserDetails user) {
    return new JsonObject()
        .put("name", user.name())
        .put("admin", user.admin())
        .put(
            "mechanisms",
            new JsonArray(user.mechanisms().stream().map(ScramMechanism::mechanismName).toList()));
  }

  @Command(
      name = "create",
      description = "Create a user. It has no permissions until an ACL grants them.",
      sortOptions = false)
  void create(
      @Mixin ClientOptions client,
      @Mixin PasswordOption password,
      @Parameters(paramLabel = "USER", description = "The user's name.") String user)
      throws InterruptedException {
    String secret = password.read(err());
    AdminSession.ask(client, admin -> admin.storeUser(user, secret, true));
    print("created: " + user);
  }

  @Command(name = "set-password", description = "Change a user's password.", sortOptions = false)
  void setPassword(
      @Mixin ClientOptions client,
      @Mixin PasswordOption password,
      @Parameters(paramLabel = "USER", description = "The user's name.") String user)
      throws InterruptedException {
    String secret = password.read(err());
    try (AdminSession session = new AdminSession(client)) {
      // Before the change, which can revoke this client's authentication.
      List<String> warnings =
          user.equals(User.ADMIN) ? AdminPasswordFiles.warnings(session.admin()) : List.of();
      AdminSession.await(session.admin().storeUser(user, secret, false));
      print("changed: " + user);
      warnings.forEach(warning -> err().println("warning: " + warning));
    }
  }

  @Command(name = "delete", description = "Delete a user. Its ACLs are kept.", sortOptions = false)
  void delete(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "USER", description = "The user's name.") String user)
      throws InterruptedException {
    AdminSession.ask(client, admin -> admin.deleteUser(user));
    print("deleted: " + user);
  }
}
