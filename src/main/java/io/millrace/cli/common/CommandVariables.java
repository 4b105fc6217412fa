package io.millrace.cli.common;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The environment variables that choose a command's cluster and user. */
public record CommandVariables(Map<String, String> values) {
  private static final String MIXIN = "variables";

  /** Those of the process, unless the command's root was given others. */
  public static Map<String, String> of(@Nullable CommandSpec command) {
    CommandSpec given = command == null ? null : command.root().mixins().get(MIXIN);
    return given != null && given.userObject() instanceof CommandVariables variables
        ? variables.values()
        : System.getenv();
  }

  public void applyTo(CommandSpec root) {
    root.addMixin(MIXIN, CommandSpec.wrapWithoutInspection(this));
  }
}
