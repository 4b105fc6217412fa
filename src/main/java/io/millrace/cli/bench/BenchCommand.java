package io.millrace.cli.bench;

import io.millrace.cli.common.CommandGroup;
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
public final class BenchCommand extends CommandGroup {
  public BenchCommand() {
    super("produce, consume, end-to-end or fanout");
  }
}
