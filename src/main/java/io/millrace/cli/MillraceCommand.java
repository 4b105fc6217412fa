package io.millrace.cli;

import io.millrace.cli.access.AclCommand;
import io.millrace.cli.access.QuotaCommand;
import io.millrace.cli.access.UserCommand;
import io.millrace.cli.access.WhoamiCommand;
import io.millrace.cli.bench.BenchCommand;
import io.millrace.cli.cluster.ClusterCommand;
import io.millrace.cli.cluster.ClusterSetupCommand;
import io.millrace.cli.cluster.SettingsReader;
import io.millrace.cli.cluster.WhyCommand;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.ServerStarter;
import io.millrace.cli.common.Terminal;
import io.millrace.cli.config.ApplyCommand;
import io.millrace.cli.config.ConfigCommand;
import io.millrace.cli.config.ExportCommand;
import io.millrace.cli.config.ProfileCommand;
import io.millrace.cli.group.GroupCommand;
import io.millrace.cli.kafka.KafkaTopicsCommand;
import io.millrace.cli.link.LinkCommand;
import io.millrace.cli.node.LogCommand;
import io.millrace.cli.node.NodeCommand;
import io.millrace.cli.node.ServeCommand;
import io.millrace.cli.queue.QueueCommand;
import io.millrace.cli.records.ConsumeCommand;
import io.millrace.cli.records.EraseCommand;
import io.millrace.cli.records.HistoryCommand;
import io.millrace.cli.records.LatestCommand;
import io.millrace.cli.records.OutputCommand;
import io.millrace.cli.records.ProduceCommand;
import io.millrace.cli.restore.TrashCommand;
import io.millrace.cli.schema.SchemaCommand;
import io.millrace.cli.topic.TopicCommand;
import io.millrace.cli.verify.VerifyCommand;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.BearerToken;
import io.millrace.model.system.Windows;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The root command, {@code millrace}. It reports the failures of all commands: one line on standard
 * error that says what was wrong and what to do, and an exit code; the stack trace only with {@code
 * --debug}.
 */
@Command(
    name = "millrace",
    description =
        "An event-streaming server: topics, partitions, consumers over TCP, WebSocket and HTTP.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = false,
    sortOptions = false,
    // No method of a command is one: each would be looked at, at every start.
    addMethodSubcommands = false,
    footerHeading = "%nExit codes:%n",
    footer = {
      "  0  done",
      "  1  failed; the reason is on standard error",
      "  2  invalid command line",
      "  3  log verify found corruption, or verify a violated guarantee",
      "  4  no broker responded at the address",
      "  5  a health check or a comparison of clusters failed",
      "  6  apply --dry-run found changes",
      "",
      "Start here:  millrace serve    then, in another terminal:    millrace topic list"
    })
public final class MillraceCommand {
  private static final String HELP = "help";

  private static final Set<String> WITHOUT_CLIENT =
      Set.of("serve", "log", "kafka-topics", "version", "completion", HELP, "--help", "-h");

  /** The subcommands that may be suggested for an unknown word, because they destroy nothing. */
  private static final Set<String> HARMLESS =
      Set.of(
          "list",
          "describe",
          "get",
          "status",
          "info",
          "nodes",
          "can-stop",
          "create",
          "consume",
          "produce");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  @SuppressWarnings("UnusedVariable") // set and read by picocli
  private boolean help;

  @Option(
      names = "--debug",
      scope = ScopeType.INHERIT,
      description = "Show the stack trace of a failure.")
  private boolean debug;

  private MillraceCommand() {}

  /** Runs one command line and returns the exit code for the process. */
  public static int run(ServerStarter starter, SettingsReader reader, String... arguments) {
    if (arguments.length == 0 || WITHOUT_CLIENT.contains(arguments[0])) {
      return commandLine(starter, reader, arguments).execute(arguments);
    }
    ClientPreloading preloading = new ClientPreloading();
    CommandLine line = commandLine(starter, reader, arguments);
    preloading.finish();
    return line.execute(arguments);
  }

  /**
   * The part of the command tree that these arguments need; without arguments, all of it. The
   * library inspects every field and method of each command that it is given, which for all
   * commands takes as long as half a broker's start.
   */
  static CommandLine commandLine(
      ServerStarter starter, SettingsReader reader, String... arguments) {
    Map<String, Supplier<Object>> commands = commands(starter, reader);
    Set<String> wanted =
        arguments.length > 0 && !arguments[0].equals(HELP) && commands.containsKey(arguments[0])
            ? Set.of(arguments[0])
            : commands.keySet();
    MillraceCommand root = new MillraceCommand();
    CommandLine commandLine = new CommandLine(root);
    commands.forEach(
        (name, command) -> {
          if (wanted.contains(name)) {
            commandLine.addSubcommand(name, command.get());
          }
        });
    commandLine.setCaseInsensitiveEnumValuesAllowed(true);
    commandLine.setExecutionStrategy(
        parsed -> execute(parsed, Terminal.showsOutput(), Terminal.showsErrors()));
    commandLine.setParameterExceptionHandler(MillraceCommand::usageError);
    commandLine.setExecutionExceptionHandler(
        (failure, line, parsed) -> root.executionError(failure, line));
    return commandLine;
  }

  /** Runs a command. Terminals get no control characters, except the styles of the help. */
  public static int execute(
      CommandLine.ParseResult parsed, boolean showsOutput, boolean showsErrors) {
    String encoding = System.getProperty("sun.jnu.encoding", "UTF-8");
    requireDecoded(parsed, encoding);
    MangledArguments.refuseQuotes(parsed, Windows.isThisSystem());
    if (Windows.isThisSystem() && !WindowsArguments.arePresent()) {
      MangledArguments.refuseSubstitutes(parsed, encoding);
    }
    CommandLine root = parsed.commandSpec().commandLine();
    boolean isHelp =
        parsed.asCommandLineList().stream()
            .anyMatch(line -> line.isUsageHelpRequested() || line.getCommandSpec().helpCommand());
    if (showsOutput && !isHelp) {
      root.setOut(TerminalWriter.to(root.getOut()));
    }
    if (showsErrors) {
      root.setErr(TerminalWriter.to(root.getErr()));
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  private static Map<String, Supplier<Object>> commands(
      ServerStarter starter, SettingsReader reader) {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("serve", () -> new ServeCommand(starter));
    commands.put(
        "cluster",
        () -> new CommandLine(new ClusterCommand()).addSubcommand(new ClusterSetupCommand(reader)));
    commands.put("node", NodeCommand::new);
    commands.put("why", WhyCommand::new);
    commands.put("topic", TopicCommand::new);
    commands.put("trash", TrashCommand::new);
    commands.put("erase", EraseCommand::new);
    commands.put("group", GroupCommand::new);
    commands.put("queue", QueueCommand::new);
    commands.put("user", UserCommand::new);
    commands.put("whoami", WhoamiCommand::new);
    commands.put("profile", ProfileCommand::new);
    commands.put("acl", AclCommand::new);
    commands.put("quota", QuotaCommand::new);
    commands.put("config", ConfigCommand::new);
    commands.put("schema", SchemaCommand::new);
    commands.put("link", LinkCommand::new);
    commands.put("export", ExportCommand::new);
    commands.put("apply", ApplyCommand::new);
    commands.put("produce", ProduceCommand::new);
    commands.put("consume", ConsumeCommand::new);
    commands.put("latest", LatestCommand::new);
    commands.put("history", HistoryCommand::new);
    commands.put("output", OutputCommand::new);
    commands.put("bench", BenchCommand::new);
    commands.put("log", LogCommand::new);
    commands.put("verify", VerifyCommand::new);
    commands.put("kafka-topics", KafkaTopicsCommand::new);
    commands.put("version", VersionCommand::new);
    commands.put("completion", () -> new CompletionCommand(() -> commandLine(starter, reader)));
    commands.put(HELP, HelpCommand::new);
    return commands;
  }

  private static int usageError(ParameterException failure, String[] arguments) {
    CommandLine line = failure.getCommandLine();
    PrintWriter err = line.getErr();
    err.println("millrace: " + BearerToken.hiddenIn(firstLine(failure.getMessage())));
    if (failure instanceof UnmatchedArgumentException unknown) {
      suggest(unknown, err);
    }
    err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
    return ExitCode.USAGE;
  }

  private static void suggest(UnmatchedArgumentException unknown, PrintWriter err) {
    CommandSpec command = unknown.getCommandLine().getCommandSpec();
    if (unknown.isUnknownOption() || command.parent() == null) {
      unknown.printSuggestions(err);
      return;
    }
    unknown.getSuggestions().stream()
        .filter(HARMLESS::contains)
        .findFirst()
        .ifPresent(name -> err.println("Did you mean: " + command.name() + " " + name + "?"));
  }

  /**
   * Refuses arguments in which Java has replaced the bytes that the locale's encoding lacks. A
   * filter with them would find nothing, and a key would be another one.
   */
  static void requireDecoded(CommandLine.ParseResult parsed, String encoding) {
    if (!encoding.equals("UTF-8")
        && parsed.expandedArgs().stream().anyMatch(each -> each.contains("\uFFFD"))) {
      throw new ParameterException(
          parsed.commandSpec().commandLine(),
          "an argument has characters that the locale's encoding, "
              + encoding
              + ", lacks; run the command with LC_ALL=C.UTF-8");
    }
  }

  private int executionError(Exception failure, CommandLine line) {
    Throwable cause = unwrapped(failure);
    line.getErr().println("millrace: " + message(cause));
    if (debug) {
      trace(cause, line.getErr());
    }
    return cause instanceof StreamException known && known.code() == ErrorCode.CONNECTION_LOST
        ? ExitCode.NO_BROKER
        : ExitCode.FAILED;
  }

  private static void trace(Throwable failure, PrintWriter err) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      err.println(cause);
      for (StackTraceElement element : cause.getStackTrace()) {
        err.println("    at " + element);
      }
    }
  }

  private static Throwable unwrapped(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static String message(Throwable cause) {
    if (cause instanceof StreamException known) {
      return known.getMessage() + " [" + known.code().name() + "]";
    }
    String text = cause.getMessage();
    return cause.getClass().getSimpleName()
        + (text == null ? "" : ": " + firstLine(text))
        + " (--debug shows more)";
  }

  private static String firstLine(@org.jspecify.annotations.Nullable String text) {
    return text == null ? "" : text.lines().findFirst().orElse("");
  }
}
