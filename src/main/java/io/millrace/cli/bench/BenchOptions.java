package io.millrace.cli.bench;

import java.io.IOException;
import picocli.CommandLine.Option;

/** Options that the {@code bench} commands with a number of records share. */
final class BenchOptions {
  @Option(
      names = "--records",
      paramLabel = "N",
      description = "Number of records to measure (default: ${DEFAULT-VALUE}).",
      defaultValue = "1000000")
  private long records;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Number of warm-up records, which are not measured (default: ${DEFAULT-VALUE}).",
      defaultValue = "200000")
  private long warmUp;

  @Option(
      names = "--broker-pid",
      paramLabel = "PID",
      description = "The broker's process id, to measure its CPU time and memory (Linux only).",
      defaultValue = "0")
  private long brokerPid;

  long records() {
    return records;
  }

  long warmUp() {
    return warmUp;
  }

  long brokerPid() {
    return brokerPid;
  }

  /** CPU time and memory of the broker up to now; not measured if no process was given. */
  BrokerCost brokerCost() throws IOException {
    return BrokerCost.of(brokerPid);
  }
}
