package io.millrace.cli;

import io.millrace.model.access.LoginDetails;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code whoami} command. */
@Command(
    name = "whoami",
    description = "Show the user and the groups that the broker knows this client by.",
    sortOptions = false)
final class WhoamiCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Override
  public Integer call() throws InterruptedException {
    LoginDetails login;
    try (AdminSession session = new AdminSession(client)) {
      login = AdminSession.await(session.admin().whoami());
    }
    PrintWriter out = spec.commandLine().getOut();
    if (output.isJson()) {
      out.println(new JsonObject(login.members()).encode());
      return ExitCode.OK;
    }
    out.println(
        login.user()
            + (login.superUser() ? ", a super user" : "")
            + (login.ticket() ? ", limited by a ticket" : "")
            + (login.expiresInMs() == 0
                ? ""
                : ", for another %s s"
                    .formatted(TimeUnit.MILLISECONDS.toSeconds(login.expiresInMs()))));
    login.groups().forEach(out::println);
    return ExitCode.OK;
  }
}
