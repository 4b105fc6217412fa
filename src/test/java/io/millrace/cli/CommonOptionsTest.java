package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** One thing has one name in all commands. */
class CommonOptionsTest {
  private static final Map<String, String> ALIASES =
      Map.of(
          "--bootstrap-server",
          "-b",
          "--config",
          "-c",
          "--partition",
          "-p",
          "--partitions",
          "-p",
          "--replication-factor",
          "-r",
          "--compression",
          "-z",
          "--max",
          "-n",
          "--group",
          "-g",
          "--yes",
          "-y",
          "--validate-only",
          "--dry-run");

  /** The commands that talk to no cluster, or only to Kafka's port. */
  private static final String LOCAL =
      "millrace (serve|kafka-topics|version|completion|help|log .*|node (backup|rejoin)|profile .*|cluster (recover|setup)|verify check)";

  private static Stream<CommandSpec> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? Stream.of(command.getCommandSpec())
        : command.getSubcommands().values().stream().distinct().flatMap(CommonOptionsTest::leaves);
  }

  @Test
  void shouldTakeTheCommonOptionsInEveryCommand() {
    // given
    List<CommandSpec> commands = leaves(TerminalRun.commandLine()).toList();
    List<String> missing = new ArrayList<>();

    // when
    for (CommandSpec command : commands) {
      Map<String, OptionSpec> options = command.optionsMap();
      List<String> wanted = new ArrayList<>();
      if (!command.qualifiedName().matches(LOCAL)) {
        wanted.addAll(List.of("-b", "--profile", "--login", "--token-file", "--property"));
      }
      if (command.name().matches("list|describe|status|peek") || options.containsKey("--format")) {
        wanted.add("--output");
      }
      if (options.containsKey("--yes")) {
        wanted.add("--dry-run");
      }
      wanted.removeAll(options.keySet());
      ALIASES.forEach(
          (name, alias) -> {
            if (options.containsKey(name) && options.get(name) != options.get(alias)) {
              wanted.add(alias);
            }
          });
      wanted.forEach(name -> missing.add(command.qualifiedName() + " " + name));
    }

    // then
    assertThat(commands).hasSizeGreaterThan(80);
    assertThat(missing).isEmpty();
  }
}
