package io.millrace.cli;

import picocli.CommandLine.Command;

/** The {@code bench} command: measures a broker. */
@Command(
    name = "bench",
    description = "Benchmark a broker's throughput and latency.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BenchProduceCommand.class,
      BenchConsumeCommand.class,
      BenchEndToEndCommand.class,
      BenchFanoutCommand.class
    })
final class BenchCommand extends CommandGroup {
  BenchCommand() {
    super("produce, consume, end-to-end or fanout");
  }
}
