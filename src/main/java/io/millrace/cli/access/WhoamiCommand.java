package io.millrace.cli.access;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.Admin;
import io.millrace.model.access.LoginDetails;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code whoami} command. */
@Command(
    name = "whoami",
    description = "Show the user and groups that this client is authenticated as.",
    sortOptions = false)
public final class WhoamiCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Override
  public Integer call() throws InterruptedException {
    LoginDetails login = AdminSession.ask(client, Admin::whoami);
    if (output.isJson()) {
      print(new JsonObject(login.members()).encode());
      return ExitCode.OK;
    }
    print(
        login.user()
            + (login.superUser() ? ", a super user" : "")
            + (login.ticket() ? ", limited by a ticket" : "")
            + (login.expiresInMs() == 0
                ? ""
                : ", for another %s s"
                    .formatted(TimeUnit.MILLISECONDS.toSeconds(login.expiresInMs()))));
    login.groups().forEach(this::print);
    return ExitCode.OK;
  }
}
